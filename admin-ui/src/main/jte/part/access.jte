@import io.rollcall.server.admin.accounts.AccessFields
@param AccessFields access
<label for="role">Role</label>
<select id="role" name="role">
    @for(var role : access.roles())
        <option value="${role.label()}" selected="${role.label().equals(access.role())}">${role.label()}</option>
    @endfor
</select>
<label for="scope">Scope</label>
<select id="scope" name="scope">
    <option value="${AccessFields.NAMED}" selected="${!access.scope().equals(AccessFields.ALL)}">Only the namespaces listed below</option>
    <option value="${AccessFields.ALL}" selected="${access.scope().equals(AccessFields.ALL)}">All namespaces, including future ones</option>
</select>
<label for="namespaces">Namespaces (space-separated)</label>
<input id="namespaces" name="namespaces" value="${access.namespaces()}" autocomplete="off" autocapitalize="none" spellcheck="false">
