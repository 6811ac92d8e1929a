name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(.ci/long --list | jq --raw-input --null-input --compact-output '[inputs]')" >> "$GITHUB_OUTPUT"

  long:
    needs: parts
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    env:
      PART: ${{ matrix.part }}
      # The server and its password exist only for the length of one job.
      AKKA_CONSENSUS_SQLSERVER: Server=tcp:127.0.0.1,1433;User ID=sa;Password=Nightly-0nly;TrustServerCertificate=true
    services:
      sqlserver:
        # A service without an image is not started.
        image: ${{ matrix.part == 'sqlserver' && 'mcr.microsoft.com/mssql/server:2022-latest' || '' }}
        env:
          ACCEPT_EULA: "Y"
          MSSQL_PID: Developer
          MSSQL_SA_PASSWORD: Nightly-0nly
        ports:
          - 1433:1433
        options: >-
          --health-cmd "/opt/mssql-tools18/bin/sqlcmd -C -b -S 127.0.0.1 -U sa -P Nightly-0nly -Q 'SELECT 1'"
          --health-start-period 20s --health-interval 5s --health-timeout 10s --health-retries 20
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrades build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - if: matrix.part == 'chart' || matrix.part == 'deployment' || matrix.part == 'workflow'
        run: |
          conda create --yes --prefix "$RUNNER_TEMP/tools" --override-channels --channel conda-forge \
            actionlint etcd kubernetes-client kubernetes-helm kubernetes-server
          echo "$RUNNER_TEMP/tools/bin" >> "$GITHUB_PATH"
      - if: matrix.part == 'mysql'
        run: |
          conda create --yes --prefix "$RUNNER_TEMP/mysql" --override-channels --channel conda-forge mysql-server
          echo "$RUNNER_TEMP/mysql/bin" >> "$GITHUB_PATH"
      - if: matrix.part == 'chart'
        run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends prometheus
      - if: matrix.part == 'wine'
        run: sudo apt-get update && sudo apt-get install --yes wine
      # The parts install packages and create network namespaces, so they run as root.
      - run: sudo git config --system --add safe.directory "$PWD"
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" "AKKA_CONSENSUS_SQLSERVER=$AKKA_CONSENSUS_SQLSERVER" .ci/long "$PART"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}
          path: artifacts/ci/
