// Implements the keyboard shortcuts that part/help.jte lists.
const SEQUENCE_TIMEOUT_MS = 1_000; // How long to wait for the second key of a sequence such as "g o".
const PAGES = { o: 'nav-overview', n: 'nav-namespaces', e: 'nav-events' };

const content = document.getElementById('content');
const search = document.getElementById('search');
const menus = document.querySelectorAll('.menu');
const help = document.getElementById('help');
const showHelp = document.getElementById('show-help');
let sequenceStartedAt = -SEQUENCE_TIMEOUT_MS;

const isTyping = (element) => element.matches('input:not([type=checkbox]), textarea, select, [contenteditable]');

// Returns the first link of each visible table row or list item.
function rows() {
  return [...content.querySelectorAll('tbody tr, li')]
    .map((row) => row.querySelector('a'))
    .filter((link) => link?.checkVisibility());
}

function moveBy(step) {
  const links = rows();
  if (links.length === 0) return;
  const row = document.activeElement.closest('tbody tr, li');
  const at = links.findIndex((link) => row?.contains(link));
  const next = at < 0 ? 0 : Math.min(links.length - 1, Math.max(0, at + step));
  links[next].focus();
  links[next].scrollIntoView({ block: 'nearest' });
}

function closeMenus(except) {
  for (const menu of menus) {
    if (menu !== except) menu.open = false;
  }
}

const actions = {
  '/': () => search.focus(),
  '?': () => help.showModal(),
  j: () => moveBy(1),
  k: () => moveBy(-1),
  p: () => document.getElementById('pause')?.click(),
  g: () => { sequenceStartedAt = performance.now(); },
};

addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || help.open) return;
  if (event.key === 'Escape') {
    const opener = document.activeElement.closest('.menu[open]')?.querySelector('summary');
    closeMenus();
    if (opener) opener.focus();
    else document.activeElement.blur();
    return;
  }
  if (isTyping(event.target)) return;
  const isInSequence = performance.now() - sequenceStartedAt < SEQUENCE_TIMEOUT_MS;
  const action = isInSequence && PAGES[event.key]
    ? () => document.getElementById(PAGES[event.key])?.click()
    : actions[event.key];
  sequenceStartedAt = -SEQUENCE_TIMEOUT_MS;
  if (action) {
    event.preventDefault();
    action();
  }
});
addEventListener('click', (event) => closeMenus(event.target.closest('.menu')));
showHelp.addEventListener('click', () => {
  closeMenus();
  help.showModal();
});
showHelp.hidden = false;
