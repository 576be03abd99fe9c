// Applies the saved theme before the first paint, so that the wrong theme does not flash. Defaults to the system theme.
(() => {
  const root = document.documentElement;
  const order = ['system', 'light', 'dark'];
  let chosen = 'system';
  try {
    chosen = localStorage.getItem('theme') ?? 'system';
  } catch {
    // Storage may be disabled. The selected theme then applies only to this page.
  }
  const apply = () => {
    if (chosen === 'system') delete root.dataset.theme;
    else root.dataset.theme = chosen;
  };
  if (!order.includes(chosen)) chosen = 'system';
  apply();

  addEventListener('DOMContentLoaded', () => {
    const button = document.getElementById('theme');
    if (!button) return;
    const updateLabel = () => { button.textContent = `Theme: ${chosen}`; };
    updateLabel();
    button.hidden = false;
    button.addEventListener('click', () => {
      chosen = order[(order.indexOf(chosen) + 1) % order.length];
      apply();
      updateLabel();
      try {
        localStorage.setItem('theme', chosen);
      } catch {
        // Local storage may be disabled. The selected theme then applies only to this page.
      }
    });
  });
})();
