#!/bin/sh
# `build.sh v1.8.0-fix696` builds bin/kv-v1.8.0-fix696 from that release of hashicorp/raft, with fix696.sed applied.
set -e
library=github.com/hashicorp/raft
release=$library@${1%%-*}
temp=${CACHE:-/tmp}/hashicorp-$1 # The path is in the binary, so it is the same in each build.
rm -rf "$temp"
mkdir -p "$temp"
trap 'rm -r "$temp"' EXIT
cp go.mod go.sum "$temp"
go mod download -modfile "$temp/go.mod" "$release"
cp -r "$(go list -modfile "$temp/go.mod" -m -f '{{.Dir}}' "$release")" "$temp/raft"
chmod -R u+w "$temp/raft"
sources() { cat "$temp/raft/raft.go" "$temp/raft/replication.go" | cksum; }
for fix in $(echo "$1" | grep -o 'fix[^-]*'); do
  before=$(sources)
  sed -i -f "$fix.sed" "$temp/raft/raft.go" "$temp/raft/replication.go"
  if [ "$(sources)" = "$before" ]; then
    echo "$fix.sed changes nothing in $release" >&2
    exit 1
  fi
done
go mod edit -replace "$library=$temp/raft" "$temp/go.mod"
CGO_ENABLED=0 go build -buildvcs=false -ldflags=-w -mod=mod -modfile "$temp/go.mod" -o "bin/kv-$1" .
