# Runs the stages of .ci/run side by side, and audits the dependencies. See docs/testing.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  # New advisories also appear while nothing changes here.
  schedule:
    - cron: "17 4 * * 1"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  stages:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(.ci/run --list | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.stage }}
    needs: stages
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.names) }}
    # The tests install Debian's packages, and make network namespaces and small disks.
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
          persist-credentials: false
      # Otherwise git distrusts the clone, which belongs to the runner's user.
      - run: chown -R root:root .
      - run: .ci/run "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Development dependencies count too, because the packages bundle some of them.
      - run: npm audit --package-lock-only --audit-level=moderate
