// Keeps the selection of the node table across live updates, which replace the checkboxes. A node that leaves the table
// is deselected, so that an action never applies to a row that the user cannot see.
//
// On Back, browsers restore checkboxes by their position, which may by then belong to other nodes. The checkboxes
// therefore opt out of that, and the history entry holds the selection. Its keys tell a node from a later one with its ID.
const boxes = () => [...document.querySelectorAll('input[form="selection"]')];
let selected = new Set(history.state?.selected ?? boxes().filter((box) => box.checked).map((box) => box.dataset.key));

function update() {
  selected = new Set(boxes().filter((box) => box.checked).map((box) => box.dataset.key));
  // Browsers limit how often the history may change, so write only a real change.
  if (String(history.state?.selected ?? []) !== String([...selected])) {
    history.replaceState({ ...history.state, selected: [...selected] }, '');
  }
  const all = document.getElementById('select-all');
  if (!all) return;
  all.checked = selected.size === boxes().length;
  all.indeterminate = selected.size > 0 && !all.checked;
  document.getElementById('selected').textContent = `${selected.size} selected`;
}

function restore() {
  for (const box of boxes()) box.checked = selected.has(box.dataset.key);
  update();
}

document.addEventListener('change', ({ target }) => {
  if (target.id === 'select-all') {
    for (const box of boxes()) box.checked = target.checked;
  }
  if (target.type === 'checkbox') update();
});
document.addEventListener('refreshed', restore);
restore();
