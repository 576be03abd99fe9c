// Keeps a page up to date. The server's event stream only signals that something changed. The page then fetches its own
// URL through htmx, so filters in the URL keep working and the server does all rendering. A page is divided into parts.
// The request carries the hashes of the parts on screen, and the response contains only the parts that have changed.
const content = document.getElementById('content');
const pill = document.getElementById('live');
const stateText = document.getElementById('live-state');
const pause = document.getElementById('pause');

const RETRY_MS = 5_000;
let source;
let paused = false;
let fetching = false;
let refreshPending = false; // True if a refresh was requested but had to wait, for example because updates are paused.
let filtered = false; // True if the filter has changed since the last refresh. Forces a refresh even while paused.
let disconnectedAt; // The time at which the event stream was lost, or undefined while it is connected.

const clock = (date) => `${date.toISOString().slice(11, 19)} UTC`;
const shownParts = () => [...document.querySelectorAll('[data-hash]')].map((part) => part.dataset.hash).join(' ');

function show(state, text) {
  pill.dataset.state = state;
  document.body.dataset.live = state;
  if (stateText.textContent !== text) stateText.textContent = text;
}

function showState() {
  if (disconnectedAt) show('lost', `Disconnected since ${clock(disconnectedAt)}`);
  else if (paused) show('paused', 'Paused');
  else if (selecting()) show('held', 'Paused while text is selected');
  else show('live', 'Live');
}

// Returns whether the user has selected text. Refreshes wait in that case, because they would clear the selection.
function selecting() {
  const selection = getSelection();
  return !selection.isCollapsed && content.contains(selection.anchorNode);
}

async function refresh() {
  refreshPending = true;
  showState();
  if (fetching || (!filtered && (paused || selecting()))) return;
  fetching = true;
  refreshPending = filtered = false;
  try {
    await htmx.ajax('GET', location.pathname + location.search, {
      target: content,
      swap: 'none',
      headers: { 'Shown-Parts': shownParts() },
    });
    document.dispatchEvent(new Event('refreshed'));
  } catch {
    // The gateway is unreachable. Keep the current content. The event stream's error handler notifies the user.
  } finally {
    fetching = false;
  }
  if (refreshPending) refresh();
}

function connect() {
  source = new EventSource(content.dataset.events);
  source.addEventListener('open', () => {
    disconnectedAt = undefined;
    // The stream signals only later changes. Comparing revisions would miss an earlier enrollment, refusal or alarm.
    refresh();
  });
  source.addEventListener('changed', refresh);
  source.addEventListener('age', refresh);
  source.addEventListener('error', () => {
    const refused = source.readyState === EventSource.CLOSED;
    const first = !disconnectedAt;
    disconnectedAt ??= new Date();
    showState();
    // Refresh to find out whether the session has expired, in which case the server redirects to the sign-in page.
    if (first || refused) refresh();
    // The browser reconnects automatically after a broken connection, but not after an HTTP error.
    if (refused) setTimeout(connect, RETRY_MS);
  });
}

// A reload would lose a new join token, which is shown only once. Another gateway of a cluster may not know that token
// yet (404), or may be behind and request a reload (503). Only the end of the session (401) leaves such a page.
document.body.addEventListener('htmx:beforeOnLoad', (event) => {
  if (event.detail.xhr.status > 401 && content.querySelector('.join-command')) event.preventDefault();
});
// A 404 means that the item on this page was removed or is no longer accessible. Reload to show the error page.
document.body.addEventListener('htmx:responseError', (event) => {
  if (event.detail.xhr.status === 404) location.reload();
});
// A refresh replaces <details> elements, so remember which ones the user opened or closed and restore that state.
const isOpenById = new Map();
content.addEventListener('click', (event) => {
  const details = event.target.closest('summary')?.parentElement;
  if (details) isOpenById.set(details.id, !details.open);
});
document.body.addEventListener('htmx:oobAfterSwap', () => {
  for (const [id, isOpen] of isOpenById) document.getElementById(id)?.toggleAttribute('open', isOpen);
});
document.addEventListener('filtered', () => {
  filtered = true;
  refresh();
});
document.addEventListener('selectionchange', () => {
  showState();
  if (refreshPending && !selecting()) refresh();
});
pause.addEventListener('click', () => {
  paused = !paused;
  pause.setAttribute('aria-pressed', String(paused));
  pause.textContent = paused ? 'Resume' : 'Pause';
  showState();
  if (!paused) refresh();
});
addEventListener('pagehide', () => source.close());
addEventListener('pageshow', (event) => {
  if (event.persisted) connect();
});

// The response to a form names the URL from which it refreshes. A reload then does not submit the form again.
const liveUrl = content.querySelector('[data-location]')?.dataset.location;
if (liveUrl) history.replaceState(history.state, '', liveUrl);

pause.hidden = false;
connect();
