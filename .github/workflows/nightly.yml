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
  list:
    runs-on: ubuntu-latest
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
    runs-on: ubuntu-latest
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
          go-version: stable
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
