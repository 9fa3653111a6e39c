/** A GitHub Actions workflow for a project's own scenarios. */
import { join } from "node:path";
import { isFile } from "../../services/compose/files.ts";
import { posixQuoted } from "../../platform/program.ts";
import { KEPT_FOLDER } from "../../platform/folders.ts";
import { installation } from "./installation.node.ts";
import { needsOf, type Needs } from "./needs.node.ts";
import { packageManagerIn } from "./package-manager.ts";
import { step } from "./python.node.ts";

export interface ProjectWorkflow {
  readonly text: string;
  /** What the user must still do. */
  readonly notes: readonly string[];
}

/** A folder without a lock file uses the project's package manager. */
function installationIn(root: string, folder: string): string {
  const isOwn = isFile(join(root, folder, "package-lock.json"));
  const manager = packageManagerIn(join(root, folder)) ?? (isOwn ? undefined : packageManagerIn(root));
  return manager ? `cd ${posixQuoted(folder)} && ${manager.install}` : `npm install --prefix ${posixQuoted(folder)}`;
}

function setupSteps(root: string, needs: Needs, install: string): string {
  const { debianPackages, python, nodeFolders, builds, hasImages } = needs;
  const example = [".env.example", ".env.sample"].find((name) => isFile(join(root, name)));
  const apt = `sudo apt-get update && sudo apt-get install --yes --no-install-recommends ${debianPackages.join(" ")}`;
  const key = "splitbrain-${{ hashFiles('**/*compose*.y*ml', '**/Dockerfile*') }}";
  const lines = [
    "- uses: actions/checkout@v5",
    "- uses: actions/setup-node@v6",
    "  with: { node-version: 22 }",
    ...(debianPackages.length > 0 ? [step(apt)] : []),
    ...(python?.steps ?? []),
    step(install),
    ...nodeFolders.map((folder) => step(installationIn(root, folder))),
    ...builds.map(step),
    ...(example === undefined ? [] : [step(`test -e .env || cp ${example} .env`)]),
    ...(hasImages ? ["- uses: actions/cache@v5", `  with: { path: ~/.cache/splitbrain, key: "${key}" }`] : []),
  ];
  return lines.map((line) => `      ${line}`).join("\n");
}

const textOf = (
  name: string,
  scenarios: readonly string[],
  setup: string,
  flags: string,
  run = "npx --no",
): string => `# Runs the scenarios, the kept failures and a short hunt on each pull request, and a long hunt each night.
name: ${name}
on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions: { contents: read }

jobs:
  regressions:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
${setup}
      - if: hashFiles('${KEPT_FOLDER}/**') != ''
        run: ${run} splitbrain regressions${flags}

  hunt:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        scenario: ${JSON.stringify(scenarios)}
    env:
      SCENARIO: \${{ matrix.scenario }}
      TIME: \${{ github.event_name == 'pull_request' && '3m' || '60m' }}
      FIRST_SEED: \${{ github.run_number }}000000
    steps:
${setup}
      - run: ${run} splitbrain run "./$SCENARIO" --no-trace${flags}
      - run: ${run} splitbrain hunt "./$SCENARIO" --seed "$FIRST_SEED" --time "$TIME" --reporter github --out hunt${flags}
      # The pages show what your programs send and print. Environment files and credential headers are masked.
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: hunt-\${{ strategy.job-index }}
          if-no-files-found: ignore
          path: |
            hunt/*.yaml
            hunt/*.html
`;

/** Undefined if the project has no scenario. */
export function projectWorkflow(root: string, name: string): ProjectWorkflow | undefined {
  const needs = needsOf(root);
  const { scenarios, unknown, hasImages } = needs;
  if (scenarios.length === 0) return undefined;
  const { command, notes } = installation(root);
  const missing = unknown.length === 0 ? [] : [`Check that a step installs ${unknown.join(", ")}.`];
  return {
    text: textOf(
      name,
      scenarios,
      setupSteps(root, needs, command),
      hasImages ? " --pull --build" : "",
      packageManagerIn(root)?.run,
    ),
    notes: [`It hunts ${scenarios.join(", ")}.`, ...notes, ...missing, ...(needs.python?.notes ?? [])],
  };
}
