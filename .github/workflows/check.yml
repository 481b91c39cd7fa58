# What every change must pass. Linux runs the gate, `make test`;
# Windows and macOS compile everything and run what needs no Linux desktop.
name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-24.04
    # The system that README.md promises, and root of it: tests make networks of their own.
    container:
      image: rust:1.100-bookworm
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - uses: Swatinem/rust-cache@v2
      # The container's root doesn't own the checkout, and scripts/lint asks git for its files.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run
        env:
          # The action above keeps the third-party crates.
          SEALPOST_BUILD_CACHE: "off"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: |
            target/test-logs
            target/phone

  others:
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    env:
      # No test of these systems may talk to the network it happens to be in.
      SEALPOST_DISCOVERY: "off"
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: rustup toolchain install 1.100 --profile minimal --component clippy && rustup default 1.100
      - uses: Swatinem/rust-cache@v2
      - run: npm ci --no-audit --no-fund
      - run: npm run build
      # SQLCipher is built with OpenSSL, whose build on Windows wants Perl (there already) and NASM.
      - if: runner.os == 'Windows'
        run: choco install nasm --no-progress && echo "C:\Program Files\NASM" >> "$env:GITHUB_PATH"
      - run: cargo clippy --workspace --all-targets --exclude sealpost-bench --exclude sealpost-tests -- -D warnings
      - run: cargo test --package sealpost-protocol --package sealpost-engine --package sealpost-client --package sealpost-relay --package sealpost-cli --package sealpost --no-fail-fast -- --include-ignored
