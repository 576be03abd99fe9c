// Applies a <form data-filter> while the user types. The filter is stored in the URL and evaluated by the server.
// Without JavaScript, the form is submitted with its button.
const DEBOUNCE_MS = 250;
let pending;

document.addEventListener('input', (event) => {
  const field = event.target;
  if (!field.closest('form[data-filter]')) return;
  clearTimeout(pending);
  // Read field.form only when the timer fires, because a live update may replace the form while keeping the field.
  pending = setTimeout(() => apply(field.form), DEBOUNCE_MS);
});
document.addEventListener('submit', (event) => {
  if (!event.target.matches('form[data-filter]')) return;
  event.preventDefault();
  clearTimeout(pending);
  apply(event.target);
});

// A download link next to a filter has the filter of the last refresh, which may not include the latest input.
document.addEventListener('click', ({ target }) => {
  const link = target.closest('a[download]');
  const form = link?.parentElement.querySelector('form[data-filter]');
  if (!form) return;
  const url = new URL(link.href);
  for (const field of form.querySelectorAll('[name]')) {
    const value = field.type === 'checkbox' ? String(field.checked) : field.value;
    if (value) url.searchParams.set(field.name, value);
    else url.searchParams.delete(field.name);
  }
  link.href = url;
});

// Apply any input that was entered before this module loaded.
const isEdited = (field) => field.value !== field.defaultValue || field.checked !== field.defaultChecked;
for (const form of document.querySelectorAll('form[data-filter]')) {
  if ([...form.querySelectorAll('input')].some(isEdited)) apply(form);
}

function apply(form) {
  const parameters = new URLSearchParams();
  for (const [name, value] of new FormData(form)) {
    if (value) parameters.append(name, value);
  }
  const query = parameters.toString();
  const url = location.pathname + (query ? `?${query}` : '');
  history.replaceState(history.state, '', url);
  document.dispatchEvent(new Event('filtered'));
}
