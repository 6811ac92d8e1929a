# What .ci/run and .ci/long have in common: they install what is missing, count their steps and tests, and end with a summary.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
command -v dotnet > /dev/null || { echo "the .NET 10 SDK is missing: https://dotnet.microsoft.com/download"; exit 1; }

# The tiers gate and long start a PostgreSQL server for themselves, set the wall clock of processes, and open the console in a browser.
# The chaos test cuts networks and stalls disks.
packages+=()
command -v kill > /dev/null && command -v runuser > /dev/null || packages+=(procps util-linux)
command -v initdb > /dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || packages+=(postgresql)
PATH=$PATH:/usr/sbin command -v ip > /dev/null || packages+=(iproute2)
PATH=$PATH:/usr/sbin command -v nft > /dev/null || packages+=(nftables)
command -v strace > /dev/null || packages+=(strace)
command -v shellcheck > /dev/null || packages+=(shellcheck)
command -v chromium > /dev/null || packages+=(chromium)
compgen -G '/usr/lib*/*/faketime/libfaketimeMT.so.1' > /dev/null || compgen -G '/usr/lib*/faketime/libfaketimeMT.so.1' > /dev/null \
  || packages+=(faketime)
if [ "${#packages[@]}" -gt 0 ]; then
  if [ "$(id -u)" -ne 0 ]; then
    echo "the tests need more: sudo apt-get install ${packages[*]}"
    exit 1
  fi
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}"
fi

folder=$(mktemp -d)
results=$folder/results
cluster=
stop_cluster() { [ -z "$cluster" ] || { kill "$cluster" && wait "$cluster"; } || true; cluster=; }
trap 'stop_cluster; rm -rf "$folder"' EXIT
touch "$results" "$folder/times"
passed=0 failed=0
environment=()

minutes() { printf '%2d:%02d' $(($1 / 60)) $(($1 % 60)); }

# Runs a command, which counts as one test.
step() {
  local name=$1 begun=$SECONDS
  shift
  echo "== $(minutes $SECONDS) $name"
  if "$@"; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    echo "FAILED: $name" | tee -a "$results"
  fi
  echo "$(minutes $((SECONDS - begun)))  $name" >> "$folder/times"
}

# Nothing else can run without it.
build() {
  step "the build, with its analyzers" dotnet build -c Release
  [ "$failed" -eq 0 ] || finish
}

# Usage: tests ASSEMBLIES [OPTION...]. Fails if a test fails, if an assembly ends early, or if fewer assemblies have run any test.
# Each assembly ends with a line such as: Passed!  - Failed: 0, Passed: 56, Skipped: 0, Total: 56, Duration: 1 s - Name.dll (net10.0)
tests() {
  local assemblies=$1
  shift
  env "${environment[@]}" dotnet test -c Release --logger trx --results-directory "$folder/trx" "$@" 2>&1 | tee -a "$results" "$folder/last" \
    && [ "$(grep -c '^Passed! ' "$folder/last")" -ge "$assemblies" ]
  local status=$?
  rm "$folder/last"
  return $status
}

simulation() { dotnet run --no-build -c Release --project tests/Akka.Consensus.Simulation -- "$@" | tee -a "$results"; }

chaos() { tests/Akka.Consensus.Chaos/bin/Release/net10.0/akka-consensus-chaos "$@" | tee -a "$results"; }

sum() { { grep -E '^(Passed|Failed)! ' "$results" | grep -oE "$1: +[0-9]+" || true; } | awk '{ total += $2 } END { print total + 0 }'; }

finish() {
  echo "== the 20 slowest tests"
  { cat "$folder"/trx/*.trx 2> /dev/null || true; } \
    | sed -n 's/.*<UnitTestResult .*testName="\([^"]*\)".* duration="[0-9]*:\([0-9:]*\)[.0-9]*".*/\2  \1/p' \
    | sort -r | sed -n "s/&quot;/\"/g; s/&apos;/'/g; 1,20p" | cut -c 1-180
  echo "== the steps, $(minutes $SECONDS) in all"
  cat "$folder/times"

  # Said once more at the end, where it is looked for.
  grep -E -A 8 '^ +Failed .* \[.*\]$' "$results" | cut -c 1-300 | head -n 60 || true
  grep -E '^ +Failed .* \[.*\]$|^VIOLATION |^FAILED: ' "$results" || true
  passed=$((passed + $(sum Passed))) failed=$((failed + $(sum Failed) + $(sum Skipped)))
  echo "$passed passed, $failed failed"
  exit $((failed > 0))
}
