@import io.rollcall.server.admin.namespace.NamespaceForm
@import io.rollcall.server.base.config.NamespaceKey
@param NamespaceForm form
@param boolean isNew
@param String diskWarning = ""
!{var key = NamespaceKey.BOOTSTRAP_POLICY;}
!{var selected = form.value(key).isEmpty() && !isNew ? form.placeholder(key) : form.value(key);}
<fieldset class="choice" disabled="${!form.editable().test(key)}">
    <legend>Bootstrap policy <code>bootstrap-policy</code></legend>
    <label class="confirm"><input type="radio" required name="bootstrap-policy" value="when-empty"
            checked="${selected.equals("when-empty")}" aria-describedby="when-empty-hint">
        <span>Experiment or cache <code>when-empty</code></span></label>
    <p class="small" id="when-empty-hint">A waiting node creates a new cluster when no ready member is left.
        <strong>Do not choose it for a cluster with disks:</strong>
        after an outage, an empty cluster could replace the old one, whose members are then refused.</p>
    @if(!diskWarning.isEmpty())<p class="small wrap" data-testid="disks"><strong>${diskWarning}</strong></p>@endif
    <label class="confirm"><input type="radio" required name="bootstrap-policy"
            value="once" checked="${selected.equals("once")}" aria-describedby="once-hint">
        <span>Database <code>once</code></span></label>
    <p class="small" id="once-hint">For members that keep data on disk. The cluster is created only once.
        If all members stop, new nodes wait until a member returns or an operator resets the cluster.</p>
</fieldset>
