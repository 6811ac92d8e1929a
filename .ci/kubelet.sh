# shellcheck shell=bash
# Stands in for the scheduler and the kubelet. It runs each pod as a process with the pod's readiness probe, in a network namespace of its
# own. The caller defines prepare_volumes, start_container, and publish, which stands in for Services. These files in $work cause faults:
#   POD.down    the pod's process is not restarted
#   dns-cache   the names of new pods do not resolve
: "${work:?}"

# Writes the data of a Secret or a ConfigMap as the kubelet does: it swaps a link above the files.
project() {
  local kind=$1 name=$2 to=$3 version key object
  mkdir -p "$to"
  version=$(mktemp -d "$to/..XXXXXX")
  object=$(api "${kind}s/$name")
  for key in $(jq -r '.data | keys[]' <<< "$object"); do
    jq -j --arg key "$key" 'if .kind == "Secret" then .data[$key] | @base64d else .data[$key] end' <<< "$object" > "$version/$key"
    ln -sfn "..data/$key" "$to/$key"
  done
  ln -sfn "$(basename "$version")" "$to/..next" && mv -T "$to/..next" "$to/..data"
}

# Usage: probe POD KIND
probe() {
  curl --silent --fail-with-body --noproxy '*' --max-time 3 "$(< "$work/$1/$2")"
}

is_running() { [ -e "$work/$1/pid" ] && kill -0 "$(< "$work/$1/pid")" 2> /dev/null; }

# Usage: create_sandbox POD NUMBER-OF-ITS-ADDRESS
create_sandbox() {
  local at=$work/$1 ip=10.244.0.$2 kind
  api "pods/$1" | jq .spec > "$at/spec.json"
  prepare_volumes "$1"
  for kind in startupProbe livenessProbe readinessProbe; do
    jq -r --arg kind $kind --arg ip "$ip" '.containers[0] | (.[$kind].httpGet // empty) as $get
      | ((.ports[]? | select(.name == $get.port).containerPort) // $get.port) as $port
      | "http://\($ip):\($port)\($get.path)"' "$at/spec.json" > "$at/$kind"
  done
  touch "$work/net-$2"
  unshare "--net=$work/net-$2" bash -ec "ip link add eth0 type veth peer name pod$2 netns 1
    ip address add $ip/16 dev eth0; ip link set eth0 up; ip link set lo up"
  ip link set "pod$2" master pods up
  echo "$ip" > "$at/ip"
}

# Usage: run_pod POD NUMBER-OF-ITS-ADDRESS
run_pod() {
  local pod=$1 at=$work/$1 reported='' ready deadline
  api "pods/$pod/binding" --json "{\"metadata\": {\"name\": \"$pod\"}, \"target\": {\"name\": \"host\"}}" > /dev/null
  create_sandbox "$@"
  until [ -s "$at/grace" ]; do
    is_running "$pod" || [ -e "$work/$pod.down" ] || start_container "$@"
    [ -e "$work/dns-cache" ] || touch "$at/resolves"
    if probe "$pod" readinessProbe > /dev/null; then ready=True; touch "$at/serves"; else ready=False; rm -f "$at/serves"; fi
    [ "$reported" = $ready ] || api "pods/$pod/status" --request PATCH --header 'Content-Type: application/merge-patch+json' \
      --data "{\"status\": {\"phase\": \"Running\", \"conditions\": [{\"type\": \"Ready\", \"status\": \"$ready\"}]}}" > /dev/null
    reported=$ready
    sleep 1
  done

  deadline=$((SECONDS + $(< "$at/grace")))
  rm -f "$at/serves"
  echo "$SECONDS s: $pod is terminating"
  sleep "$(jq '.containers[0].lifecycle.preStop.sleep.seconds // 0' "$at/spec.json")"
  if is_running "$pod"; then kill -TERM "$(< "$at/pid")"; fi
  while is_running "$pod"; do
    [ $SECONDS -lt $deadline ] || kill -KILL "$(< "$at/pid")"
    [ -e "$work/dns-cache" ] || touch "$at/resolves"
    sleep 0.3
  done
  echo "$SECONDS s: $pod has exited"
  rm -f "$at/resolves" "$at/pid"
  ip link delete "pod$2"
  umount "$work/net-$2"
  api "pods/$pod?gracePeriodSeconds=0" --request DELETE > /dev/null
}

# Each new pod gets another IP address.
run_kubelet() {
  local -A known=()
  local address=10 pod uid grace
  while sleep 0.7; do
    while read -r pod uid grace; do
      if [ "${known[$pod]:-}" != "$uid" ]; then
        known[$pod]=$uid
        address=$((address + 1))
        mkdir -p "$work/$pod"
        rm -f "$work/$pod/grace"
        run_pod "$pod" $address < /dev/null &
      fi
      [ -z "$grace" ] || [ -e "$work/$pod/grace" ] || echo "$grace" > "$work/$pod/grace"
    done < <(api pods | jq -r '.items[].metadata | "\(.name) \(.uid) \(.deletionGracePeriodSeconds // "")"')
    publish "${!known[@]}"
  done
}
