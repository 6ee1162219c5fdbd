# Checks the proofs of spec/ with tlapm, and checks that they fail without their key guards (docs/proofs.md).
name: proofs

on:
  push:
    branches: [main]
    paths: ["spec/**.tla", "scripts/proofs.ts", "scripts/proofs/**", ".github/workflows/proofs.yml"]
  pull_request:
    paths: ["spec/**.tla", "scripts/proofs.ts", "scripts/proofs/**", ".github/workflows/proofs.yml"]
  schedule:
    - cron: "43 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: proofs-${{ github.ref }}
  cancel-in-progress: true

jobs:
  proofs:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          package-manager-cache: false
      - run: npm ci
      # tlapm's authors replace this file with each of their commits, so it has no fixed checksum.
      # For that reason the job saves no cache, and also runs weekly.
      - name: Install tlapm
        working-directory: ${{ runner.temp }}
        run: |
          curl --fail --location --retry 3 --output tlapm.tar.gz https://github.com/tlaplus/tlapm/releases/download/1.6.0-pre/tlapm-1.6.0-pre-x86_64-linux-gnu.tar.gz
          tar -xzf tlapm.tar.gz
          echo "$PWD/tlapm/bin" >> "$GITHUB_PATH"
      - run: npm run -s proofs
