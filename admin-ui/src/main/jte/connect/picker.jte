@import java.util.List
@param List<String> namespaces
@param String selected
<span class="field"><label for="connect-namespace">Namespace</label>
<select id="connect-namespace" name="namespace" data-preserve>@for(var name : namespaces)
    <option selected="${name.equals(selected)}">${name}</option>@endfor</select></span>
