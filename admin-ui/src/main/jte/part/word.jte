@import gg.jte.Content
@param String word
@param String id
@param Content content
<button class="word" type="button" id="word-${id}" popovertarget="about-${word}"
    title="Show what this means">${content}</button>