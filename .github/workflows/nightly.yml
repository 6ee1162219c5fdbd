# Runs the checks that are too slow for every push. test/workflows.test.ts compares the lists of models with the manifests and the bindings.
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
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { spec: client/MCClientSessions, config: client/models/MCClientSessions_both_large }
          - { spec: client/MCClientSessions, config: client/models/MCClientSessions_clients }
          - { spec: client/MCClientSessions, config: client/models/MCClientSessions_deep }
          - { spec: paxos/MCPaxos, config: paxos/models/MCPaxos_large }
          - { spec: paxos/MCPaxos, config: paxos/models/MCPaxos_refinement }
          - { spec: raft/MCRaft, config: raft/models/MCRaft_replication_large }
          - { spec: raft/MCRaft, config: raft/models/MCRaft_reads_large }
          - { spec: raft/MCRaft, config: raft/models/MCRaft_snapshots_large }
          - { spec: raft/MCRaft, config: raft/models/MCRaft_membership_large }
          - { spec: raft/MCRaft, config: raft/models/MCRaft_deep }
          - { spec: raft/MCRaftCore, config: raft/models/MCRaftCore_inductive_large }
          - { spec: pull-raft/MCPullRaft, config: pull-raft/models/MCPullRaft_reads_large }
          - { spec: pull-raft/MCPullRaft, config: pull-raft/models/MCPullRaft_deep }
          - { spec: storage/MCRaftOnDisk, config: storage/models/MCRaftOnDisk_terms }
    env:
      SPEC: spec/${{ matrix.spec }}.tla
      CONFIG: spec/${{ matrix.config }}.cfg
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
          npm run -s lockstep -- check "$SPEC" --config "$CONFIG" --workers auto
          --reporter github
          --reporter "junit=$RUNNER_TEMP/check.junit.xml"
      # The name of an artifact has no slash.
      - run: echo "NAME=$(basename "$CONFIG" .cfg)" >> "$GITHUB_ENV"
        if: ${{ !cancelled() }}
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: check-${{ env.NAME }}
          path: ${{ runner.temp }}/*.junit.xml
          if-no-files-found: error

  # Random walks combine all features, which no exhaustive model can. The seed differs each night.
  conform:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { protocol: raft, options: --mode simulate --walks 5000 }
          - { protocol: pull-raft, options: --mode simulate --walks 5000 }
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
          npm run -s lockstep -- conform ${{ matrix.protocol }} ${{ matrix.options }}
          --reporter github
          --reporter "junit=$RUNNER_TEMP/conform.junit.xml"
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: conform-${{ matrix.protocol }}
          path: ${{ runner.temp }}/conform.junit.xml
          if-no-files-found: error

  # Every large model of the bindings.
  conform-large:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - run: npm run -s build
      - run: |
          failed=0
          for model in $MODELS; do node dist/conformance/cli/main.js conform --model "$model" --reporter github || failed=1; done
          exit "$failed"
        env:
          MODELS: >-
            paxos/default paxos/large
            raft/replication_large raft/reads_large raft/snapshots_large raft/membership_large raft/deep
            pull-raft/reads_large pull-raft/deep
            client/clients client/both_large client/deep storage/raft-on-disk/terms
            multi-paxos/catchup multi-paxos/reads multi-paxos/ballots multi-paxos/slots multi-paxos/step/slots
            raft/election raft/replication raft/figure8 raft/lease/joint raft/lease/removal raft/lease/restart raft/lease/transfer raft/prevote raft/transfer raft/reads raft/snapshots raft/promotion raft/membership_terms
            pull-raft/election pull-raft/catchup pull-raft/handover pull-raft/reads pull-raft/rounds pull-raft/report pull-raft/deposed pull-raft/rollback pull-raft/arbiters/many
            client/filters client/refuses client/expiry client/reads
            storage/log-file/large storage/page-store/large storage/raft-on-disk/rivals

  # Each generated mutant of the code and of the specifications must be killed, or be listed in known.ts.
  mutants:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - run: npm run -s lockstep -- mutate --generated --reporter github
      - run: npm run -s lockstep -- mutate --specification --reporter github
        if: ${{ !cancelled() }}

  # Checks every model with every engine, and repeats the recorded runs of Apalache.
  engines:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        include:
          - { protocol: bridge }
          - { protocol: client }
          - { protocol: consensus }
          - { protocol: multi-paxos }
          - { protocol: paxos }
          - { protocol: pull-raft }
          - { protocol: raft }
          - { protocol: storage }
    env:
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
      - run: npm run -s lockstep -- crosscheck ${{ matrix.protocol }} --engines embedded,tlc,apalache --size all
