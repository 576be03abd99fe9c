@import io.rollcall.server.admin.actions.NamespaceSettingsPage
@import io.rollcall.server.base.config.Setting
@param NamespaceSettingsPage.Model model
<div class="page">
<section class="card narrow">
    <h1>Settings of ${model.namespace().name()}</h1>
    @if(!model.refusal().isEmpty())<p class="refusal" role="alert">${model.refusal()}</p>@endif
    @if(model.isImported())
    <p data-testid="obstacle">The gateway's configuration file defines this namespace. To change a setting, edit that file.</p>
    @else
    <p class="muted">The namespace's administrators can change these settings, but only administrators of all namespaces can change quotas. An empty field selects the default. The interval is 1s to 1h, and the timeout is at least twice the interval plus 3s, and at most 1d.</p>
    @endif
    <form class="form" method="post">
        <input type="hidden" name="csrf" value="${model.csrf()}">
        <input type="hidden" name="version" value="${NamespaceSettingsPage.version(model.namespace())}">
        @for(var setting : Setting.ofNamespaces())
        <label for="${setting.field()}">${setting.name()}</label>
        <input id="${setting.field()}" name="${setting.field()}" value="${model.values().get(setting.field())}" disabled="${!model.mayChange(setting)}" maxlength="300" autocomplete="off" autocapitalize="none" spellcheck="false" aria-describedby="${setting.field()}-hint">
        <span class="small" id="${setting.field()}-hint"><strong>Default: ${model.defaults().text(setting)}.</strong> ${setting.help()}</span>
        @endfor
        @if(model.mayChange(Setting.NODE_TIMEOUT))<button class="button primary" type="submit">Save settings</button>@endif
    </form>
    <p><a href="/namespaces/${model.namespace().name()}">Back to the namespace</a></p>
</section>
</div>
