# The parts of `make check-all` that need no root.
name: Check all

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: [race, soaks, crash, relay, released, clients, memory, fuzz, mutants, servers, frameworks, long, evidence, docs, vulnerabilities, karpenter]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the parts relay and released build a released commit
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true # as for a release
          cache: false
      - name: Install the programs that the tests start
        if: matrix.part == 'race' || matrix.part == 'crash' || matrix.part == 'relay' || matrix.part == 'released' || matrix.part == 'clients' || matrix.part == 'memory' || matrix.part == 'servers' || matrix.part == 'frameworks' || matrix.part == 'long'
        run: sudo apt-get update -q && sudo apt-get install -y -q --no-install-recommends postgresql pgbouncer python3-pip python3-setuptools python3-wheel python3-aiohttp
      - name: Install PHP and Rails
        if: matrix.part == 'servers'
        run: sudo apt-get install -y -q --no-install-recommends php-cli ruby-railties puma
      - name: Install ffmpeg
        if: matrix.part == 'frameworks'
        run: sudo apt-get install -y -q --no-install-recommends ffmpeg
      # FIRST gives the simulations other seeds in each run.
      - run: make check-all ONLY=${{ matrix.part }} FIRST=${{ github.run_number }}000000
      - name: Keep the logs, the table of mutants and the fuzzer's findings
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}
          path: |
            build/check-all
            build/mutants.md
            **/testdata/fuzz
