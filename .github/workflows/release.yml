name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    name: Build the files
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container: debian:12
    defaults:
      run:
        shell: bash
    env:
      BASE_IMAGE: ${{ vars.BASE_IMAGE }}
    steps:
      - name: Install Git
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - name: Build
        run: scripts/package --version "${GITHUB_REF_NAME#v}" ${BASE_IMAGE:+--base-image "$BASE_IMAGE"}
      - name: Put the files into one directory, because a release has no subdirectories
        working-directory: target/dist
        run: |
          # An image without a base image is only for tests.
          [[ $BASE_IMAGE ]] || rm rollcall-image-*.tar
          tar --sort=name --mtime=@0 --owner=0 --group=0 -czf "rollcall-maven-${GITHUB_REF_NAME#v}.tar.gz" maven
          mv python/* .
          rm -r maven python
          sha256sum rollcall* >SHA256SUMS
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/dist
          if-no-files-found: error

  # Only this job can write to the repository or sign, and it runs none of the build's code.
  attach:
    name: Attach the files to a draft release
    needs: [test, build]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Verify the files
        run: sha256sum --check SHA256SUMS
      - name: Attest which commit and workflow built the files
        uses: actions/attest-build-provenance@v4
        with:
          subject-checksums: SHA256SUMS
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Rollcall ${GITHUB_REF_NAME#v}" \
            --notes "CHANGELOG.md lists the changes." rollcall* SHA256SUMS
