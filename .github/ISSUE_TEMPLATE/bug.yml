name: Bug report
description: Rollcall does not behave as its documentation says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Report a vulnerability privately, as SECURITY.md describes. **Do not attach join tokens, keys, credentials
        directories, `admin.json` or backups.**
  - type: textarea
    id: behavior
    attributes:
      label: What happened, and what did you expect?
      description: If a guarantee of docs/guarantees.md was violated, give its ID, such as B1.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: Include the settings that differ from the defaults.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Give the output of `rollcall-gateway version`, and the versions of the client and of any supervised server.
    validations:
      required: true
  - type: dropdown
    id: store
    attributes:
      label: Store
      options: [SQLite (one gateway), etcd (a gateway cluster), Memory]
  - type: textarea
    id: diagnostics
    attributes:
      label: Diagnostics
      description: Paste the relevant log lines, and the output of `rollcall status` or, on a node, of `rollcall doctor`.
      render: text
