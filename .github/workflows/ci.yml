name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  test:
    name: All tests (Linux, Node ${{ matrix.node }})
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        node: ["20.19", "22", "24", "26"]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # The tests of stored labs build the previous release from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache-dependency-path: test/**/go.sum
      - run: .github/prepare-runner.sh
      # The system tests create network namespaces and run containerd, which needs root.
      - run: sudo env "PATH=$PATH" .ci/run

  cluster:
    name: Local cluster (${{ matrix.os }}, Node ${{ matrix.node }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: ["20.19", "22", "24", "26"]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - name: Install and build
        run: |
          npm ci --ignore-scripts
          node scripts/build.mjs
      - name: Test the SDK
        run: npx vitest run src/sdk
      - name: Create, break, repair and delete a cluster
        run: |
          node bin/quorate.js up
          node bin/quorate.js kill cp-1
          node bin/quorate.js start cp-1
          node bin/quorate.js status
          node bin/quorate.js down
          node bin/quorate.js up
          node bin/quorate.js delete

  action:
    name: GitHub Action (${{ matrix.runtime }})
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        runtime: [sim, cri]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./
        id: cluster
        with:
          runtime: ${{ matrix.runtime }}
          args: --control-planes 1
      - run: quorate e2e
        env:
          KUBECONFIG: ${{ steps.cluster.outputs.kubeconfig }}

  docker:
    name: Lab in the runner's Docker (${{ matrix.control-plane }})
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        control-plane: [pods, compact]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./
        with:
          driver: docker
          args: --control-plane ${{ matrix.control-plane }}
      - run: quorate e2e
      - if: failure()
        run: quorate doctor
      - name: Delete the lab, and check that nothing is left
        run: |
          quorate delete
          filter=--filter=label=dev.quorate.lab
          left=$(docker ps --all --quiet "$filter" && docker volume ls --quiet "$filter" && docker network ls --quiet "$filter")
          echo "$left"
          test -z "$left"
