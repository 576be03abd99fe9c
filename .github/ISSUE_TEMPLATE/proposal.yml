name: Proposal
description: Suggest a feature, or a change to the behavior or the documentation.
labels: [enhancement]
body:
  - type: markdown
    attributes:
      value: The section "Scope" of CONTRIBUTING.md lists what Rollcall will not become.
  - type: textarea
    id: problem
    attributes:
      label: Problem
      description: What are you trying to do, and how do you work around the problem today?
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposed change
      description: Name any new setting, command or page that users would have to learn.
