@import io.rollcall.server.admin.account.AccessFields
@import io.rollcall.server.admin.viewer.Role
@param AccessFields.Row row
@param String suffix
!{var number = suffix.isEmpty() ? "" : " " + suffix;}
<label for="role${suffix}">Role<span class="sr">${number}</span></label>
<select id="role${suffix}" name="role${suffix}">
    @for(var role : Role.values())
        <option value="${role.label()}" selected="${role.label().equals(row.role())}">${role.label()}</option>
    @endfor
</select>
<label for="scope${suffix}">Scope<span class="sr">${number}</span></label>
<select id="scope${suffix}" name="scope${suffix}">
    <option value="${AccessFields.NAMED}" selected="${!row.scope().equals(AccessFields.ALL)}">The teams and namespaces below</option>
    <option value="${AccessFields.ALL}" selected="${row.scope().equals(AccessFields.ALL)}">All namespaces, including future ones</option>
</select>
<label for="teams${suffix}">Teams<span class="sr">${number}</span> (space-separated)</label>
<input id="teams${suffix}" name="teams${suffix}" value="${row.teams()}" autocomplete="off" autocapitalize="none" spellcheck="false">
<label for="namespaces${suffix}">Namespaces<span class="sr">${number}</span> (space-separated)</label>
<input id="namespaces${suffix}" name="namespaces${suffix}" value="${row.namespaces()}" autocomplete="off" autocapitalize="none" spellcheck="false">
