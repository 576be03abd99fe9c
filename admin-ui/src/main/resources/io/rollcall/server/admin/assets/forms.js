// Ignores further submissions while a form is pending. A second one would make the browser discard the response to the
// first, which is the only one that reports the outcome or shows a secret. This is no module, so that it runs before the
// user can click.
(() => {
  const GIVE_UP_MS = 30_000; // The user may have canceled the request. The gateway recognizes a repeat by its ID.
  const root = document.documentElement;
  let timer;
  let wasSubmitted = false;

  function finish() {
    clearTimeout(timer);
    delete root.dataset.submitting;
  }

  document.addEventListener('submit', (event) => {
    const form = event.target;
    if (form.method !== 'post') return;
    if (root.dataset.submitting && (form.getAttribute('action') !== '/signout' || root.dataset.submitting === 'signout')) {
      event.preventDefault();
      return;
    }
    root.dataset.submitting = form.getAttribute('action') === '/signout' ? 'signout' : 'form';
    wasSubmitted = true;
    clearTimeout(timer);
    timer = setTimeout(finish, GIVE_UP_MS);
  });

  // A hidden field may mirror a visible one, and lags behind it until the page has been refreshed. A checkbox for a team
  // or namespace also says which one of that name it has shown.
  document.addEventListener('formdata', ({ target, formData }) => {
    for (const field of target.elements) {
      if (field.dataset.mirrors) formData.set(field.name, document.getElementById(field.dataset.mirrors).value);
      if (field.checked && field.dataset.shown) formData.append('shown', field.dataset.shown);
    }
  });

  // The fragment #saved shows a message of success. It must not stand above later input, or return with Back.
  function hideSaved() {
    document.getElementById('saved')?.setAttribute('hidden', '');
  }
  addEventListener('pageshow', () => {
    if (location.hash === '#saved') history.replaceState(history.state, '', location.pathname + location.search);
  });
  document.addEventListener('input', hideSaved);
  addEventListener('pagehide', hideSaved);

  // Back may restore the page as it was before the submission, with an outdated state and a used form ID. A page
  // without live updates is outdated even without a submission.
  addEventListener('pageshow', (event) => {
    if (!event.persisted || !(wasSubmitted || 'reloadsOnBack' in document.body.dataset)) return;
    finish();
    location.replace(location.pathname + location.search);
  });
})();
