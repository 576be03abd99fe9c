@import java.util.List
@param List<String> namespaces
@param String selected
<span class="field"><label for="connect-namespace">Namespace</label>
<select id="connect-namespace" name="namespace" hx-preserve="true">@for(var name : namespaces)<option selected="${name.equals(selected)}">${name}</option>@endfor</select></span>
