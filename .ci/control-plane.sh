# shellcheck shell=bash
# For .ci/chart and .ci/deployment, inside their namespaces: the folder $work, and the real API server and controllers at 10.244.0.1.
work=$(mktemp -d)
mount -t tmpfs none "$work"
# shellcheck disable=SC2154 # the trap assigns it
trap 'status=$?; set +e; [ $status -eq 0 ] || tail -n 15 "$work"/*.log; umount --lazy "$work"; rmdir "$work"; exit $status' EXIT

say() { echo "   $SECONDS s: $*"; }

fail() { echo "FAILED: $*"; exit 1; }

# Usage: until_true WHAT COMMAND...
until_true() {
  local what=$1 end=$((SECONDS + 300))
  shift
  until "$@" > "$work/last.log" 2>&1; do
    [ $SECONDS -lt $end ] || fail "$what"
    sleep 1
  done
}

# Usage: api PATH CURL-OPTION...
api() {
  curl --silent --show-error --fail --insecure --noproxy '*' --oauth2-bearer token \
    "https://127.0.0.1:6443/api/v1/namespaces/default/$1" "${@:2}"
}

has_no_pods() { api pods | jq -e '.items == []'; }

# Usage: start_control_plane CONTROLLERS
start_control_plane() {
  ip link set lo up
  ip link add pods type bridge
  ip address add 10.244.0.1/16 dev pods
  ip link set pods up
  openssl genrsa -out "$work/accounts.key" 2048 2> /dev/null
  echo "token,admin,1,system:masters" > "$work/tokens.csv"
  etcd --data-dir "$work/etcd" > "$work/etcd.out" 2>&1 &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$work/api" --bind-address 127.0.0.1 --advertise-address 10.244.0.1 \
    --service-account-key-file "$work/accounts.key" --service-account-signing-key-file "$work/accounts.key" \
    --service-account-issuer https://localhost --token-auth-file "$work/tokens.csv" --service-cluster-ip-range 10.96.0.0/16 \
    > "$work/api.out" 2>&1 &
  export KUBECONFIG=$work/kubeconfig HOME=$work
  {
    kubectl config set-cluster here --server https://127.0.0.1:6443 --insecure-skip-tls-verify
    kubectl config set-credentials admin --token token
    kubectl config set-context here --cluster here --user admin
    kubectl config use-context here
  } > /dev/null
  until_true "the API server starts" kubectl get namespace default
  kubectl label namespace default pod-security.kubernetes.io/warn=restricted > /dev/null
  kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --controllers "$1,garbagecollector,serviceaccount" > "$work/controller.out" 2>&1 &
  until_true "the controllers start" kubectl get serviceaccount default
}
