# shellcheck shell=bash
# For .ci/chart: stands in for the scheduler, the kubelet and DNS. It runs each pod as a process with the pod's arguments, environment,
# volumes and readiness probe, in a network namespace of its own. These files in $work cause faults:
#   POD.down    the pod's process is not restarted
#   dns-cache   the names of new pods do not resolve
: "${work:?}" "${tool:?}" "${peers:?}"

# Usage: api PATH CURL-OPTION...
api() {
  curl --silent --show-error --fail --insecure --noproxy '*' --oauth2-bearer token \
    "https://127.0.0.1:6443/api/v1/namespaces/default/$1" "${@:2}"
}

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

# Usage: start_container POD NUMBER-OF-ITS-ADDRESS
start_container() {
  local pod=$1 spec=$work/$1/spec.json environment=() arguments=() mounts name value
  while read -r name value; do
    case $value in
      field:metadata.name) value=$pod ;;
      secret:*) value=$(cat "$work/$pod/keys/${value#secret:}") ;;
    esac
    environment+=("$name=$value")
  done < <(jq -r '.containers[0].env[] | select(.valueFrom.secretKeyRef.optional | not) | .name + " " + (.value // (.valueFrom
    | if .fieldRef then "field:" + .fieldRef.fieldPath else "secret:" + .secretKeyRef.key end))' "$spec")
  mapfile -t arguments < <(jq -r --arg pod "$pod" '.containers[0].args[] | gsub("[$][(]POD_NAME[)]"; $pod)' "$spec")
  mkdir -p "$work/$pod/data"
  mounts=$(jq -r --arg from "$work/$pod" '.containers[0].volumeMounts[] | select(.name != "tmp")
    | "mkdir -p \(.mountPath) && mount --bind \($from)/\(.name) \(.mountPath)"' "$spec")
  nsenter "--net=$work/net-$2" unshare --mount bash -ec "mount -t tmpfs none /run; mount -t tmpfs none /var/lib; $mounts; exec \"\$@\"" \
    pod env "${environment[@]}" "$tool" "${arguments[@]}" >> "$work/$pod.log" 2>&1 &
  echo $! > "$work/$pod/pid"
}

is_running() { [ -e "$work/$1/pid" ] && kill -0 "$(< "$work/$1/pid")" 2> /dev/null; }

# Usage: create_sandbox POD NUMBER-OF-ITS-ADDRESS
create_sandbox() {
  local at=$work/$1 ip=10.244.0.$2 kind
  api "pods/$1" | jq .spec > "$at/spec.json"
  project secret "$(jq -r '.volumes[] | .secret.secretName // empty' "$at/spec.json")" "$at/tls"
  project configmap "$(jq -r '.volumes[] | .configMap.name // empty' "$at/spec.json")" "$at/config"
  project secret "$(jq -r '[.containers[0].env[].valueFrom.secretKeyRef.name // empty][0]' "$at/spec.json")" "$at/keys"
  for kind in livenessProbe readinessProbe; do
    jq -r --arg kind $kind --arg ip "$ip" '.containers[0] | .[$kind].httpGet as $get
      | "http://\($ip):\(.ports[] | select(.name == $get.port).containerPort)\($get.path)"' "$at/spec.json" > "$at/$kind"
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

# The name `locks` stands for the clients' Service. The file is mounted, so it must keep its inode.
publish() {
  local hosts="127.0.0.1 localhost" pod
  for pod in "$@"; do
    [ ! -e "$work/$pod/resolves" ] || hosts+=$'\n'"$(< "$work/$pod/ip") $pod.$peers $peers"
    [ ! -e "$work/$pod/serves" ] || hosts+=$'\n'"$(< "$work/$pod/ip") locks"
  done
  [ "$hosts" = "$(< "$work/hosts")" ] || echo "$hosts" > "$work/hosts"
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
