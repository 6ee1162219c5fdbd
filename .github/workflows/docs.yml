# The site of the documentation: built for every pull request, so that no link dies, and published from main.
# In the settings of the repository, Pages has to take its source from GitHub Actions.
name: docs

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: docs-${{ github.ref }}
  cancel-in-progress: true

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
          cache-dependency-path: "**/package-lock.json"
      - run: npm ci
      # The site contains the explorer in explorer/. Reports link to it once lockstep.explorer in package.json is that URL.
      - run: npm run -s build-explorer
      # A project's pages stand below its name.
      - run: SITE_BASE="${GITHUB_REPOSITORY#*/}" npm run -s docs
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist/site

  publish:
    if: ${{ github.event_name == 'push' }}
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.published.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v5
        id: published
