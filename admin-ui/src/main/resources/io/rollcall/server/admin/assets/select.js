// Keeps the selection of the node table across live updates, which replace the checkboxes. A node that leaves the table
// is deselected, so that an action never applies to a row that the user cannot see.
const boxes = () => [...document.querySelectorAll('input[form="selection"]')];
let selected = new Set();

function update() {
  selected = new Set(boxes().filter((box) => box.checked).map((box) => box.value));
  const all = document.getElementById('select-all');
  if (!all) return;
  all.checked = selected.size === boxes().length;
  all.indeterminate = selected.size > 0 && !all.checked;
  document.getElementById('selected').textContent = `${selected.size} selected`;
}

document.addEventListener('change', ({ target }) => {
  if (target.id === 'select-all') {
    for (const box of boxes()) box.checked = target.checked;
  }
  if (target.type === 'checkbox') update();
});
document.body.addEventListener('htmx:oobAfterSwap', () => {
  for (const box of boxes()) box.checked = selected.has(box.value);
  update();
});
// The browser restores the checkboxes when the user navigates back.
addEventListener('pageshow', update);
