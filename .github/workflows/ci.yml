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
