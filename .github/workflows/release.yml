# A tag such as v0.4.0 becomes a release with the package as a tarball, which npm installs from its URL. Where the variable NPM_PUBLISH of the
# repository is true, the same tarball is published on npm, with its provenance (docs/development.md#releases).
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: release-${{ github.ref }}
  cancel-in-progress: false

jobs:
  # A push runs only pre-merge CI, so nothing is released until the full run has passed on the tagged commit.
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 200
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # This release stays in PATH behind the next one, where .ci/node finds it.
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
      - uses: actions/setup-node@v5
        with:
          node-version: "24"
          cache: npm
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache-dependency-path: "**/go.mod"
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      # The versions are fixed, because a new lint would fail an unchanged commit.
      - run: rustup toolchain install 1.95.0 --profile minimal --component clippy,rustfmt && rustup default 1.95.0
      - run: pip install pytest
      - run: sudo .ci/redis
      - run: sudo .ci/postgres
      - run: .ci/run --full

  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # This release stays in PATH behind the next one, where .ci/node finds it.
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
      - uses: actions/setup-node@v5
        with:
          node-version: "24"
      - run: test "$(node --print 'require("./package.json").version')" = "${GITHUB_REF_NAME#v}"
      - run: npm ci
      - run: npm run -s package-check -- --all-sources
      # The one place that says where this repository is. npm finds the address for defects and the home page from it.
      - run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: npm pack
      - uses: actions/upload-artifact@v6
        with:
          name: package
          path: "*.tgz"
          if-no-files-found: error

  release:
    needs: [full, pack]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: package
      - run: gh release create "$GITHUB_REF_NAME" ./*.tgz --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}

  publish:
    if: ${{ vars.NPM_PUBLISH == 'true' }}
    needs: [full, pack]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: "24"
      - uses: actions/download-artifact@v7
        with:
          name: package
      # No secret: npm knows this workflow as a trusted publisher.
      - run: npm publish ./*.tgz --provenance --access public
