# The stages of .ci/run that need no root. The end-to-end tests need root, so they are not here.
name: Check

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

env:
  WORKPULL_REQUIRE_PROGRAMS: "1" # a test whose program is missing fails, and is not skipped

jobs:
  check:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: lint, targets: vet lint verify}
          - {name: test, targets: test-setup test-all verify-conformance}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # make verify compares the API with a released commit
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache: false
      - uses: actions/cache@v5
        with:
          path: |
            ~/go/pkg/mod
            ~/.cache/go-build
            ~/.cache/workpull
          key: ${{ matrix.name }}-${{ hashFiles('**/go.sum', 'Makefile', 'make/*.mk') }}
          restore-keys: ${{ matrix.name }}-
      - name: Install the programs that the tests start
        if: matrix.name == 'test'
        run: sudo apt-get update -q && sudo apt-get install -y -q --no-install-recommends postgresql pgbouncer python3-pip python3-setuptools python3-wheel python3-aiohttp
      - name: Install the linters for Python
        if: matrix.name == 'lint'
        run: sudo apt-get update -q && sudo apt-get install -y -q --no-install-recommends flake8 mypy python3-aiohttp
      - run: make ${{ matrix.targets }}
