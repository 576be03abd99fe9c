@import io.rollcall.server.admin.actions.NamespaceSettingsPage
@import io.rollcall.server.base.config.Setting
@param NamespaceSettingsPage.Model model
<section class="card" id="settings-form" aria-labelledby="h-limits">
    <h2 id="h-limits">Timeouts, policy and quotas</h2>
    @if(model.refusal().isEmpty())<p id="saved" role="status">The settings were saved.</p>@else<p class="refusal" role="alert">${model.refusal()}</p>@endif
    @if(model.isImported())
    <p data-testid="obstacle">The gateway's configuration file defines this namespace. To change a setting, ${model.howToChangeImported()}.</p>
    @else
    <p class="small">The namespace's administrators can change these settings, but only administrators of all namespaces can change quotas. An empty field selects the default.</p>
    @endif
    <form class="form" method="post">
        <input type="hidden" name="csrf" value="${model.csrf()}">
        <input type="hidden" name="version" value="${NamespaceSettingsPage.version(model.namespace())}">
        @template.namespace.setting(model = model, setting = Setting.HEARTBEAT_INTERVAL, label = "Heartbeat interval", hint = "How often each node sends a heartbeat, from 1s to 1h.")
        @template.namespace.setting(model = model, setting = Setting.NODE_TIMEOUT, label = "Node timeout", hint = "A node fails after this time without a heartbeat. It is at least twice the interval plus 3s, and at most 1d.")
        !{var policy = model.values().get(Setting.BOOTSTRAP_POLICY.field());}
        @template.part.policy(selected = policy.isEmpty() ? model.defaults().text(Setting.BOOTSTRAP_POLICY) : policy, isDisabled = !model.mayChange(Setting.BOOTSTRAP_POLICY))
        <details class="options" id="quota-settings" open="${model.refusal().contains("quota") || model.quotas().stream().anyMatch(quota -> quota.isNearlyFull())}">
            <summary>Quotas</summary>
            @template.namespace.setting(model = model, setting = Setting.QUOTA_NODES, label = "Nodes")
            @template.namespace.setting(model = model, setting = Setting.QUOTA_CONNECTIONS, label = "Connections")
            @template.namespace.setting(model = model, setting = Setting.QUOTA_NODE_IDS, label = "Node IDs")
            @template.namespace.setting(model = model, setting = Setting.QUOTA_METADATA, label = "Metadata size")
            @template.namespace.setting(model = model, setting = Setting.QUOTA_READ_RATE, label = "Read rate")
            @template.namespace.setting(model = model, setting = Setting.QUOTA_WRITE_RATE, label = "Write rate")
            @template.namespace.setting(model = model, setting = Setting.QUOTA_NODE_WRITE_RATE, label = "Write rate per node")
        </details>
        @if(model.mayChange(Setting.NODE_TIMEOUT))<p class="save"><button class="button primary" type="submit">Save settings</button></p>@endif
    </form>
</section>
