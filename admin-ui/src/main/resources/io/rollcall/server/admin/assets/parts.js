// Replaces the parts of a page without disturbing the user's input.

// Replaces a part, but keeps its elements that are marked with data-preserve, such as the fields of a filter.
function replace(part, next) {
  part.after(next);
  for (const placeholder of next.querySelectorAll('[data-preserve]')) {
    const kept = part.querySelector(`#${CSS.escape(placeholder.id)}`);
    if (!kept) continue;
    // Unlike other moves, moveBefore keeps the focus and a composition in progress. Not every browser has it.
    if (kept.moveBefore) placeholder.parentNode.moveBefore(kept, placeholder);
    else placeholder.before(kept);
    placeholder.remove();
  }
  part.remove();
}

// Returns a function that finds the successor of an element: by its ID, or else by its position among similar ones.
function successorOf(element) {
  if (element.id) return () => document.getElementById(element.id);
  const part = element.closest('[data-hash]')?.id;
  const alike = () =>
    [...(document.getElementById(part)?.querySelectorAll(element.localName) ?? [])].filter(
      (other) => other.getAttribute('href') === element.getAttribute('href'),
    );
  const position = alike().indexOf(element);
  return () => alike()[position];
}

// Replaces each element of the page that has the ID of a top-level element of the HTML. Returns a function that gives
// the focus back if it was lost.
export function replaceParts(html) {
  const successor = successorOf(document.activeElement);
  const response = document.createElement('template');
  response.innerHTML = html;
  for (const next of [...response.content.children]) {
    const part = document.getElementById(next.id);
    if (part) replace(part, next);
  }
  return () => {
    if (document.activeElement === document.body) successor()?.focus({ preventScroll: true });
  };
}
