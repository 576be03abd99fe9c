name: Test

on:
  push:
    branches: ["**"] # For a tag, the release workflow calls this one.
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ github.event_name == 'schedule' && 'All tests' || 'Tests' }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 300 || 45 }}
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
      - name: Install micromamba, with which the long tests install their programs
        if: github.event_name == 'schedule'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the tests
        run: scripts/test ${{ github.event_name == 'schedule' && '--all' || '' }}
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: target/test-logs
