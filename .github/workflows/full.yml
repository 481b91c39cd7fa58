# The full tier, `make test-full`, as jobs that run side by side.
name: full

on:
  schedule:
    - cron: "43 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        job: [slow, cluster, wormhole, checkers, windows, compat, packages]
    runs-on: ubuntu-24.04
    # The tests make networks of their own, and install the packages on a clean system.
    container:
      image: rust:1.100-bookworm
      options: --privileged
    timeout-minutes: 240
    env:
      SEALPOST_REQUIRE_ALL_TESTS: "1"
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The earlier releases are built from their commits.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.job }}
      # The container's root doesn't own the checkout.
      - run: git config --global --add safe.directory '*'
      - run: make test-full JOB=${{ matrix.job }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ matrix.job }}
          path: target/test-logs
