name: Nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    name: List the parts of the long tests
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        shell: bash
        run: |
          names=$(scripts/test --list-parts)
          echo "parts=$(jq --compact-output --null-input --raw-input '[inputs]' <<<"$names")" >>"$GITHUB_OUTPUT"

  build:
    uses: ./.github/workflows/test-job.yml
    with:
      name: build
      arguments: --all --build-only

  test:
    name: ${{ matrix.part }}
    needs: [list, build]
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    uses: ./.github/workflows/test-job.yml
    with:
      name: ${{ matrix.part }}
      arguments: --all --no-build --part ${{ matrix.part }}
