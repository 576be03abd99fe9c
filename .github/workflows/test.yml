name: Test

on:
  push:
    branches: ["**"] # For a tag, the release workflow calls this one.
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      part:
        description: The part of the long tests to run, instead of the default tests.
        type: string

permissions:
  contents: read

jobs:
  test:
    name: JDK ${{ matrix.jdk }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # The default tests run on the oldest supported JDK and on the newest one with long-term support.
        jdk: ${{ fromJSON(inputs.part && '[17]' || '[17, 25]') }}
    # The tests use Debian's Chromium, etcd and Python packages. Some of them mount small disks and create network
    # namespaces, which needs a privileged container. The init process reaps the children of killed processes.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install Git
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git procps
      - uses: actions/checkout@v4
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.jdk }}
          cache: maven
      - name: Install micromamba, with which the long tests install their programs
        if: inputs.part
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the tests
        env:
          PART: ${{ inputs.part }}
        run: scripts/test ${PART:+--part "$PART"}
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ inputs.part || matrix.jdk }}
          path: target/test-logs
