#!/bin/bash
# Records the test data of src/doctor/files/printed: the output of each given kubectl for failures.yaml, in a temporary cluster.
# Usage, after a build: scripts/record-printed/record.sh KUBECTL...
# conda-forge has old versions: micromamba create -p DIR -c conda-forge kubernetes-client=1.17.5
set -euo pipefail
here=$(dirname "$(realpath "$0")")
root=$here/../..
QUORATE_HOME=$(mktemp -d)
export QUORATE_HOME KUBECONFIG=$QUORATE_HOME/kubeconfig
trap 'node "$root/bin/quorate.js" down; rm -rf "$QUORATE_HOME"' EXIT

node "$root/bin/quorate.js" up --control-planes 1 --workers 1
"${!#}" apply -f "$here/failures.yaml"
sleep 75

commands=(
  'get pods -n shop' 'get pods -n shop -o wide' 'get pods -A' 'get all -n shop' 'get services -n shop' 'get nodes' 'get pvc -n shop'
  'get events -n shop' 'get events -n shop -o wide' 'get events -A --field-selector=type=Warning' 'events -n shop'
  'describe pod pull -n shop' 'describe pod hungry -n shop' 'describe pod unmounted -n shop' 'describe pod keyless -n shop'
  'describe pod picky -n shop' 'describe pod -l app=web -n shop' 'describe deployments -n shop' 'describe replicasets -l app=billing -n shop'
  'describe service web -n shop' 'describe pvc data -n shop' 'describe nodes'
)
for kubectl in "$@"; do
  version=$("$kubectl" version --client -o json | sed -En 's/.*"gitVersion": "(v[0-9]+\.[0-9]+).*/\1/p')
  for command in "${commands[@]}"; do
    # Old versions lack `kubectl events`.
    if output=$("$kubectl" $command); then printf '$ kubectl %s\n%s\n' "$command" "$output"; fi
  done >"$root/src/doctor/files/printed/testdata/kubectl-$version.txt"
done
