#!/bin/sh
# Usage: build.sh VERSION. Builds bin/kv-VERSION against that release, with the manifest for its series (0.9 for 0.9.7).
set -e
project="$CACHE/$1"
mkdir -p "$project" bin
cp -p ./*.rs "$project"
cat - "${1%.*}.toml" >"$project/Cargo.toml" <<END
[package]
name = "kv"
version = "$1"
edition = "2021"

# Quick to compile, but with the assertions of a release build.
[profile.release]
opt-level = 0
panic = "abort"

[dependencies]
serde = { version = "1", features = ["derive", "rc"] }
serde_json = "1"
tokio = { version = "1", features = ["fs", "io-util", "macros", "net", "rt-multi-thread", "sync", "time"] }
END
library=$(sed -n '1s/ .*//p' "${1%.*}.toml")
export CARGO_TARGET_DIR="$CACHE/../cargo"
# Unlike a version in the manifest, --precise accepts a release that was yanked because of its bug.
(cd "$project" && cargo update --quiet "$library" --precise "$1" && cargo build --quiet --release)
install -s "$CARGO_TARGET_DIR/release/kv" "bin/kv-$1"
