@param String text
<div class="program"><pre>${text}</pre><button class="button copy" type="button" data-copy="${text}">Copy</button></div>
