# On every push: pre-merge CI on one version of Node, and the fast tier on the other supported versions.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
      actions: read
      security-events: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # Some tests need the history.
          fetch-depth: 0
      # This release stays in PATH behind the next one, where .ci/node finds it.
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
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
      - run: .ci/run
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: conform
          path: .ci/out/conform.*
          include-hidden-files: true
          if-no-files-found: error
      # A pull request from a fork may not write to code scanning; its annotations say the same.
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() && (github.event_name == 'push' || github.event.pull_request.head.repo.full_name == github.repository) }}
        continue-on-error: true # a private repository may not have code scanning
        with:
          sarif_file: .ci/out/conform.sarif
          category: lockstep-conform

  fast:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        node: ["20.19", "24", "26"]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm run test
      - run: npx vitest run --project "slow-pre-merge*"

  # The job "ci" covers Linux. This job runs the fast tier, and the slow tests that depend most on the system's files and sockets.
  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - run: npm run test:slow -- test/src/node/server test/src/node/library test/compat/stored test/scripts/user-bundles
      - if: ${{ !cancelled() }}
        run: npm run test
      - if: ${{ !cancelled() }}
        run: npx vitest run --project "slow-pre-merge*"
