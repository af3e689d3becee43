#!/bin/bash
# Records the logs of Kubernetes components. See ../README.md for the binaries.
# Usage: record.sh KUBERNETES_DIRECTORY ETCD_DIRECTORY [SCENARIO_FILE...]
set -euo pipefail

usage='Usage: record.sh KUBERNETES_DIRECTORY ETCD_DIRECTORY [SCENARIO_FILE...]'
kubernetes=$(realpath -e "${1:?$usage}")
etcd=$(realpath -e "${2:?$usage}")
shift 2
here=$(realpath "$(dirname "$0")")
output=$(realpath -m "$here/../../../src/doctor/errors/components/testdata/recorded")
mkdir -p "$output"
if [ $# = 0 ]; then
  set -- "$here"/scenarios/*.sh
fi

status=0
for scenarios in "$@"; do
  # The PID namespace ends every server when the scenarios are done.
  # shellcheck disable=SC2016
  env -i PATH=/usr/sbin:/usr/bin HOME=/run TZ=UTC KUBERNETES="$kubernetes" ETCD="$etcd" OUTPUT="$output" \
    unshare --net --mount --uts --ipc --cgroup --pid --kill-child --mount-proc \
    bash -euc 'source "$1/setup.sh"; source "$1/recorder.sh"; source "$1/node.sh"; source "$2"; exit "$missed"' \
    record "$here" "$(realpath "$scenarios")" </dev/null || status=1
done
exit "$status"
