@import io.rollcall.server.admin.jointoken.connect.Language
@param Language language
@param String code
<p class="small">${language.requirement()}</p>
<div class="program"><pre tabindex="0" data-testid="program">${code}</pre><button class="button copy" type="button"
        data-copy="${code}">Copy</button></div>
