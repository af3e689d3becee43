name: Long suites

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency: ${{ github.workflow }}

defaults:
  run:
    shell: bash

jobs:
  table:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      matrix: ${{ steps.table.outputs.matrix }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: table
        run: |
          matrix=$(node scripts/suite.mjs matrix)
          echo "matrix=$matrix" >> "$GITHUB_OUTPUT"

  suite:
    name: ${{ matrix.name }}
    needs: table
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.timeout }}
    strategy:
      fail-fast: false
      matrix: ${{ fromJSON(needs.table.outputs.matrix) }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache-dependency-path: test/**/go.sum
      - if: matrix.name == 'stock' || matrix.name == 'wine'
        uses: mamba-org/setup-micromamba@v2
      - run: .github/prepare-runner.sh
      - if: matrix.name == 'cri-dockerd'
        name: Install cri-dockerd
        run: |
          test/lab/cri-dockerd/build.sh "$RUNNER_TEMP/bin"
          echo "$RUNNER_TEMP/bin" >> "$GITHUB_PATH"
      - if: matrix.name == 'vm'
        name: Free disk space for the guests
        run: sudo rm -rf /usr/local/lib/android /usr/local/.ghcup /usr/share/dotnet /usr/share/swift
      - run: sudo env "PATH=$PATH" make suite "NAME=$SUITE"
        env:
          SUITE: ${{ matrix.name }}
