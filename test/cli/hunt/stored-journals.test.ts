import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Outcome } from "../../../sim/campaign/jobs/job.ts";
import { journalLine, type JournalEntry, type JournalHeader } from "../../../sim/campaign/journal/journal.ts";
import type { SweepJson } from "../../../sim/campaign/sweep/json.ts";
import type { HuntResult } from "../../../sim/app/hunt/result.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, huntJson, quick, sometimes, withoutTime } from "../hunting.ts";
import { slow } from "../../cases.ts";

const guided = readFileSync(new URL("../stored/guided-f731555.hunt.jsonl", import.meta.url), "utf8");
const JOURNAL = ".splitbrain/quick-seed1.hunt.jsonl";

interface Edit {
  readonly header?: (header: JournalHeader) => JournalHeader;
  readonly outcome?: (outcome: Outcome) => Outcome;
}

/** The journal as another build would have written it, with valid checksums. */
function edited(text: string, { header = (same) => same, outcome = (same) => same }: Edit): string {
  const entries = text
    .trimEnd()
    .split("\n")
    .map((line) => (JSON.parse(line) as { entry: JournalEntry }).entry);
  const edit = (entry: JournalEntry): JournalEntry =>
    "journal" in entry ? header(entry) : "outcome" in entry ? { ...entry, outcome: outcome(entry.outcome) } : entry;
  return entries.map((entry) => journalLine(edit(entry))).join("");
}

function editFile(path: string, edit: Edit): void {
  writeFileSync(path, edited(readFileSync(path, "utf8"), edit));
}

const otherDigest = (outcome: Outcome): Outcome => ({ ...outcome, digest: "0123456789abcdef" });

async function merge<Result = HuntResult>(path: string, cwd: string): Promise<[code: number | null, result: Result]> {
  const { code, stdout, stderr } = await splitbrain(["merge", path, "--json"], { cwd });
  if (stdout === "") throw new Error(stderr);
  return [code, JSON.parse(stdout) as Result];
}

test("merge reports a guided failure that its seed alone cannot repeat, and leaves the journal as it is", async () => {
  const failures = [{ name: "linearizable", message: "A stale read.", shape: "stale", event: 5 }];
  const stored = edited(guided, { outcome: (one) => (one.index === 18 ? { ...one, kind: "fail", failures } : one) });
  const cwd = folderWith({ [JOURNAL]: stored });
  const [code, result] = await merge(JOURNAL, cwd);
  expect([code, result.runs, result.outcomes.pass]).toEqual([1, 20, 19]);
  expect(result.failures).toMatchObject([{ seed: 19, message: "A stale read.", recordedOnly: true, trace: "" }]);
  expect(readFileSync(join(cwd, JOURNAL), "utf8")).toBe(stored);
});

test("--resume decides by the digest, not the version, and its refusal names a command that prints the report", async () => {
  const cwd = folderWith({ "quick.yaml": quick });
  const args = ["quick.yaml", "--runs", "2", "--workers", "1", "--resume"];
  const first = await huntJson(args, cwd);
  editFile(join(cwd, JOURNAL), { header: (header) => ({ ...header, program: "0.1.0" }) });
  expect((await huntJson(args, cwd)).stderr).toContain("resuming after 2 runs");

  editFile(join(cwd, JOURNAL), { outcome: otherDigest });
  const refused = await splitbrain(["hunt", ...args], { cwd });
  expect([refused.code, /`splitbrain merge (\S+)`/.exec(refused.stderr)?.[1]]).toEqual([2, JOURNAL]);
  const [code, result] = await merge(JOURNAL, cwd);
  expect([code, result.runs, result.events, result.faults]).toEqual([0, 2, first.result.events, first.result.faults]);
  expect(result.warnings?.[0]).toMatch(/Splitbrain 0\.1\.0 recorded.*seed 1 had the digest 0123456789abcdef/);
});

test("another release's journal is matched by the user's input, whatever it derived from that", async () => {
  const scenario = "protocol: lww-register\nduration: 12s\nworkload: { rate: 2/s }\nfaults: [{ random: {} }]\n";
  const cwd = folderWith({ "quick.yaml": scenario });
  const resume = (...more: string[]) =>
    splitbrain(["hunt", "quick.yaml", "--runs", "1", "--workers", "1", "--resume", ...more], { cwd });
  await resume();

  // A journal before 0.20 has no digest of its input.
  for (const digest of [{}, { given: undefined }]) {
    editFile(join(cwd, JOURNAL), {
      header: ({ plan, ...header }) => {
        const text = plan.text.replaceAll(/, "ifApplies": true/g, "");
        return { ...header, program: "0.19.0", plan: { ...plan, ...digest, text } };
      },
    });
    expect(readFileSync(join(cwd, JOURNAL), "utf8")).not.toContain('ifApplies\\": true');
    expect((await resume()).stderr).toContain("resuming after 1 run");
    for (const change of ["nodes=4", "expect.linearizable=true", "expect.progress={within: 2s}"]) {
      expect((await resume("--set", change)).stderr, change).toContain("belongs to a different hunt");
    }
  }
});

test("merge repeats the report of a whole hunt, and still prints it when the protocol's module is gone", async () => {
  const cwd = folderWith(sometimes);
  const hunted = await huntJson(["mine.yaml", "--runs", "16", "--workers", "1"], cwd);
  const [, again] = await merge(".splitbrain", cwd);
  expect(withoutTime(again)).toEqual(withoutTime(hunted.result));
  expect(existsSync(join(cwd, again.failures[0]!.trace))).toBe(true);

  rmSync(join(cwd, "mine.js"));
  const [code, recorded] = await merge(".splitbrain", cwd);
  expect([code, recorded.runs]).toEqual([1, hunted.result.runs]);
  expect(recorded.failures).toMatchObject([{ seed: hunted.result.failures[0]!.seed, recordedOnly: true }]);
  expect(recorded.warnings?.[0]).toContain("there is no protocol module `./mine.js`");
});

test("an unfinished journal is not a pass", async () => {
  const cwd = folderWith({ [JOURNAL]: `${guided.split("\n").slice(0, 3).join("\n")}\n` });
  const [code, result] = await merge(JOURNAL, cwd);
  expect([code, result.runs, result.verdict, result.ended]).toEqual([3, 2, "unknown", "incomplete"]);
});

test(
  "shards of different builds are merged if their seeds give the same digests, and refused otherwise",
  slow,
  async () => {
    const cwd = folderWith({ "quick.yaml": quick });
    for (const shard of ["1/2", "2/2"])
      await splitbrain(["hunt", "quick.yaml", "--runs", "2", "--workers", "1", "--shard", shard], { cwd });
    const second = join(cwd, ".splitbrain/quick-seed1.shard2of2.hunt.jsonl");
    editFile(second, { header: (one) => ({ ...one, program: "0.1.0", shard: { ...one.shard!, state: "0.1.0+1" } }) });
    const [code, result] = await merge(".splitbrain", cwd);
    expect([code, result.runs, result.warnings]).toEqual([0, 2, undefined]);

    editFile(second, { outcome: otherDigest });
    const refused = await splitbrain(["merge", ".splitbrain"], { cwd });
    expect(refused.code).toBe(2);
    expect(refused.stderr).toMatch(/different builds of Splitbrain \(0\.1\.0\+1 and .*seed 2 had the digest 0123/);
  },
);

test("merge gives a sweep's figures from its journal alone", async () => {
  const experiment = "experiment: { repeat: 2, vary: { nodes: [1, 3] }, measure: [latency.p50, availability] }\n";
  const cwd = folderWith({ "quick.yaml": `${quick}${experiment}` });
  const swept = await splitbrain(["sweep", "quick.yaml", "--workers", "1", "--json"], { cwd });
  rmSync(join(cwd, "quick.yaml"));
  const journal = ".splitbrain/quick-seed1.sweep.jsonl";
  editFile(join(cwd, journal), { outcome: otherDigest });
  const [code, result] = await merge<SweepJson>(journal, cwd);
  expect([code, result.runs, result.cells]).toEqual([0, 4, (JSON.parse(swept.stdout) as SweepJson).cells]);
});
