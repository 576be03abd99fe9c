"""Configures Sphinx, which generates the reference of the Python client from its docstrings."""

project = "Rollcall"
extensions = ["sphinx.ext.autodoc"]
autodoc_default_options = {"members": True, "undoc-members": True, "show-inheritance": True}
autodoc_member_order = "bysource"
autodoc_preserve_defaults = True
python_maximum_signature_line_length = 80
toc_object_entries_show_parents = "hide"

html_title = "Rollcall Python API"
html_show_copyright = False
html_copy_source = False
html_sidebars = {"**": []}
# Sphinx resolves this path against api/python/_static.
html_js_files = ["../../appearance.js"]
html_theme = "pydata_sphinx_theme"
html_theme_options = {"navbar_end": [], "external_links": [{"name": "Rollcall documentation", "url": "../../"}]}

# Only the client creates these objects, so their constructors are not API.
CREATED_BY_THE_CLIENT = {"ClusterMember", "ClusterWatch", "NodeSession", "PeerTls"}


def hide_internal_constructors(_app, kind, name, *_details):
    is_internal = kind == "class" and name.rpartition(".")[2] in CREATED_BY_THE_CLIENT
    return ("", None) if is_internal else None


def setup(app):
    app.connect("autodoc-process-signature", hide_internal_constructors)
