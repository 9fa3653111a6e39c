#!/usr/bin/env bash
# `debian.sh FOLDER PACKAGE…` unpacks Debian 13's arm64 packages into FOLDER/root, and its kernel into FOLDER/kernel.
# apt keeps its state in FOLDER, so this machine's packages and architectures do not change.
set -euo pipefail
cd "$1"
mkdir -p apt/{lists,archives}/partial root/{dev,proc,sys,tmp,home}
touch apt/status

mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/$' | sed -n 1p) ||
  { echo "apt's sources have no Debian mirror" >&2 && exit 1; }
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >apt/sources.list
private=(
  -o APT::Architecture=arm64 -o APT::Architectures=arm64
  -o "Dir::State=$PWD/apt" -o "Dir::State::status=$PWD/apt/status" -o "Dir::Cache=$PWD/apt"
  -o "Dir::Etc::SourceList=$PWD/apt/sources.list" -o Dir::Etc::SourceParts=-
)
apt-get "${private[@]}" update
apt-get "${private[@]}" install --download-only --yes --no-install-recommends busybox-static coreutils dash "${@:2}"
for package in apt/archives/*.deb; do dpkg -x "$package" root; done
for folder in bin sbin lib; do ln -s "usr/$folder" root; done

# This kernel has NVMe and ext4 built in, so it boots without modules.
kernel=$(apt-cache "${private[@]}" depends linux-image-cloud-arm64 | awk '/Depends:/ { print $2 }')
apt-get "${private[@]}" download "$kernel"
dpkg --fsys-tarfile "$kernel"_*.deb | tar -xO --wildcards './boot/vmlinuz-*' >kernel
