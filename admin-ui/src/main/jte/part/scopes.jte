@import java.util.List
@import java.util.Map
@import java.util.Set
@param String field
@param String prefix
@param List<String> selected
@param List<String> existing
@param String kind
@param Map<String, String> incarnations
!{var selectedNames = Set.copyOf(selected);}
!{var existingNames = Set.copyOf(existing);}
<%-- A role may name a namespace that does not exist yet. Without a checkbox, saving the form would remove that
     role. --%>
@for(var name : selected)
    <label><input type="checkbox" data-shown="${incarnations.get(kind + "/" + name)}"
            name="${field}" value="${name}" checked> ${prefix}${name}@if(!existingNames.contains(name))
        <span class="tag">does not exist yet</span>@endif</label>
@endfor
@for(var name : existing)
    @if(!selectedNames.contains(name))
        <label><input type="checkbox"
                data-shown="${incarnations.get(kind + "/" + name)}" name="${field}" value="${name}">
            ${prefix}${name}</label>
    @endif
@endfor
