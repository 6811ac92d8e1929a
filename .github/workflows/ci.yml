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

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          # The version is derived from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      # The gate installs packages and creates network namespaces, so it runs as root.
      - run: sudo git config --system --add safe.directory "$PWD"
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" .ci/run build
      # The archive has the sources too. With the later times of a new checkout, everything would be compiled again.
      - run: sudo tar --create --format posix --use-compress-program 'zstd --long -T0' --file "$RUNNER_TEMP/build.tar.zst" .
      - uses: actions/upload-artifact@v7
        with:
          name: build
          path: ${{ runner.temp }}/build.tar.zst
          compression-level: 0
          retention-days: 1

  tests:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        part: [cores, default, actors, packages, processes, chaos]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: build
          path: ${{ runner.temp }}
      - run: sudo tar --extract --zstd --file "$RUNNER_TEMP/build.tar.zst"
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - run: sudo git config --system --add safe.directory "$PWD"
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" .ci/run ${{ matrix.part }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: gate-${{ matrix.part }}
          path: artifacts/ci/

  # One check for a branch's protection. A skipped job would count as passed, so this one always runs.
  gate:
    needs: tests
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    env:
      RESULT: ${{ needs.tests.result }}
    steps:
      - run: test "$RESULT" = success

  # The README's two commands. docs/reference/hosting.md says which platforms are supported.
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - run: dotnet run -c Release --project src/Akka.Consensus.Cli -- demo
      - if: ${{ !cancelled() }}
        run: dotnet test -c Release
