<dialog class="card help" id="help" aria-labelledby="help-title">
    <h2 id="help-title">Keyboard shortcuts</h2>
    <dl>
        <dt><kbd>/</kbd></dt><dd>Search</dd>
        <dt><kbd>g</kbd> <kbd>o</kbd></dt><dd>Go to Overview</dd>
        <dt><kbd>g</kbd> <kbd>n</kbd></dt><dd>Go to Namespaces</dd>
        <dt><kbd>g</kbd> <kbd>e</kbd></dt><dd>Go to Events</dd>
        <dt><kbd>j</kbd> <kbd>k</kbd></dt><dd>Next or previous row</dd>
        <dt><kbd>Enter</kbd></dt><dd>Open the selected row</dd>
        <dt><kbd>p</kbd></dt><dd>Pause or resume live updates</dd>
        <dt><kbd>Esc</kbd></dt><dd>Leave the current field, or close a menu or this dialog</dd>
        <dt><kbd>?</kbd></dt><dd>Show this dialog</dd>
    </dl>
    <form method="dialog"><button class="button">Close</button></form>
</dialog>
