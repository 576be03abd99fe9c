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

  test:
    name: ${{ matrix.part }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    uses: ./.github/workflows/test.yml
    with:
      part: ${{ matrix.part }}
