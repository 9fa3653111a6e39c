/** What `splitbrain new ci` writes: a hunt every night, spread over four machines of GitHub Actions. */

/** From the top of the repository. */
export const workflowPath = ".github/workflows/NAME.yaml";

/** NAME stands for the workflow's name. What is hunted in is set at its top. */
export const workflowTemplate = `# Hunts with new seeds every night. If a run fails, the job fails and uploads the shrunk scenario. To reproduce it:
#   splitbrain run FILE.failure.yaml && splitbrain view FILE.failure.yaml
name: NAME
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  SCENARIO: raft/random-faults     # a bundled scenario, or a file in this repository
  RUNS: 20000                      # total across all shards
  SHARDS: 4                        # must match the matrix below
  FIRST_SEED: \${{ github.run_number }}000000

jobs:
  hunt:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false             # let the other shards finish if one fails
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 22, cache: npm }
      - run: npm ci
      - name: Run the scenario as written
        if: matrix.shard == 1
        run: npx --no splitbrain run "$SCENARIO" --no-trace
      - name: Hunt
        run: npx --no splitbrain hunt "$SCENARIO" --seed "$FIRST_SEED" --runs "$RUNS" --shard \${{ matrix.shard }}/$SHARDS --reporter github --out hunt
      - name: Upload the failing scenario
        if: failure()
        uses: actions/upload-artifact@v6
        with: { name: "failure-\${{ matrix.shard }}", path: "hunt/*.failure.*\\nhunt/*.yaml", if-no-files-found: ignore }
      - name: Upload the journal for the merged report
        if: always()
        uses: actions/upload-artifact@v6
        with: { name: "journal-\${{ matrix.shard }}", path: "hunt/*.hunt.jsonl", retention-days: 7 }

  report:
    needs: hunt
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 22, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v7
        with: { pattern: journal-*, path: journals, merge-multiple: true }
      - name: Merge the results of all shards
        run: npx --no splitbrain merge journals --reporter github --out report
      - name: Upload the first failure of each kind
        if: failure()
        uses: actions/upload-artifact@v6
        with: { name: failures, path: "report/*.failure.*\\nreport/*.yaml", if-no-files-found: ignore }
`;
