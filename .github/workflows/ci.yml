# On every push: all checks on every Node that is supported, and the conformance of every protocol as annotations and reports.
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
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        node: ["20.19", "22", "24"]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache-dependency-path: "**/go.mod"
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      # The runner's image includes Rust.
      - run: pip install pytest
      - run: sudo .ci/redis
      - run: .ci/run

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

  conform:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: read
      security-events: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - run: >-
          npm run -s lockstep -- conform --require-coverage
          --reporter github
          --reporter "junit=$RUNNER_TEMP/conform.junit.xml"
          --reporter "sarif=$RUNNER_TEMP/conform.sarif"
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: conform
          path: ${{ runner.temp }}/conform.*
          if-no-files-found: error
      # A pull request from a fork may not write to code scanning; its annotations say the same.
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() && (github.event_name == 'push' || github.event.pull_request.head.repo.full_name == github.repository) }}
        with:
          sarif_file: ${{ runner.temp }}/conform.sarif
          category: lockstep-conform

  engines:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    env:
      SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      LOCKSTEP_ENGINES: ${{ github.workspace }}/.ci/engines
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - uses: actions/cache@v5
        with:
          path: ${{ env.LOCKSTEP_ENGINES }}
          key: engines-${{ runner.os }}-${{ hashFiles('conformance/engines/tools/tools.lock.json') }}
      - run: npm ci
      # What the cache holds is verified like what is downloaded.
      - run: npm run -s lockstep -- engines install all
      - run: npm run -s lockstep -- engines doctor
      - run: npm run -s lockstep -- crosscheck --shard "$SHARD"
      # The job "ci" has neither engine, so it skips these tests.
      - if: ${{ !cancelled() && matrix.shard == 1 }}
        run: |
          TLA2TOOLS_JAR=$(echo "$LOCKSTEP_ENGINES"/tlc-*/tla2tools.jar)
          APALACHE_HOME=$(echo "$LOCKSTEP_ENGINES"/apalache-*)
          export TLA2TOOLS_JAR APALACHE_HOME
          git grep -lE 'real(Tlc|Apalache)' -- '*.slow.test.ts' | xargs npm run test:slow --
