// Keeps a page up to date. The server's event stream only signals that something changed. The page then fetches its own
// URL, so filters in the URL keep working and the server does all rendering. A page is divided into parts.
// The request carries the hashes of the parts on screen, and the response contains only the parts that have changed.
import { replaceParts } from './parts.js';

const content = document.getElementById('content');
const pill = document.getElementById('live');
const stateText = document.getElementById('live-state');
const pause = document.getElementById('pause');

const RETRY_MS = 5_000;
const RESPONSE_TIMEOUT_MS = 15_000;
const MAX_TIMER_MS = 2 ** 31 - 1;
const SILENCE_TIMEOUT_MS = Math.min(MAX_TIMER_MS, 3 * content.dataset.intervalMs); // Three pings of the gateway
const INTERACTION_POLL_MS = 100;
let source;
let streamTimer; // Detects a silent stream while one is open, and otherwise reconnects.
let streaming = false; // True if the open stream has delivered an event. A proxy may buffer or stall an open stream.
let current = false; // True if a refresh has succeeded that began while this stream was delivering events.
let hasRefreshed = false;
let invalidFilter = false;
let paused = false;
let fetching = false;
let refreshPending = false; // True if a refresh was requested but had to wait, for example because updates are paused.
let filtered = false; // True if the filter has changed since the last refresh. Forces a refresh even while paused.
let pointerIsDown = false;
let disconnectedAt; // The time at which the updates failed, or undefined if they have worked since.

const clock = (date) => `${date.toISOString().slice(11, 19)} UTC`;
const shownParts = () => [...document.querySelectorAll('[data-hash]')].map((part) => part.dataset.hash).join(' ');

function show(state, text) {
  pill.dataset.state = state;
  document.body.dataset.live = state;
  if (stateText.textContent !== text) stateText.textContent = text;
}

function showState() {
  if (document.hidden) show('held', 'Paused while hidden');
  else if (disconnectedAt && !(streaming && (paused || hasSearched()))) show('lost', `Disconnected since ${clock(disconnectedAt)}`);
  else if (paused) show('paused', 'Paused');
  else if (hasSearched()) show('held', 'Paused for a long search');
  else if (selecting()) show('held', 'Paused while text is selected');
  else if (listIsOpen()) show('held', 'Paused while a list is open');
  else if (invalidFilter) show('held', 'Paused while the filter is invalid');
  else if (current) show('live', 'Live');
  else show('connecting', 'Connecting');
}

// Returns whether the user has selected text. Refreshes wait in that case, because they would clear the selection.
function selecting() {
  const selection = getSelection();
  return !selection.isCollapsed && content.contains(selection.anchorNode);
}

// Returns whether search.js has continued a search for events. A refresh would start it again from its first request.
const hasSearched = () => Boolean(content.querySelector('[data-searched]'));

// A browser without the selector :open cannot tell whether a list is open. A list there counts as open from a press until
// it changes or loses the focus.
let pressedList;
const listIsOpen = () =>
  CSS.supports('selector(:open)') ? Boolean(content.querySelector('select:open')) : pressedList === document.activeElement;

// Waits until replacing content disturbs nobody. It would close an open list, and an element that is replaced between the
// press and the release gets no click. A reload or redirect would cancel a pending form.
async function interactionEnded() {
  while (pointerIsDown || document.documentElement.dataset.submitting || listIsOpen()) {
    showState();
    await new Promise((resolve) => setTimeout(resolve, INTERACTION_POLL_MS));
  }
}

// A page may add parameters that keep a choice which the server has made for it, such as the columns of a table.
function refreshUrl() {
  const url = new URL(location.href);
  const kept = new URLSearchParams(content.querySelector('[data-refresh-with]')?.dataset.refreshWith);
  for (const [name, value] of kept) {
    if (!url.searchParams.getAll(name).includes(value)) url.searchParams.append(name, value);
  }
  return url;
}

async function refresh() {
  refreshPending = true;
  showState();
  if (fetching || (!filtered && (paused || selecting() || hasSearched()))) return;
  fetching = true;
  refreshPending = filtered = false;
  const signaledBy = streaming && source;
  const request = new AbortController();
  const timeout = setTimeout(() => request.abort(), RESPONSE_TIMEOUT_MS);
  try {
    const response = await fetch(refreshUrl(), {
      headers: { 'Rollcall-Refresh': 'true', 'Shown-Parts': shownParts() },
      redirect: 'manual',
      signal: request.signal,
    });
    const html = await response.text();
    clearTimeout(timeout);
    await interactionEnded();
    if (!apply(response, html)) {
      fail();
    } else if (streaming && signaledBy === source) {
      current = true;
      disconnectedAt = undefined;
    }
  } catch {
    fail(); // The gateway is unreachable, or the response is late.
  } finally {
    clearTimeout(timeout);
    fetching = false;
  }
  showState();
  if (refreshPending) refresh();
}

// Shows the message of an error page next to the filter that has caused it.
function showFilterError(html) {
  const page = document.createElement('template');
  page.innerHTML = html;
  const message = page.content.querySelector('[data-testid="error"] p')?.textContent ?? '';
  const place = document.getElementById('filter-error');
  if (place) Object.assign(place, { textContent: message, hidden: !message });
}

// Shows the response to a refresh. Returns false if the page could not be updated.
function apply(response, html) {
  const { status, headers } = response;
  const isFromGateway = headers.has('Rollcall-Refresh');
  invalidFilter = isFromGateway && status === 400;
  if (invalidFilter || response.ok) showFilterError(invalidFilter ? html : '');
  if (invalidFilter) return true;
  if (isFromGateway && response.ok) {
    const refocus = replaceParts(html);
    hasRefreshed = true;
    document.dispatchEvent(new Event('refreshed'));
    refocus(); // Only now, because the element may be in a <details> that a listener has opened again.
    return true;
  }
  // The gateway returns 404 if the item on this page is gone, and requests a reload if its own data is out of date.
  const hasErrorPage = headers.has('Rollcall-Reload') || (isFromGateway && status === 404);
  // When the session at a sign-in proxy ends, the proxy returns a redirect or its own page, and the user can sign in
  // again only after a reload. Reload only if a refresh has worked before. With a proxy that blocks all refreshes, the
  // page would otherwise reload forever.
  const needsProxySignIn =
    hasRefreshed && (response.type === 'opaqueredirect' || (!isFromGateway && [200, 401, 403].includes(status)));
  if (headers.has('Rollcall-Redirect')) {
    location.href = headers.get('Rollcall-Redirect');
  } else if ((hasErrorPage || needsProxySignIn) && !content.querySelector('.join-command')) {
    // A page that shows a new join token is not reloaded, because the token is shown only once. Such a page can get a
    // 404 merely because the refresh reached another gateway, which does not know the token yet.
    location.reload();
  }
  return false;
}

function disconnect() {
  clearTimeout(streamTimer);
  source?.close();
  streaming = current = false;
}

// Keeps the content, marks it as outdated, and starts again with a new stream.
function fail() {
  disconnect();
  disconnectedAt ??= new Date();
  streamTimer = setTimeout(connect, RETRY_MS);
  showState();
}

function onStreamFailure() {
  fail();
  refresh(); // The response reveals whether the session has ended.
}

function expectEventWithin(milliseconds) {
  clearTimeout(streamTimer);
  streamTimer = setTimeout(onStreamFailure, milliseconds);
}

function connect() {
  disconnect();
  showState();
  if (document.hidden) return;
  source = new EventSource(content.dataset.events);
  expectEventWithin(RESPONSE_TIMEOUT_MS);
  for (const name of ['hello', 'changed', 'age', 'ping']) {
    source.addEventListener(name, () => {
      streaming = true;
      expectEventWithin(SILENCE_TIMEOUT_MS);
      // Also refresh on "hello", the first event, because something may have changed before the stream opened.
      // Comparing revisions would not be enough, because enrollments, refusals and alarms do not change the revision.
      if (name !== 'ping') refresh();
    });
  }
  source.addEventListener('error', onStreamFailure);
}

// A refresh replaces <details> elements, so remember which ones the user opened or closed and restore that state.
const isOpenById = new Map();
content.addEventListener('click', (event) => {
  const details = event.target.closest('summary')?.parentElement;
  if (details) isOpenById.set(details.id, !details.open);
});
document.addEventListener('refreshed', () => {
  for (const [id, isOpen] of isOpenById) document.getElementById(id)?.toggleAttribute('open', isOpen);
});
document.addEventListener('filtered', () => {
  filtered = true;
  refresh();
});
document.addEventListener('searched', showState);
document.addEventListener('selectionchange', () => {
  showState();
  if (refreshPending && !selecting()) refresh();
});
document.addEventListener('pointerdown', (event) => {
  pressedList = event.target.closest('select') ?? undefined;
  // A list or a context menu takes the release for itself.
  pointerIsDown = event.button === 0 && !event.ctrlKey && !pressedList;
});
document.addEventListener('change', () => {
  pressedList = undefined;
});
for (const name of ['pointerup', 'pointercancel', 'blur']) {
  addEventListener(name, () => {
    pointerIsDown = false;
  });
}
pause.addEventListener('click', () => {
  paused = !paused;
  pause.setAttribute('aria-pressed', String(paused));
  pause.textContent = paused ? 'Resume' : 'Pause';
  showState();
  if (!paused) refresh();
});
// A hidden tab closes its stream, and reconnects when it is shown. Over HTTP/1.1, a browser opens only six connections
// to a host, and each stream occupies one of them.
document.addEventListener('visibilitychange', connect);
addEventListener('pagehide', disconnect);
addEventListener('pageshow', (event) => {
  if (event.persisted) connect();
});

// If this page is the response to a form, switch to the URL that the page names. Refreshes use that URL, and a reload
// does not submit the form again.
const liveUrl = content.querySelector('[data-location]')?.dataset.location;
if (liveUrl) history.replaceState(history.state, '', liveUrl);

pause.hidden = false;
connect();
