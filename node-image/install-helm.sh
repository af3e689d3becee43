#!/bin/sh
# Installs Helm from conda-forge on a host without the node image, because Debian has no package.
set -eu
umask 022
. "$(dirname "$0")/conda.sh"

work=$(mktemp -d /usr/local/.helm-XXXXXX)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
cd "$work"

conda_install --no-deps "$helm_package"
copy_helm
