@import io.rollcall.server.admin.actions.NamespaceSettingsPage
@import io.rollcall.server.admin.page.Formats
@import io.rollcall.server.base.config.Setting
@param NamespaceSettingsPage.Model model
<section class="card" id="settings-form" aria-labelledby="h-limits">
    <h2 id="h-limits">Timeouts, policy and quotas</h2>
    @if(model.refusal().isEmpty())<p id="saved" role="status">The settings were saved.</p>@else<p class="refusal" role="alert">${model.refusal()}</p>@endif
    @if(model.isImported())
    <p data-testid="obstacle">The gateway's configuration file defines this namespace. To change a setting, edit that file.</p>
    @else
    <p class="small">The namespace's administrators can change these settings, but only administrators of all namespaces can change quotas. An empty field selects the default, which is the value that a new namespace of this kind gets. The interval is 1s to 1h, and the timeout is at least twice the interval plus 3s, and at most 1d.</p>
    @endif
    <form class="form" method="post">
        <input type="hidden" name="csrf" value="${model.csrf()}">
        <input type="hidden" name="version" value="${NamespaceSettingsPage.version(model.namespace())}">
        @for(var setting : Setting.ofNamespaces())
        <div class="setting">
        <label for="${setting.field()}">${setting.name()}</label>
        <input id="${setting.field()}" name="${setting.field()}" value="${model.values().get(setting.field())}" disabled="${!model.mayChange(setting)}" maxlength="300" placeholder="${model.defaults().text(setting)}" autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="${setting.field()}-hint">
        <span class="small" id="${setting.field()}-hint">@for(var quota : model.quotas())@if(quota.setting().equals(setting.name()) && quota.used().isPresent())<strong>${Formats.capitalized(quota.resource())}: ${Formats.amount(quota.used().getAsLong(), quota.isBytes())} of ${Formats.amount(quota.limit(), quota.isBytes())}.</strong> @endif@endfor${setting.help()} Default: ${model.defaults().text(setting)}.</span>
        </div>
        @endfor
        @if(model.mayChange(Setting.NODE_TIMEOUT))<p class="save"><button class="button primary" type="submit">Save settings</button></p>@endif
    </form>
</section>
