/** The order and the length of what `explain` prints. */
import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { PostMortem } from "../../../sim/app/explain/postmortem.ts";
import { sectionTexts, type Section } from "../../../sim/cli/explain/text.ts";
import { paintFor } from "../../../sim/cli/output/terminal.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, plainEnvironment, program, splitbrain } from "../cli.ts";

const STALE_READ = `version: 2
protocol: raft
duration: 4s
options: { mutant: local-reads }
workload: { rate: 50/s, keys: 1, target: any }
faults: [{ at: 1s, for: 2s, isolate: leader }]
expect: { linearizable: true }
`;

function project(): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), STALE_READ);
  return cwd;
}

/** Both streams in one file, in the order in which a terminal shows them. */
function onScreen(cwd: string, ...args: string[]): string {
  const path = join(cwd, "screen.txt");
  const screen = openSync(path, "w");
  spawnSync(process.execPath, [program, ...args], { cwd, env: plainEnvironment(), stdio: ["ignore", screen, screen] });
  closeSync(screen);
  return readFileSync(path, "utf8").replace(/^progress: .*\n/gm, "");
}

test("the rows come first, then each change as it is tried, and then the conclusion, all in 150 lines", slow, () => {
  const text = onScreen(project(), "explain", "s.yaml", "--runs", "2");
  expect(
    text.match(/^(Post-mortem|In short|tried [^:]+|It traces back|What happened|What would have helped)/gm),
  ).toEqual([
    "Post-mortem",
    "In short",
    "tried without the mutant local-reads",
    "tried without the isolate fault",
    "It traces back",
    "What happened",
    "What would have helped",
  ]);
  expect(text).toContain("entries are shown; --verbose prints all.");
  expect(text.trimEnd().split("\n").length).toBeLessThanOrEqual(150);
});

test(
  "the short text keeps the suspect's step, and --verbose and Markdown have every call with its event",
  slow,
  async () => {
    const cwd = project();
    const explain = async (...flags: string[]): Promise<string> =>
      (await splitbrain(["explain", "s.yaml", "--runs", "0", ...flags], { cwd })).stdout;
    const eventsIn = (text: string): number[] => [...text.matchAll(/\(event\s+(\d+)\)/g)].map(([, id]) => Number(id));

    const { steps, suspect } = JSON.parse(await explain("--json")) as PostMortem;
    const calls = steps.filter(({ handler }) => handler !== undefined).map(({ event }) => event);
    expect(eventsIn(await explain("--verbose"))).toEqual(calls);
    expect(eventsIn(await explain("--format", "markdown"))).toEqual(calls);

    const shown = eventsIn(await explain());
    expect(shown).toContain(steps[suspect!.step]!.event);
    expect(shown.length).toBeLessThan(calls.length);
  },
);

test("a short section stays whole, and the long ones share the remaining lines", () => {
  const section = (heading: string, length: number): Section => ({
    heading,
    columns: ["Number", "Text"],
    rows: Array.from({ length }, (_, index) => [String(index), heading]),
  });
  const style = { paint: paintFor(false, {}, false), columns: 80, program: "splitbrain" };
  const sections = [section("top", 50), section("short", 1), { ...section("ranked", 50), ranking: [9, 5, 6, 7] }];

  // The short one takes 3 lines, with its heading and a blank line. Each of the others gets 7.
  expect(sectionTexts(sections, style, 17)).toEqual([
    "top\n  0  top\n  1  top\n  2  top\n  3  top\n  4 of 50 entries are shown; --verbose prints all.",
    "short\n  0  short",
    "ranked\n     …\n  5  ranked\n     …\n  9  ranked\n  2 of 50 entries are shown; --verbose prints all.",
  ]);
});

test("a step that is longer than its section keeps its heading and its last details", () => {
  const details = Array.from({ length: 30 }, (_, index) => ["", `detail ${index + 1}`]);
  const entries = [[["1.", "earlier"]], [["2.", "suspect"], ...details]];
  const section = { heading: "Steps", columns: ["Step", "Text"], rows: entries.flat(), entries, ranking: [1, 0] };
  const style = { paint: paintFor(false, {}, false), columns: 80, program: "splitbrain" };

  const [text] = sectionTexts([section], style, 10);

  expect(text!.split("\n").map((line) => line.trim())).toEqual([
    "Steps",
    "1.  earlier",
    "2.  suspect",
    "…",
    "detail 28",
    "detail 29",
    "detail 30",
    "2 of 2 entries are shown; --verbose prints all.",
  ]);
});
