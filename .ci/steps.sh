# What .ci/run and .ci/long have in common: they install what is missing, count their steps and tests, and end with a summary.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
command -v dotnet > /dev/null || { echo "the .NET 11 SDK is missing: https://dotnet.microsoft.com/download"; exit 1; }

# The tiers gate and long start a PostgreSQL server for themselves, set the wall clock of processes, and open the console in a browser.
# The chaos test cuts networks and stalls disks.
packages+=()
command -v kill > /dev/null && command -v runuser > /dev/null || packages+=(procps util-linux)
command -v initdb > /dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || packages+=(postgresql)
PATH=$PATH:/usr/sbin command -v ip > /dev/null || packages+=(iproute2)
PATH=$PATH:/usr/sbin command -v nft > /dev/null || packages+=(nftables)
command -v strace > /dev/null || packages+=(strace)
command -v curl > /dev/null || packages+=(curl)
command -v unzip > /dev/null || packages+=(unzip)
command -v shellcheck > /dev/null || packages+=(shellcheck)
command -v chromium > /dev/null || packages+=(chromium)
compgen -G '/usr/lib*/*/faketime/libfaketimeMT.so.1' > /dev/null || compgen -G '/usr/lib*/faketime/libfaketimeMT.so.1' > /dev/null \
  || packages+=(faketime)
if [ "${#packages[@]}" -gt 0 ] && [ "$(id -u)" -ne 0 ]; then
  echo "the tests need more: sudo apt-get install ${packages[*]}"
  exit 1
fi

install_packages() {
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}"
}

folder=$(mktemp -d)
cluster=
stop_cluster() { [ -z "$cluster" ] || { kill "$cluster" && wait "$cluster"; } || true; cluster=; }
trap 'stop_cluster; wait; rm -rf "$folder"' EXIT

# The output of each step, the test results and the times stay here until the next run of the same script.
results=$PWD/artifacts/ci/$(basename "$0")
rm -rf "$results"
mkdir -p "$results"
export AKKA_CONSENSUS_TEST_TIMES=$results
background=()

minutes() { printf '%2d:%02d' $(($1 / 60)) $(($1 % 60)); }

# Prints the idle ticks and all ticks of the processors since the machine started.
ticks() { awk '{ printf "%.0f %.0f\n", $5 + $6, $2 + $3 + $4 + $5 + $6 + $7 + $8 + $9; exit }' /proc/stat; }

# Usage: step NAME COMMAND... The command counts as one test.
step() {
  local name=$1 begun=$SECONDS verdict=passed before idle
  shift
  before=$(ticks)
  echo "== $(minutes $SECONDS) $name"
  "$@" 2>&1 | tee -a "$results/${name//[^a-zA-Z0-9]/-}.log" || verdict=FAILED
  idle=$(echo "$before $(ticks)" | awk '{ printf "%3d", ($4 > $2 ? 100 * ($3 - $1) / ($4 - $2) : 0) }')
  echo "$verdict $(minutes $((SECONDS - begun))) $idle % idle  $name" >> "$results/steps"
}

# A step that runs beside the following ones, until join_steps.
start_step() {
  # A job in the background would ignore Ctrl+C.
  (trap - INT; step "$@") &
  background+=($!)
}

join_steps() {
  local job
  for job in "${background[@]}"; do wait "$job"; done
  background=()
}

# Usage: prepare NAME COMMAND... A step without which nothing else can run. The missing packages are installed meanwhile.
prepare() {
  [ "${#packages[@]}" -eq 0 ] || start_step "the installation" install_packages
  step "$@"
  join_steps
  ! grep -q '^FAILED' "$results/steps" || finish
}

build() { prepare "the build" dotnet build -c Release "$@"; }

# Usage: tests ASSEMBLIES COMMAND... Fails if a test fails, if an assembly ends early, or if fewer assemblies have run any test.
# Each assembly ends with a line such as: Passed!  - Failed: 0, Passed: 56, Skipped: 0, Total: 56, Duration: 1 s - Name.dll (net11.0)
tests() {
  local assemblies=$1 output
  shift
  output=$(mktemp -p "$folder")
  "$@" --logger trx --results-directory "$results" 2>&1 | tee "$output" && [ "$(grep -c '^Passed! ' "$output")" -ge "$assemblies" ]
}

# Usage: specs Core.Tests|Tests|MultiNode.Tests FILTER
specs() { tests 1 dotnet test "tests/Akka.Consensus.$1/bin/Release/net11.0/Akka.Consensus.$1.dll" --filter "$2"; }

simulation() { tests/Akka.Consensus.Simulation/bin/Release/net11.0/akka-consensus-simulation "$@"; }

chaos() { tests/Akka.Consensus.Chaos/bin/Release/net11.0/akka-consensus-chaos "$@"; }

# The benchmarks are not in the solution. What they refer to is already built, and tests may be running from it.
benchmarks=tests/Akka.Consensus.Benchmarks
build_benchmarks() { dotnet build -c Release --no-dependencies -p:RunAnalyzers=true "$benchmarks"; }

benchmark() { "$benchmarks/bin/Release/net11.0/Akka.Consensus.Benchmarks" "$@"; }

logged() { grep -ahE "$@" "$results"/*.log || true; }

sum() { logged '^(Passed|Failed)! ' | sed -E "s/.* $1: +([0-9]+).*/\1/" | awk '{ total += $1 } END { print total + 0 }'; }

finish() {
  join_steps
  find "$results" -name '*.times' -exec cat {} \; -delete | sort -rn > "$results/classes"
  echo "== the 25 slowest classes; ${results#"$PWD"/}/classes has all"
  head -n 25 "$results/classes"
  grep -ho 'KnownSeeds.txt is out of date[^<]*' "$results"/*.trx 2> /dev/null || true
  echo "== the steps, $(minutes $SECONDS) in all"
  cat "$results/steps"

  # Said once more at the end, where it is looked for.
  logged -A 8 '^ +Failed .* \[.*\]$' | cut -c 1-300 | head -n 60 || true
  logged '^ +Failed .* \[.*\]$|^VIOLATION |^FAILED: '
  local passed=$(($(grep -c '^passed' "$results/steps" || true) + $(sum Passed)))
  local failed=$(($(grep -c '^FAILED' "$results/steps" || true) + $(sum Failed) + $(sum Skipped)))
  echo "$passed passed, $failed failed"
  exit $((failed > 0))
}
