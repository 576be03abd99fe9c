name: Test

on:
  push:
    branches: ["**"] # For a tag, the release workflow calls this one.
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.tests.name }}
    strategy:
      fail-fast: false
      matrix:
        tests:
          - { name: default, arguments: "" }
          - { name: lint, arguments: --part lint }
          - { name: e2e, arguments: --part e2e }
          - { name: upgrade, arguments: --part upgrade }
    uses: ./.github/workflows/test-job.yml
    with:
      name: ${{ matrix.tests.name }}
      arguments: ${{ matrix.tests.arguments }}

  # The long test ArmIT emulates ARM. This job runs the default tests on a real ARM processor.
  arm:
    name: default on ARM
    uses: ./.github/workflows/test-job.yml
    with:
      name: arm
      runner: ubuntu-24.04-arm
