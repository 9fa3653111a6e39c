#!/bin/sh
# `build.sh 3.4.23` writes bin/etcd-3.4.23. Debian 12 has that version, and conda-forge 3.4.16. Later ones are compiled.
set -e
mkdir -p bin
output=$PWD/bin/etcd-$1
temp=$(mktemp -d)
trap 'rm -rf "$temp"' EXIT
cd "$temp"
case $1 in
3.4.23)
  apt-get download "etcd-server=$1*"
  dpkg -x ./*.deb .
  cp usr/bin/etcd "$output"
  ;;
3.4.*)
  micromamba create --quiet --yes --prefix "$temp/env" --channel conda-forge "etcd=$1"
  cp env/bin/etcd "$output"
  ;;
*)
  go mod init etcd
  go get "go.etcd.io/etcd/server/v3@v$1"
  CGO_ENABLED=0 go build -mod=mod -trimpath -o "$output" go.etcd.io/etcd/server/v3
  ;;
esac
