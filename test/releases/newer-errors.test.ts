/** What an earlier release wrote opens, although today's release would refuse it from a user. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../protocols/index.ts";
import { load } from "../../sim/scenario/load.ts";
import { ScenarioDocument } from "../../sim/scenario/reading/document.ts";
import { Reader } from "../../sim/scenario/reading/reader.ts";
import { readers } from "../../sim/scenario/reading/readers.ts";
import { fromLink, stamped, toLink } from "../../sim/scenario/versions/release.ts";
import { VERSION } from "../../sim/version.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

const JOIN = `protocol: multi-paxos
nodes: 3
duration: 2.5s
workload: { clients: 0 }
faults: [{ at: 1.5s, join: n4 }]
`;
const GAP = `protocol: lww-register
nodes: { eu: 1, us: 1, ap: 1 }
duration: 2s
network: { zones: { eu-us: 40ms, us-ap: 60ms } }
workload: { rate: 5/s }
`;
const UNPLACED = "protocol: raft\nnodes: 3\nnetwork: { regions: aws }\n";

const loaded = (text: string, file = "s.yaml") => load({ text, file, protocols });
const releaseOfFile = (...path: string[]): unknown => parse(readFileSync(join(...path), "utf8")).writtenBy;

test.each([
  ["n4 cannot join", JOIN],
  ["has no latency between", GAP],
  ["cannot place n1", UNPLACED],
])("“%s” is a warning only in what was written before 0.19", (message, text) => {
  const older = [
    loaded(stamped(text, "0.18.0")),
    loaded(fromLink(`${text}\n#defaults=0.18`)),
    loaded(text, "s-seed1.faults.yaml"),
    loaded(text, "s-seed1.sweep.best.yaml"),
  ];
  for (const { warnings, source } of older) {
    expect(warnings).toContainEqual(expect.stringContaining(message));
    // A trace stores `source` under today's release.
    expect(load({ text: source, file: "-", protocols, writtenBy: VERSION }).neededRelease).toBe("0.18.0");
  }

  for (const newer of [text, stamped(text, "0.19.0"), fromLink(`${text}\n#defaults=0.19`), fromLink(toLink(text))]) {
    expect(() => loaded(newer)).toThrow(message);
  }
  expect(() => loaded(stamped(text), "s-seed1.faults.yaml")).toThrow(message);
});

test("a link records the release that wrote it", () => {
  expect(parse(fromLink(`${GAP}\n#defaults=0.19`)).writtenBy).toBe("0.19.0");
  expect(toLink(GAP)).not.toBe(`${GAP}\n#defaults=0.19`);
});

test("no release is excused from an error in a check that the scenario names", () => {
  const reader = new Reader(new ScenarioDocument(GAP, "-"), readers, "0.18.0");
  for (const path of ["expect.progress", "invariants", "faults.0"]) {
    reader.reportSince(19, { ...reader.root(), path }, path);
  }
  expect(reader.diagnostics.map(({ message }) => message)).toEqual(["expect.progress", "invariants"]);
});

test("the scenarios that `run` and `keep` write record their release", async () => {
  const cwd = emptyFolder();
  writeFileSync(
    join(cwd, "s.yaml"),
    "protocol: abd\nduration: 3s\nworkload: { rate: 2/s }\nfaults: [{ random: {} }]\n",
  );
  await splitbrain(["run", "s.yaml", "--no-trace", "--out", "out"], { cwd });
  await splitbrain(["keep", "s.yaml", "kept", "--out", "out"], { cwd });

  const names = ["s-seed1.yaml", "s-seed1.faults.yaml", "kept.yaml"];
  expect(names.map((name) => releaseOfFile(cwd, "out", name))).toEqual([VERSION, VERSION, VERSION]);
});

test("a failure that needs its earlier release still fails after `shrink` and `keep`", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "old.faults.yaml"), JOIN);
  await splitbrain(["shrink", "old.faults.yaml", "--workers", "1", "--out", "out"], { cwd });
  await splitbrain(["keep", "old.faults.yaml", "kept"], { cwd });

  const shrunk = readdirSync(join(cwd, "out")).find((name) => name.endsWith(".failure.yaml"))!;
  for (const path of [join("out", shrunk), "regressions/kept.yaml"]) {
    const { stdout } = await splitbrain(["run", path, "--no-trace", "--json"], { cwd });
    expect(JSON.parse(stdout).violations[0].invariant).toBe("one leader per ballot");
  }
});
