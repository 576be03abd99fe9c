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
      - uses: actions/checkout@v7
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

  # A test that races with background work fails only in some runs, and more often on a slow machine.
  load:
    name: default, ${{ matrix.load }}, run ${{ matrix.run }}
    strategy:
      fail-fast: false
      matrix:
        load: [busy, one-core]
        run: [1, 2, 3]
    uses: ./.github/workflows/test-job.yml
    with:
      name: ${{ matrix.load }}-${{ matrix.run }}
      command: scripts/test-under-load ${{ matrix.load }}

  # The software bill of materials (SBOM) lists exactly the libraries that a release contains.
  vulnerabilities:
    name: Scan for known vulnerabilities
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: mamba-org/setup-micromamba@v3
        with:
          environment-name: scanner
          create-args: --channel conda-forge --override-channels osv-scanner=2.2.2
          init-shell: none
      - uses: actions/download-artifact@v8
        with:
          name: build
      - name: Look up the release's libraries in the OSV database
        run: |
          tar -xf build.tar --wildcards 'target/dist/*.cdx.json'
          micromamba run --name scanner osv-scanner scan source --lockfile target/dist/*.cdx.json
