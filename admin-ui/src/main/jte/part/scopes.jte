@import java.util.List
@import java.util.Set
@param String field
@param String prefix
@param List<String> selected
@param List<String> existing
!{var selectedNames = Set.copyOf(selected);}
!{var existingNames = Set.copyOf(existing);}
<%-- A role may name a namespace that does not exist yet. Without a checkbox, saving the form would remove that role. --%>
@for(var name : selected)<label><input type="checkbox" name="${field}" value="${name}" checked> ${prefix}${name}@if(!existingNames.contains(name)) <span class="tag">does not exist yet</span>@endif</label>@endfor
@for(var name : existing)@if(!selectedNames.contains(name))<label><input type="checkbox" name="${field}" value="${name}"> ${prefix}${name}</label>@endif@endfor
