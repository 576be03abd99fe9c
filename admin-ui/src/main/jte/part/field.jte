@param String name
@param String label
@param String value
@param String hint = ""
@param boolean isRequired = false
@param String form = null
<label for="${name}">${label}</label>
<input id="${name}" name="${name}" value="${value}" form="${form}" maxlength="300"
    required="${isRequired}" autocomplete="off" autocapitalize="none" spellcheck="false"
    aria-describedby="${hint.isEmpty() ? null : name + "-hint"}">
@if(!hint.isEmpty())<span class="small" id="${name}-hint">${hint}</span>@endif
