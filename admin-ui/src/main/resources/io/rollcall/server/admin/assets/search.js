// Follows the cursor of a search for events, because one request examines only a part of the audit log. Without
// JavaScript, the user follows the link "Older", and an export has only its first page.
const RESPONSE_TIMEOUT_MS = 30_000;

async function get(url, headers) {
  const response = await fetch(url, { headers, redirect: 'error', signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
  if (!response.ok) throw new Error(`the gateway responded with the status ${response.status}`);
  return response;
}

// Adds the rows of a later page to the list, and replaces the list's end with that page's.
function append(page, end) {
  const table = document.getElementById('event-rows');
  for (const group of page.querySelectorAll('#event-rows > tbody')) {
    const previous = table.querySelector('tbody:last-of-type');
    if (previous && previous.dataset.epoch === group.dataset.epoch) group.querySelector('.epoch')?.remove();
    table.append(group);
    table.hidden = false;
  }
  const next = page.getElementById('event-end');
  if (!table.hidden) next.querySelector('[data-no-match]')?.remove();
  if (!new URLSearchParams(location.search).has('before')) {
    for (const element of next.querySelectorAll('[data-later-page]')) element.remove();
  }
  // Keep the element, by which live.js knows that a refresh would undo this search.
  end.replaceChildren(...next.childNodes);
}

// Searches until the list has as many rows as a page, or the log ends. Stops if a new filter has replaced the list.
async function search() {
  const end = document.getElementById('event-end');
  if (!end?.querySelector('[data-searching]') || end.dataset.searched) return;
  end.dataset.searched = 'true';
  document.dispatchEvent(new Event('searched'));
  let progress;
  while ((progress = end.querySelector('[data-searching]'))) {
    if (document.querySelectorAll('[data-event]').length >= progress.dataset.searching) return;
    try {
      const response = await get(end.querySelector('#older').href, { 'Rollcall-Refresh': 'true' });
      const page = document.createElement('template');
      page.innerHTML = await response.text();
      if (!end.isConnected || !end.dataset.searched) return;
      append(page.content, end);
    } catch (error) {
      progress.append(` The search has stopped, because ${error.message}. Select Older to continue.`);
      return;
    }
  }
}

let isExporting = false;

// Saves all pages as one file, in the form of a single page.
async function exportAll(link) {
  const status = document.getElementById('export-status');
  const url = new URL(link.href);
  const parts = [];
  let count = 0;
  let page;
  isExporting = true;
  status.textContent = 'Exporting…';
  try {
    do {
      if (page) url.searchParams.set('before', page.next);
      page = await (await get(url, { Accept: 'application/json' })).json();
      // A Blob keeps a large export out of the page's memory.
      if (page.events.length) parts.push(new Blob([count ? ',' : '', JSON.stringify(page.events).slice(1, -1)]));
      count += page.events.length;
      status.textContent = `Exporting… ${count.toLocaleString('en-US')} events so far.`;
    } while (page.next);
    const envelope = JSON.stringify({ ...page, events: [] });
    const file = new Blob([envelope.slice(0, -']}'.length), ...parts, ']}'], { type: 'application/json' });
    const download = Object.assign(document.createElement('a'), { href: URL.createObjectURL(file), download: link.download });
    download.click();
    setTimeout(() => URL.revokeObjectURL(download.href), RESPONSE_TIMEOUT_MS);
    status.textContent = `Exported ${count.toLocaleString('en-US')} ${count === 1 ? 'event' : 'events'}.`;
  } catch (error) {
    status.textContent = `The export has failed, because ${error.message}.`;
  } finally {
    isExporting = false;
  }
}

// This runs after the listener of filter.js, which puts the latest input into the link.
addEventListener('click', (event) => {
  const link = event.target.closest('#export');
  if (!link || !document.getElementById('export-status')) return;
  event.preventDefault();
  if (!isExporting && event.detail < 2) exportAll(link);
});
// A new filter ends the search, and the list's conclusion no longer holds until the gateway has responded.
document.addEventListener('filtered', () => {
  const end = document.getElementById('event-end');
  if (!end) return;
  delete end.dataset.searched;
  end.replaceChildren();
  end.closest('[data-hash]').dataset.hash = 'outdated';
});
document.addEventListener('refreshed', search);
search();
