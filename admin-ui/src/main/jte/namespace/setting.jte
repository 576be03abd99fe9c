@import io.rollcall.server.admin.actions.NamespaceSettingsPage
@import io.rollcall.server.admin.page.Formats
@import io.rollcall.server.base.config.Setting
@param NamespaceSettingsPage.Model model
@param Setting<?> setting
@param String label
@param String hint = null
<div class="setting">
    <label for="${setting.field()}">${label} <code>${setting.name()}</code></label>
    <input id="${setting.field()}" name="${setting.field()}" value="${model.values().get(setting.field())}" disabled="${!model.mayChange(setting)}" maxlength="300" placeholder="${model.defaults().text(setting)}" autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="${setting.field()}-hint" aria-invalid="${model.refusal().contains(setting.name()) ? "true" : null}">
    <span class="small" id="${setting.field()}-hint">@for(var quota : model.quotas())@if(quota.setting().equals(setting.name()) && quota.used().isPresent())<strong>${Formats.capitalized(quota.resource())}: ${Formats.amount(quota.used().getAsLong(), quota.isBytes())} of ${Formats.amount(quota.limit(), quota.isBytes())}.</strong> @endif@endfor${hint == null ? setting.help() : hint} Default: ${model.defaults().text(setting)}.</span>
</div>
