/** One rule decides what happens to a file in the output folder, whichever command wants its name. */
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { formats } from "../../../sim/cli/export/formats.ts";
import { slowCases } from "../../cases.ts";
import { folders } from "../../guests/async/support.ts";
import { splitbrain } from "../cli.ts";
import { startHeld } from "../held.ts";

const create = folders();

const INPUTS = {
  "leak.mjs": `export default { name: "leak", model: "kv", boot: () => ({ count: 0 }), onMessage: {},
    onRequest: { write(state, request, ctx) { state.count += 1; ctx.reply(request, { type: "ok" }); } },
    invariants: [{ name: "one write", summary: "",
      onChange: (_, node, view) => (view.shown(node).count > 1 ? { message: "leaked", nodes: [node] } : undefined) }] };`,
  "s.yaml": "{ protocol: ./leak.mjs, nodes: 1, duration: 1s, workload: { rate: 10/s } }",
  "ok.yaml": "{ protocol: raft, duration: 1s, workload: { rate: 10/s } }",
  "h.jsonl": [
    { process: 0, type: "invoke", f: "write", value: 1 },
    { process: 0, type: "ok", f: "write", value: 1 },
  ]
    .map((event) => JSON.stringify(event))
    .join("\n"),
};

/** A user's file. It starts like a page, because `check --html` refuses any other as a misplaced history. */
const MINE = "<!doctype html>mine";

/** Each writes into the folder `out`. */
const COMMANDS = [
  "run s.yaml --out out",
  "run s.yaml --no-trace --out out",
  "hunt s.yaml --runs 1 --out out",
  "shrink s.yaml --out out",
  "explain s.yaml --runs 1 --out out",
  "explore s.yaml --out out",
  "sweep ok.yaml --set experiment.vary.nodes=[1,3] --runs 1 --out out",
  "diff ok.yaml s.yaml --out out",
  "check h.jsonl --html out/h.html",
  ...["html", "site", ...Object.keys(formats)].map((format) => `export ok.yaml --to ${format} --out out`),
  ...slowCases("assess etcd --runs 1 --workers 1 --out out"),
];

/** Journals grow in place, and are always renamed to `.old`. */
const isJournal = (path: string): boolean => /\.(hunt|sweep)\.jsonl/.test(path);

/** The content of each file by its path, without our hidden records. */
function contentsOf(folder: string): Map<string, string> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const visible = paths.filter((path) => !basename(path).startsWith(".") && !isJournal(path));
  return new Map(visible.map((path) => [relative(folder, path), readFileSync(path, "latin1")]));
}

describe.each(COMMANDS)("%s", (command) => {
  const cwd = create(INPUTS);
  const out = join(cwd, "out");
  let names: string[] = [];

  async function repeat() {
    const outcome = await splitbrain(command.split(" "), { cwd });
    expect([0, 1], outcome.stderr).toContain(outcome.code);
    return { ...outcome, contents: contentsOf(out) };
  }

  beforeAll(async () => {
    mkdirSync(out);
    names = [...(await repeat()).contents.keys()];
    expect(names).not.toEqual([]);
  });

  test("replaces its own unchanged files", async () => {
    expect([...(await repeat()).contents.keys()]).toEqual(names);
  });

  test("keeps every edit, and says so", async () => {
    for (const edit of ["first edit", "second edit"]) {
      for (const name of names) appendFileSync(join(out, name), edit);
      expect((await repeat()).stderr).toContain("has been changed, so it was kept as");
    }

    const contents = contentsOf(out);
    for (const name of names) {
      expect(contents.get(`${name}.old`)?.endsWith("first edit"), name).toBe(true);
      expect(contents.get(`${name}.old2`)?.endsWith("second edit"), name).toBe(true);
      expect(contents.get(name)?.endsWith(" edit"), name).toBe(false);
    }
  });

  test("leaves a user's files of the same names where they are, and names its own", async () => {
    rmSync(out, { recursive: true });
    for (const name of names) {
      mkdirSync(dirname(join(out, name)), { recursive: true });
      writeFileSync(join(out, name), MINE);
    }

    const { contents, stderr } = await repeat();

    expect(names.filter((name) => contents.get(name) !== MINE)).toEqual([]);
    expect(contents.size).toBe(2 * names.length);
    const [, renamed = ""] =
      /is not in Splitbrain's record of its output, so it stays, and the new file is (\S+)/.exec(stderr) ?? [];
    expect(contents.get(relative(out, join(cwd, renamed))) ?? MINE).not.toBe(MINE);
  });
});

test("a run with other settings keeps the earlier trace", async () => {
  const cwd = create(INPUTS);
  const trace = join(cwd, ".splitbrain/ok-seed1.trace");
  await splitbrain(["run", "ok.yaml", "--run-events", "900000"], { cwd });
  const earlier = readFileSync(trace, "latin1");
  writeFileSync(join(cwd, "ok.yaml"), INPUTS["ok.yaml"].replace("1s", "2s"));

  const { stderr } = await splitbrain(["run", "ok.yaml"], { cwd });

  expect(stderr).toContain("earlier output was kept as");
  expect(readFileSync(`${trace}.old`, "latin1")).toBe(earlier);
});

test("a second export of a site keeps what the user has added to it", async () => {
  const cwd = create(INPUTS);
  const exportSite = () => splitbrain(["export", "ok.yaml", "--to", "site", "--out", "docs"], { cwd });
  await exportSite();
  const head = join(cwd, "docs/ok-seed1-site/.git/HEAD");
  mkdirSync(dirname(head));
  writeFileSync(head, "ref: refs/heads/pages");

  expect((await exportSite()).code).toBe(0);

  expect(readFileSync(head, "utf8")).toBe("ref: refs/heads/pages");
});

test("a run leaves alone the journal and the files of a hunt that is still running", async () => {
  const cwd = create(INPUTS);
  const hunt = ["hunt", "s.yaml", "--runs", "1", "--workers", "1", "--json"];
  const journal = ".splitbrain/s-seed1.hunt.jsonl";
  const held = await startHeld(hunt, cwd, join(cwd, journal), /"end":true/);

  const second = await splitbrain(hunt, { cwd });
  held.release();
  const first = await held.outcome;

  const [firstFiles, secondFiles] = [first, second].map(
    ({ stdout }) => new Set(stdout.match(/\.splitbrain\/[\w.-]+/g)),
  );
  expect(firstFiles).toContain(journal);
  expect([...secondFiles!].filter((file) => firstFiles!.has(file))).toEqual([]);
  expect(second.stderr).toContain("is in use by another command");
});
