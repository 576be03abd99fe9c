@import io.rollcall.server.admin.account.AccessFields
@param AccessFields access
@param AccessFields.Choices choices
@template.part.role(row = access.rows().get(0), choices = choices, suffix = "")
@for(int i = 1; i < access.rows().size(); i++)
    <details class="role" open="${!access.rows().get(i).isEmpty()}">
        <summary>${i == 1 ? "Second" : "Third"} role</summary>
        <div class="form">
            @template.part.role(row = access.rows().get(i), choices = choices, suffix = AccessFields.suffix(i))
        </div>
    </details>
@endfor
