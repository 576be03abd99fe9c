@import io.rollcall.server.admin.account.AccessFields
@import io.rollcall.server.admin.viewer.Role
@param AccessFields.Row row
@param AccessFields.Choices choices
@param String suffix
!{var number = suffix.isEmpty() ? "" : " " + suffix;}
<label for="role${suffix}">Role<span class="sr">${number}</span></label>
<select id="role${suffix}" name="role${suffix}">
    @for(var role : Role.values())
        <option value="${role.label()}" selected="${role.label().equals(row.role())}">${role.label()}</option>
    @endfor
</select>
<fieldset class="scopes">
    <legend>Applies in<span class="sr">${number}</span></legend>
    <input type="search" aria-label="Filter the teams and namespaces${number}" placeholder="Filter" autocomplete="off"
        autocapitalize="none" spellcheck="false" hidden>
    <div>
        <label><input type="checkbox" id="scope${suffix}" name="scope${suffix}" value="${AccessFields.ALL}"
                checked="${row.isEverywhere()}"> All namespaces, including future ones</label>
        @template.part.scopes(field = "teams" + suffix, prefix = "Team ", selected = row.teams(),
                existing = choices.teams(), kind = "team", incarnations = choices.incarnations())
        @template.part.scopes(field = "namespaces" + suffix, prefix = "", selected = row.namespaces(),
                existing = choices.namespaces(), kind = "namespace", incarnations = choices.incarnations())
    </div>
</fieldset>
