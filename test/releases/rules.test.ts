/**
 * A variant replaces a bundled rule by its name, and may call the original. So a rule that has gone or has another
 * signature breaks variants, and a new rule takes over a variant's own rule of that name. Each needs an upgrade step.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { slow } from "../cases.ts";
import { comparedBuilds, earlierBuilds, versionOf } from "./previous.ts";

/** By protocol and then by rule: its number of parameters, and the declared types of everything with its name. */
type Rules = Record<string, Record<string, readonly string[]>>;

const PRINT_RULES = `import { protocols } from "splitbrain";
const arities = ({ rules = {} }) => Object.entries(rules).map(([name, rule]) => [name, rule?.length]);
console.log(JSON.stringify(Object.entries(protocols).map(([name, protocol]) => [name, arities(protocol)])));`;

/** Without the parameters' names, and what only keeps the report's types apart: `State_2`, or `RaftEntry` for `Entry`. */
function signaturesIn(report: string, rule: string): string[] {
  const declarations = report.matchAll(new RegExp(String.raw`^(?: *|const |function )${rule}(?:: )?([(<].*);$`, "gm"));
  return Array.from(declarations, ([, signature = ""]) =>
    signature.replaceAll(") => ", "): ").replaceAll(/\w+: |_\d+\b|\bRaft(?=[A-Z])/g, ""),
  );
}

function rulesOf(build: string): Rules {
  const report = readFileSync(join(build, "test/surface/report/library-types.txt"), "utf8");
  const printed = execFileSync(process.execPath, ["--input-type=module", "-e", PRINT_RULES], { cwd: build });
  const protocols: [string, [string, number][]][] = JSON.parse(String(printed));
  const described = ([rule, arity]: [string, number]) => [rule, [`${arity} parameters`, ...signaturesIn(report, rule)]];
  return Object.fromEntries(protocols.map(([name, rules]) => [name, Object.fromEntries(rules.map(described))]));
}

/** The tables of the entries that are newer than the release. */
function stepsSince(changelog: string, version: string): string {
  const newer = changelog.slice(0, changelog.indexOf(`\n## ${version}\n`));
  const sections = newer.split(/^#{2,3} /m).filter((section) => section.startsWith("Upgrading"));
  return sections.flatMap((section) => section.match(/^\|.*/gm) ?? []).join("\n");
}

/** An optional last parameter breaks neither a variant's rule nor its call of the original. */
const withoutOptional = (signature: string): string => signature.replace(/, \w+\?: \w+\)/, ")");

function differencesWithoutStep(before: Rules, now: Rules, steps: string): string[] {
  return Object.entries(before).flatMap(([protocol, earlier]) => {
    const today = now[protocol] ?? {};
    const unannounced = Object.keys({ ...earlier, ...today }).filter((rule) => !steps.includes(`\`${rule}\``));
    return unannounced.flatMap((rule) => {
      if (earlier[rule] === undefined) return `${protocol}: ${rule} is new`;
      if (today[rule] === undefined) return `${protocol}: ${rule} has gone`;
      const accepted = [...today[rule], ...today[rule].map(withoutOptional)];
      const lost = earlier[rule].find((signature) => !accepted.includes(signature));
      return lost === undefined ? [] : `${protocol}: ${rule} had ${lost}`;
    });
  });
}

test("a rule that is new, gone or changed needs a row under Upgrading in a newer entry", () => {
  const before = { raft: { same: ["(A)"], gone: ["(A)"], changed: ["(A)"], announced: ["(A)"], wider: ["(A)"] } };
  const now = { raft: { same: ["(A)"], added: ["(A)"], changed: ["(A, B)"], wider: ["(A, b?: B)"] } };
  const changelog = `# Changelog
## 0.2.0
### Upgrading
| \`announced\` has gone |
### Changes
| \`added\` is new |
## 0.1.0
### Upgrading
| \`changed\` |`;
  expect(differencesWithoutStep(before, now, stepsSince(changelog, "0.1.0"))).toEqual([
    "raft: gone has gone",
    "raft: changed had (A)",
    "raft: added is new",
  ]);
});

test("each difference between the bundled rules and those of the last two releases has an upgrade step", slow, () => {
  const { now } = comparedBuilds();
  const today = rulesOf(now);
  expect(today["raft"]!["mayCommit"]!.length).toBeGreaterThan(1);

  const changelog = readFileSync(join(now, "CHANGELOG.md"), "utf8");
  for (const build of earlierBuilds()) {
    const steps = stepsSince(changelog, versionOf(build));
    expect.soft(differencesWithoutStep(rulesOf(build), today, steps), versionOf(build)).toEqual([]);
  }
});
