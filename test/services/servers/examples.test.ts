// @module-tag programs
/** The examples, as a user runs them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { dated, isNightly, sampled, slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { installPackages, projects, serverTest } from "./support.ts";

const project = projects();

serverTest("explain lists a lost update's statements and lock wait, from a trace and without a server", async () => {
  const cwd = project();
  expect((await splitbrain(["new", "example", "lost-update"], { cwd })).stdout).toContain("services.api.env.FIXED=1");
  const script = ["c1", "c2"].map((client) => ({ at: "10ms", client }));
  const settings = [`workload=${JSON.stringify({ clients: 2, script })}`, "duration=1s", "network.latency=1ms"];
  const args = ["run", "lost-update/scenario.yaml", "--json", ...settings.flatMap((one) => ["--set", one])];
  const { code, stdout } = await splitbrain(args, { cwd });
  expect(code).toBe(1);
  writeFileSync(join(cwd, "postgres"), "");
  const env = { SPLITBRAIN_POSTGRES: join(cwd, "postgres") };
  const explained = await splitbrain(["explain", JSON.parse(stdout).files.trace, "--format", "markdown"], { cwd, env });
  const text = explained.stdout.replaceAll("\\", "");
  expect(text).toContain("A and B both read balance = 0 at api.js:15, then both wrote balance = 10 at api.js:16.");
  expect(text.match(/WHERE id = 1 → balance = 0 \| api.js:15 ← api.js:28/g)).toHaveLength(2);
  expect(text.match(/WHERE id = \$1 \[1\] ⇒ 1 row: \(balance = 0\)/g)).toHaveLength(2);
  expect(text).toMatch(/waits for a row of accounts in db, behind api-\d/);
  expect(text).toContain("cannot be rerun here");
});

serverTest("a commit without a reply shows in explain, and exported spans are named after statements", async () => {
  const cwd = project();
  await splitbrain(["new", "example", "lost-update"], { cwd });
  const workload = { clients: 2, script: ["c1", "c2"].map((client) => ({ at: "10ms", client })) };
  const faults = [{ when: "postgres.commit", nth: 2, for: "10ms", kill: "db" }];
  const settings = [`workload=${JSON.stringify(workload)}`, `faults=${JSON.stringify(faults)}`, "duration=2s"];
  const sets = [...settings, "network.latency=1ms"].flatMap((one) => ["--set", one]);
  const { stdout } = await splitbrain(["run", "lost-update/scenario.yaml", "--json", ...sets], { cwd });
  const { trace } = JSON.parse(stdout).files;
  writeFileSync(join(cwd, "postgres"), "");
  const env = { SPLITBRAIN_POSTGRES: join(cwd, "postgres") };
  const explained = await splitbrain(["explain", trace, "--format", "markdown"], { cwd, env });
  expect(explained.stdout.replaceAll("\\", "").match(/COMMIT ⇒ [^|\n]*\w\)?/g)).toEqual([
    "COMMIT ⇒ COMMIT",
    "COMMIT ⇒ committed (no reply was sent)",
  ]);
  const exported = await splitbrain(["export", trace, "--to", "otlp", "--quiet"], { cwd });
  const spans = readFileSync(resolve(cwd, exported.stdout.trim()), "utf8");
  expect(spans.match(/"name":"UPDATE"/g)).toHaveLength(2);
  expect(spans).toContain('{"key":"db.query.text","value":{"stringValue":"BEGIN"}}');
  expect(spans).toContain('"name":"SQLQueryReply"');
  expect(spans).not.toContain('"name":"TCP"');
});

const examples = [
  ["lost-update", "api", "after deposits of"],
  ["double-payment", "api", "was paid"],
  ["missing-outbox", "api", "was never queued"],
  ["expired-lock", "api", "two invoices have the number"],
  ["stalled-job", "worker", "was credited twice"],
  ["oversold-tickets", "api", "was sold twice"],
] as const;

for (const [name, service, message] of isNightly ? examples : []) {
  serverTest(`a hunt finds the bug in ${name}, and none with its fix`, async () => {
    const cwd = project();
    await splitbrain(["new", "example", name], { cwd });
    const hunt = ["hunt", `${name}/scenario.yaml`, "--json", "--runs"];
    const [failure] = JSON.parse((await splitbrain([...hunt, "100"], { cwd })).stdout).failures;
    expect(failure).toMatchObject({ message: expect.stringContaining(message), reproduced: true });
    const fixed = [`${sampled(10, 100)}`, "--seed", `${dated(1)}`, "--set", `services.${service}.env.FIXED=1`];
    const { code, stdout } = await splitbrain([...hunt, ...fixed], { cwd });
    expect(code, stdout).toBe(0);
  });
}

test("offline-sync's report shows the pull that skips a change, and its fix passes", slow, async () => {
  const parent = emptyFolder();
  await splitbrain(["new", "example", "offline-sync"], { cwd: parent });
  const cwd = join(parent, "offline-sync");
  installPackages(cwd);
  const faults =
    "faults=[{ at: 1s, for: 3s, isolate: device-1 }, { when: sent(WebSocket push), for: 1ms, pause: emitter }]";
  const run = ["run", "scenario.yaml", "--set", faults, "--set", "workload.until=4s"];
  const { code, stdout } = await splitbrain(run, { cwd });
  expect(code).toBe(1);
  expect(stdout).toMatch(/relay→device-1 .*\(never arrives\)[^]*device-1→relay \{"type":"pull","after":[1-9]/);
  expect((await splitbrain([...run, "--set", "services.device.env.FIXED=1"], { cwd })).code).toBe(0);
});

test("a hunt's report lists the WebSocket messages", slow, async () => {
  const parent = emptyFolder();
  await splitbrain(["new", "example", "offline-sync"], { cwd: parent });
  const cwd = join(parent, "offline-sync");
  installPackages(cwd);
  const relay = `import { hostname } from "node:os";
    import { WebSocket, WebSocketServer } from "ws";
    new WebSocketServer({ port: 80 });
    if (hostname() === "relay-2") new WebSocket("ws://relay-1").on("open", function () { this.send("hello"); });`;
  writeFileSync(join(cwd, "relay.js"), relay);
  const check = `export async function check() {
    await new Promise((resolve) => setTimeout(resolve, 100));
    throw new Error("diverged");
  }`;
  writeFileSync(join(cwd, "test.js"), check);
  writeFileSync(
    join(cwd, "s.yaml"),
    "{ version: 1, services: { relay: { run: ./relay.js, count: 2 } }, test: ./test.js, duration: 5s }",
  );
  const { stdout, stderr } = await splitbrain(["hunt", "s.yaml", "--runs", "1", "--workers", "1"], { cwd });
  expect(stdout, stderr).toMatch(/WebSocket messages:[^]*relay-2→relay-1 .*hello/);
});
