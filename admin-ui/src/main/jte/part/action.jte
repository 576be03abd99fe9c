@param String href
@param String name
@param boolean isAllowed
@param String namespace
@param String role = "operator"
<p class="actions">
@if(isAllowed)
    <a class="button" href="${href}">${name}</a>
@else
    <button class="button" type="button" disabled>${name}</button>
    <span class="muted">Requires the ${role} role in ${namespace}</span>
@endif
</p>
