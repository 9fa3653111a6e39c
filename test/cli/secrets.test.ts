/** Plants made-up tokens in a service, and unpacks everything that is made for sharing. */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { beforeAll, expect, test } from "vitest";
import { nodeHost } from "../../sim/app/host.node.ts";
import { readJournalFile } from "../../sim/campaign/workers/journal-file.ts";
import { formats } from "../../sim/cli/export/formats.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { folders } from "../guests/async/support.ts";
import { splitbrain } from "./cli.ts";

const FROM_FILE = "made-up/file+token-51d7";
const FROM_HEADER = "made-up-session-90ab";
const PASSWORD = "made-up-password-3c";
const MARKER = /made-up[-/%]/;

const cwd = folders()({
  "app.env": `TOKEN=${FROM_FILE}\nDB=sql://shop:${PASSWORD}@db/shop\nPEER=payments\nREGION=mars-1\n`,
  "s.yaml": `version: 2
services:
  api: { run: ./api.mjs, envFile: ./app.env }
  payments: { run: ./payments.mjs, reliable: true }
test: ./test.mjs
duration: 3s
workload: { clients: 1, rate: 2/s }
`,
  "api.mjs": `import { createServer } from "node:http";
    const { TOKEN, DB, PEER, REGION } = process.env;
    const session = ["made", "up", "session", "90ab"].join("-");
    console.log("starting in", REGION, "with", TOKEN);
    createServer(async (_, response) => {
      const body = Buffer.from("\\0" + new URL(DB).password);
      const headers = { cookie: "id=" + session };
      await fetch("http://" + PEER + "/?key=" + encodeURIComponent(TOKEN), { method: "POST", headers, body });
      response.end(TOKEN + " " + session);
    }).listen(80);`,
  "payments.mjs": `import { createServer } from "node:http";
    createServer((request, response) => request.resume().on("end", () => response.end())).listen(80);`,
  "test.mjs": `import assert from "node:assert";
    export const client = async () => assert.fail("echoed " + (await (await fetch("http://api/")).text()));`,
});

const command = (...args: string[]) => splitbrain(args, { cwd });
const HUNT = ["hunt", "s.yaml", "--runs", "1", "--workers", "1"];
const TRACE = "hunt/s-seed1.failure.trace";

const packedIn = (page: string, id = ""): Buffer[] =>
  [...page.matchAll(new RegExp(`<script id="carried-${id}[^>]*>([^<]*)<`, "g"))].map(([, packed]) =>
    inflateRawSync(Buffer.from(packed!, "base64url")),
  );

/** A file's text, with what is packed in a page and what is in base64. */
function unpacked(path: string): string {
  const text = readFileSync(join(cwd, path), "latin1");
  const parts = [text, ...packedIn(text, "(?:run|trace)").map((bytes) => bytes.toString("latin1"))].join("\n");
  const encoded = parts.match(/[A-Za-z\d+/]{24,2000}/g) ?? [];
  // A length or a tag in front may look like base64 too.
  const decoded = encoded.flatMap((run) => [0, 1, 2, 3].map((at) => Buffer.from(run.slice(at), "base64").toString()));
  return [parts, ...decoded].join("\n");
}

const filesIn = (folder: string): string[] =>
  readdirSync(join(cwd, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.parentPath.includes("assets"))
    .map((entry) => join(entry.parentPath, entry.name).slice(cwd.length));

const leaking = (paths: readonly string[]): string[] => paths.filter((path) => MARKER.test(unpacked(path)));

let junit = "";
beforeAll(async () => {
  junit = (await command(...HUNT, "--out", "hunt", "--reporter", "junit")).stdout;
}, 120_000);

test("the trace has every token, and neither JUnit nor what the workflow uploads has one", () => {
  for (const token of [FROM_FILE, FROM_HEADER, PASSWORD]) expect(unpacked(TRACE)).toContain(token);
  const uploaded = filesIn("hunt").filter((path) => /\.(html|yaml)$/.test(path));
  expect(uploaded).toHaveLength(4);
  expect(leaking(uploaded)).toEqual([]);
  expect(junit).toContain(`echoed ${"*".repeat(FROM_FILE.length)} ${"*".repeat(FROM_HEADER.length)}`);
  expect(junit).not.toMatch(MARKER);
});

test("a page keeps the digest, short values and the names of services", () => {
  const [bytes] = packedIn(readFileSync(join(cwd, "hunt/s-seed1.failure.html"), "utf8"), "trace");
  const masked = readTrace(bytes!);
  masked.verifyDigest();
  expect(masked.footer.digest).toBe(readTrace(readFileSync(join(cwd, TRACE))).footer.digest);
  expect(masked.header.secrets).toEqual([]);
  expect(bytes!.toString()).toContain("starting in mars-1 with ****");
  expect(unpacked("hunt/s-seed1.failure.html")).toContain("Host: payments");
});

test(
  "`merge` masks the tokens of a run that it cannot repeat, also those of headers",
  { timeout: 120_000 },
  async () => {
    renameSync(join(cwd, "app.env"), join(cwd, "gone.env"));
    const { stdout } = await command("merge", "hunt/s-seed1.hunt.jsonl", "--out", "merged");
    renameSync(join(cwd, "gone.env"), join(cwd, "app.env"));
    expect(stdout).toContain("echoed ****");
    expect([stdout, ...filesIn("merged").map(unpacked)].join()).not.toMatch(MARKER);
  },
);

test("no export has a token, even once the environment file is gone", { timeout: 120_000 }, async () => {
  const targets = ["html", "site", ...Object.keys(formats)];
  renameSync(join(cwd, "app.env"), join(cwd, "gone.env"));
  const exported = [];
  for (const to of targets) {
    const { code } = await command("export", TRACE, "--to", to, "--out", "shared");
    if (code === 0) exported.push(to);
  }
  renameSync(join(cwd, "gone.env"), join(cwd, "app.env"));
  expect(exported).toEqual(expect.arrayContaining(["html", "site", "zipkin", "parquet", "svg"]));
  expect(leaking(filesIn("shared"))).toEqual([]);
});

test("a kept failure has no token, and still fails", { timeout: 120_000 }, async () => {
  await command("keep", "hunt/s-seed1.failure.yaml", "echo");
  expect(unpacked("regressions/echo.yaml")).toContain("echoed ****");
  expect(filesIn("regressions")).toHaveLength(2);
  expect(leaking(filesIn("regressions"))).toEqual([]);
  const { code, stdout } = await command("run", "regressions/echo.yaml", "--no-trace", "--show-secrets");
  expect([code, stdout]).toEqual([1, expect.stringContaining(FROM_FILE)]);
});

test.each([
  "run s.yaml --log-level debug --verbose",
  "run s.yaml --json",
  `explain ${TRACE} --runs 1`,
  "explain s.yaml --runs 1 --json",
  `logs ${TRACE}`,
  "logs s.yaml --json",
  "shrink hunt/s-seed1.failure.yaml --json",
  "regressions hunt/s-seed1.failure.yaml --nearby 0 --workers 1",
  "hunt s.yaml --runs 1 --json",
  "merge hunt/s-seed1.hunt.jsonl",
])("%s prints asterisks in place of a token", { timeout: 120_000 }, async (words) => {
  const out = words.startsWith("logs") ? [] : ["--out", "printed"];
  const { stdout, stderr } = await command(...words.split(" "), ...out);

  expect(stdout, stderr).toContain("*".repeat(8));
  expect(stdout + stderr).not.toMatch(MARKER);
  expect(leaking(filesIn("printed").filter((path) => /\.(html|yaml|md)$/.test(path)))).toEqual([]);
});

test("the job summary has no token", { timeout: 120_000 }, async () => {
  const env = { GITHUB_STEP_SUMMARY: join(cwd, "summary.md") };
  const { stdout } = await splitbrain([...HUNT, "--out", "github", "--reporter", "github"], { cwd, env });

  expect(unpacked("summary.md")).toContain("echoed");
  expect(unpacked("summary.md").replaceAll("\\", "") + stdout).not.toMatch(MARKER);
});

test("--show-secrets shows them", { timeout: 120_000 }, async () => {
  await command("export", "s.yaml", "--out", "open");
  expect(leaking(filesIn("open"))).toEqual([]);
  rmSync(join(cwd, "open"), { recursive: true });
  await command("export", "s.yaml", "--out", "open", "--show-secrets");
  expect(leaking(filesIn("open"))).toHaveLength(1);

  const { stdout } = await command(...HUNT, "--out", "open", "--reporter", "junit", "--show-secrets");
  expect(stdout).toContain(FROM_FILE);
  expect(unpacked("open/s-seed1.failure.html")).toContain(FROM_HEADER);
});

test("services get no link", async () => {
  const { code, stdout, stderr } = await command("export", "s.yaml", "--to", "link");
  expect([code, stdout, stderr]).toEqual([2, "", expect.stringContaining("a link cannot run services")]);
});

const crashing = folders()({
  "a.env": `TOKEN=${FROM_FILE}\n`,
  "b.env": `TOKEN=${PASSWORD}\n`,
  "api.mjs": `import { createServer } from "node:http";
    createServer(() => { throw new Error("bad token " + process.env.TOKEN); }).listen(80);`,
  "test.mjs": `export const client = () => fetch("http://api/");`,
  "s.yaml": `version: 2
services: { api: { run: ./api.mjs, envFile: ./a.env } }
test: ./test.mjs
duration: 2s
workload: { clients: 1, rate: 5/s }
`,
});

test("a sweep's page has no token of any cell, and git ignores its journal", { timeout: 120_000 }, async () => {
  const vary = "experiment.vary.services.api.envFile=[./a.env, ./b.env]";
  mkdirSync(join(crashing, ".git"));
  await splitbrain(["sweep", "s.yaml", "--set", vary, "--runs", "1", "--workers", "1", "--out", "swept"], {
    cwd: crashing,
  });

  const read = (name: string) => readFileSync(join(crashing, "swept", name), "utf8");
  for (const token of [FROM_FILE, PASSWORD]) expect(read("s-seed1.sweep.jsonl")).toContain(token);
  expect(read("s-seed1.sweep.html")).toContain("bad token ****");
  expect(read("s-seed1.sweep.html")).not.toMatch(MARKER);
  expect(read(".gitignore").split("\n")).toEqual(expect.arrayContaining(["/*.sweep.jsonl", "/*.sweep.json"]));
});

test("merge masks the report of a hunt whose commands it may not run", { timeout: 120_000 }, async () => {
  // A hunt of a real program needs a C compiler, so this is the recorded hunt with a command in its scenario.
  const { header, outcomes } = readJournalFile(join(cwd, "hunt/s-seed1.hunt.jsonl"))!;
  const plan = { ...header.plan, text: header.plan.text.replace("run: ./payments.mjs", "command: sleep 9") };
  const journal = nodeHost.files.openJournal(join(cwd, "commands-seed1.hunt.jsonl"), { ...header, plan }, undefined);
  for (const outcome of outcomes.values()) journal.write({ outcome, atMs: 0 });
  journal.close();

  const { stdout } = await command("merge", "commands-seed1.hunt.jsonl", "--out", "refused");

  expect(stdout).toContain("--allow-commands");
  expect(stdout).toContain(`echoed ${"*".repeat(FROM_FILE.length)}`);
  expect(unpacked("refused/commands-seed1.hunt.html")).not.toContain(FROM_FILE);
});

test("merge warns if neither an older journal nor its scenario names the secrets", { timeout: 120_000 }, async () => {
  const elsewhere = join(cwd, "elsewhere");
  mkdirSync(elsewhere);
  const { header, outcomes } = readJournalFile(join(cwd, "hunt/s-seed1.hunt.jsonl"))!;
  const older = { ...header, secrets: undefined };
  const journal = nodeHost.files.openJournal(join(elsewhere, "s-seed1.hunt.jsonl"), older, undefined);
  for (const outcome of outcomes.values()) journal.write({ outcome, atMs: 0 });
  journal.close();

  const { stderr } = await splitbrain(["merge", "s-seed1.hunt.jsonl"], { cwd: elsewhere });

  expect(stderr).toContain("may show the values of its environment files");
});
