# Runs the checks that are too slow for every push. `npm run nightly -- --list` decides which jobs there are.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly
  cancel-in-progress: false

jobs:
  # A push runs only pre-merge CI, and only on Node 22.
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 200
    strategy:
      fail-fast: false
      matrix:
        node: ["20.19", "22", "24"]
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
          node-version: ${{ matrix.node }}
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

  # Only this job runs Apalache on the models that were not written for it.
  engines:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]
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
      # .ci/run has no Apalache, so it skips some of these tests.
      - if: ${{ !cancelled() && matrix.shard == 1 }}
        run: |
          TLA2TOOLS_JAR=$(echo "$LOCKSTEP_ENGINES"/tlc-*/tla2tools.jar)
          APALACHE_HOME=$(echo "$LOCKSTEP_ENGINES"/apalache-*)
          export TLA2TOOLS_JAR APALACHE_HOME
          git grep -lE 'real(Tlc|Apalache)' -- '*.slow.test.ts' | xargs npm run test:slow --

  # A push installs only the tarball.
  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        # Each comes with another version of npm.
        node: ["20.19", "22", "24"]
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
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm run -s package-check -- --all-sources

  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      # Naming the shell turns on pipefail.
      - id: list
        shell: bash
        run: npm run -s nightly -- --list --json | jq -r '"jobs=\(.jobs | tojson)"' >> "$GITHUB_OUTPUT"

  run:
    needs: list
    name: ${{ matrix.part }} ${{ matrix.protocol }} ${{ matrix.shard }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.jobs) }}
    env:
      PART: ${{ matrix.part }}
      PROTOCOL: ${{ matrix.protocol }}
      SHARD: ${{ matrix.shard }}
      NEEDS_ENGINES: ${{ matrix.part == 'tlc' || matrix.part == 'apalache' }}
      LOCKSTEP_ENGINES: ${{ github.workspace }}/.ci/engines
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache-dependency-path: conformance/bindings/etcd/go.sum
      - uses: actions/setup-java@v5
        if: env.NEEDS_ENGINES == 'true'
        with:
          distribution: temurin
          java-version: "17"
      - uses: actions/cache@v5
        if: env.NEEDS_ENGINES == 'true'
        with:
          path: ${{ env.LOCKSTEP_ENGINES }}
          key: engines-${{ runner.os }}-${{ hashFiles('conformance/engines/tools/tools.lock.json') }}
      # Cached files are verified like downloaded ones.
      - run: npm run -s lockstep -- engines install all
        if: env.NEEDS_ENGINES == 'true'
      # This limit is below the job's, so that failures are still uploaded.
      - run: npm run -s nightly -- --part "$PART" --protocol "$PROTOCOL" --shard "$SHARD"
        timeout-minutes: 345
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: failures-${{ matrix.part }}-${{ matrix.protocol }}-${{ strategy.job-index }}
          path: nightly-failures
          if-no-files-found: ignore
