name: Run scripts/test

on:
  workflow_call:
    inputs:
      name:
        description: A name that is unique within the calling workflow.
        type: string
        required: true
      arguments:
        description: >-
          The arguments of scripts/test. A job with --build-only saves its build, and a job with --no-build uses it.
        type: string
      command:
        description: The command that receives the arguments, if it is not scripts/test itself.
        type: string
        default: scripts/test
      runner:
        type: string
        default: ubuntu-latest

permissions:
  contents: read

jobs:
  test:
    runs-on: ${{ inputs.runner }}
    timeout-minutes: 45
    # The tests use Debian's Chromium, etcd and Python packages. Some of them mount small disks and create network
    # namespaces, which needs a privileged container. The init process reaps the children of killed processes.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install Git
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git procps
      - uses: actions/checkout@v7
        with:
          # The parts upgrade and upgrade-first build a release, so they need the whole history.
          fetch-depth: ${{ contains(inputs.arguments, '--part upgrade') && '0' || '1' }}
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - name: Install Node.js for ESLint, which does not support Debian's version
        if: contains(inputs.arguments, '--part lint')
        uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Install micromamba, with which the linters and the programs of the long tests are installed
        if: contains(inputs.arguments, '--part lint') || contains(inputs.arguments, '--no-build')
        uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Download the build
        if: contains(inputs.arguments, '--no-build')
        uses: actions/download-artifact@v8
        with:
          name: build
      - name: Unpack the build
        if: contains(inputs.arguments, '--no-build')
        run: tar -xf build.tar && rm build.tar
      - name: Run the tests
        run: ${{ inputs.command }} ${{ inputs.arguments }}
      # An artifact loses file modes and times. The archive includes the sources, so that they stay older than the jars.
      - name: Pack the build
        if: contains(inputs.arguments, '--build-only')
        run: tar --format=posix -cf build.tar --anchored --exclude=target/package -- * .mvn
      - name: Upload the build
        if: contains(inputs.arguments, '--build-only')
        uses: actions/upload-artifact@v7
        with:
          name: build
          path: build.tar
          retention-days: 1
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-logs-${{ inputs.name }}
          path: target/test-logs
