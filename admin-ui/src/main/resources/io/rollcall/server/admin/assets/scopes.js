// Filters the checkboxes with which a role's teams and namespaces are selected. A checked box stays visible, so that the
// user sees everything that the form grants. Without JavaScript, the list only scrolls.
for (const filter of document.querySelectorAll('.scopes > input')) {
  filter.hidden = false;
  filter.addEventListener('input', () => {
    const text = filter.value.trim().toLowerCase();
    for (const label of filter.parentElement.querySelectorAll('label')) {
      label.hidden = !label.firstElementChild.checked && !label.textContent.toLowerCase().includes(text);
    }
  });
  // The Enter key would submit the form before the user has selected anything.
  filter.addEventListener('keydown', (event) => {
    if (event.key === 'Enter') event.preventDefault();
  });
}
