name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-latest
    # .ci/run installs Debian's packages. Ubuntu's Chromium is a snap.
    container:
      image: node:22-bookworm
      options: --init --shm-size=1g
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          # The linter and the benchmarks read earlier commits.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          repository: anishathalye/porcupine
          path: .porcupine
          fetch-depth: 0
      - name: Move Porcupine's histories out of the checkout
        run: |
          git -C .porcupine checkout --quiet 55508eb
          mv .porcupine "$RUNNER_TEMP/porcupine"
          echo "SPLITBRAIN_PORCUPINE_DATA=$RUNNER_TEMP/porcupine/test_data" >> "$GITHUB_ENV"
      - run: .ci/run
