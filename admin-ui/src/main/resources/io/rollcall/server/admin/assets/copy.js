// Implements copy buttons: <button data-copy="text">Copy</button>. One listener on the document handles all buttons,
// because a live update replaces the button elements and would discard their listeners.
const FEEDBACK_MS = 1_500;
let feedback; // The most recent copy, as { text, label }. Every button that copies this text briefly shows the label.

document.addEventListener('click', async (event) => {
  const button = event.target.closest('[data-copy]');
  if (!button) return;
  const text = button.dataset.copy;
  const current = { text, label: (await copy(text)) ? 'Copied' : 'Press Ctrl+C' };
  feedback = current;
  label(text, current.label);
  setTimeout(() => {
    label(text);
    if (feedback === current) feedback = undefined;
  }, FEEDBACK_MS);
});
document.addEventListener('refreshed', () => {
  if (feedback) label(feedback.text, feedback.label);
});

// Shows a temporary caption, such as "Copied", on every button that copies the given text. If the caption is omitted,
// restores the original labels.
function label(text, caption) {
  for (const button of document.querySelectorAll('[data-copy]')) {
    if (button.dataset.copy !== text) continue;
    button.dataset.label ??= button.textContent;
    button.textContent = caption ?? button.dataset.label;
  }
}

async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The Clipboard API can be denied by policy or in an unfocused window. Fall back to execCommand. If that fails
    // too, the text stays selected so that the user can copy it.
    return copySelected(text);
  }
}

function copySelected(text) {
  const field = document.createElement('textarea');
  field.value = text;
  field.className = 'sr';
  document.body.append(field);
  field.select();
  const copied = document.execCommand('copy');
  if (copied) field.remove();
  else field.addEventListener('blur', () => field.remove());
  return copied;
}
