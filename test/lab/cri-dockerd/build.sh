#!/usr/bin/env bash
# Usage: build.sh DIRECTORY
# Builds the tested release of cri-dockerd into a directory. `go install` cannot do that, because the module has replace directives.
set -euo pipefail

module=github.com/Mirantis/cri-dockerd@v0.4.3
# This is the module's entry in sum.golang.org. It covers the module's go.sum, which pins the dependencies.
checksum=h1:C67s3We+J8DUVZeAw3jYeDgSQi7kRvLg0XeiLCj+8MY=
directory=$(realpath --canonicalize-missing "${1:?Specify the directory for the binary.}")

download=$(go mod download -json "$module") || true
if [[ $download != *"\"Sum\": \"$checksum\""* ]]; then
  echo "Cannot download $module with the checksum $checksum. Go reports: $download" >&2
  exit 1
fi

CGO_ENABLED=0 go build -C "$(go list -m -f '{{.Dir}}' "$module")" -ldflags='-s -w' -o "$directory/cri-dockerd"
