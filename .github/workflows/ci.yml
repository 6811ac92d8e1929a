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
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          # The version is derived from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      # The gate installs packages and creates network namespaces, so it runs as root.
      - run: sudo git config --system --add safe.directory "$PWD"
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" .ci/run
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: gate
          path: artifacts/ci/

  # The README's two commands. docs/reference/cli.md says on which platforms they have run.
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet run -c Release --project src/Akka.Consensus.Cli -- demo
      - if: ${{ !cancelled() }}
        run: dotnet test -c Release
