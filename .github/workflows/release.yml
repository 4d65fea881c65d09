# Builds and tries the release files for each platform, and keeps them as artifacts. It publishes nothing.
# This workflow has not been run.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
      - run: rustup toolchain install
      - run: .ci/run full

  build:
    needs: check
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          # Debian 12 sets the oldest supported glibc.
          - { platform: linux-x64, runner: ubuntu-24.04, container: "rust:1-bookworm", extra: crates deb }
          - { platform: linux-arm64, runner: ubuntu-24.04-arm, container: "rust:1-bookworm", extra: deb }
          - { platform: darwin-x64, runner: macos-15-intel }
          - { platform: darwin-arm64, runner: macos-15 }
    container: ${{ matrix.container }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - run: git config --global --add safe.directory "$PWD"
      - run: rustup toolchain install
      - run: scripts/release binary ${{ matrix.extra }} libraries wheel npm try-quick-starts
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.platform }}
          path: target/dist
      - name: Build the launcher for the registry
        if: matrix.platform == 'linux-x64'
        run: scripts/release npm
        env:
          MALOTE_NPM_PLATFORMS: linux-x64 linux-arm64 darwin-x64 darwin-arm64
      - uses: actions/upload-artifact@v4
        if: matrix.platform == 'linux-x64'
        with:
          name: npm-launcher
          path: target/dist/malote-cli-[0-9]*.tgz

  site:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
      - run: make site
      - uses: actions/upload-artifact@v4
        with:
          name: site
          path: target/site
          include-hidden-files: true
