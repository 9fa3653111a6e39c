/** `splitbrain debug` for a protocol, with a debugger that attaches over loopback as an editor does. */
import { once } from "node:events";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { SourceMap, type SourceMapping } from "node:module";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { transform } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { slow } from "../cases.ts";
import { InspectorClient, type Json } from "../services/debug/clients.ts";
import { emptyFolder, outcomeOf, printed, root, splitbrain, start, startProgram } from "./cli.ts";

/** It forgets to persist. Its first line is line 1. */
const STORE = `import { defineProtocol, type Value } from "splitbrain";

interface State {
  values: Record<string, Value>;
}

export default defineProtocol<State>({
  name: "store",
  model: "kv",
  promises: { linearizable: true },
  boot: () => ({ values: {} }),
  durable: ["values"],
  onMessage: {},
  onRequest: {
    read(state, request, ctx) {
      if (ctx.self !== "n1") return ctx.reply(request, { type: "redirect", to: "n1" });
      ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null });
    },
    write(state, request, ctx) {
      if (ctx.self !== "n1") return ctx.reply(request, { type: "redirect", to: "n1" });
      state.values[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
});`;

const LOST_WRITE = `version: 2
protocol: ./store.ts
nodes: 2
faults: [{ at: 3s, for: 100ms, crash: n1 }]
workload:
  script:
    - { at: 1s, client: c1, to: n1, write: x, value: 7 }
    - { at: 2s, client: c1, to: n1, write: y, value: 8 }
    - { at: 4s, client: c1, to: n1, read: x }`;

const VARIANT = `import { protocols } from "splitbrain";
const { raft } = protocols;
const isFreeToVote = (state: unknown) => {
  return state !== undefined;
};
export default { ...raft, name: "generous", rules: { ...raft.rules, isFreeToVote } };`;

function project(): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "store.ts"), STORE);
  writeFileSync(join(cwd, "s.yaml"), LOST_WRITE);
  return cwd;
}

/** The words of the `debug` command in a report. */
const offeredIn = (report: string): string[] => /splitbrain (debug .*)/.exec(report)![1]!.split(" ");

/** Attaches, evaluates `expression` at the pause, and detaches, which lets the run end. */
async function pauseOf(cwd: string, words: readonly string[], expression: string) {
  const child = start([...words, "--port", "0"], { cwd });
  const outcome = outcomeOf(child);
  const listening = await printed(child, "stderr", /ws:\/\/127\.0\.0\.1:\d+\//);
  const client = await InspectorClient.open(Number(/127\.0\.0\.1:(\d+)/.exec(listening)![1]));
  const eventOf = async (name: string, fits = (_: Json) => true): Promise<Json> =>
    (await client.next(({ method, params }) => method === name && fits(params))).params;

  await client.ask("Debugger.enable");
  await client.ask("Runtime.runIfWaitingForDebugger");
  const [{ callFrameId, location }] = (await eventOf("Debugger.paused")).callFrames;
  const { sourceMapURL } = await eventOf("Debugger.scriptParsed", ({ scriptId }) => scriptId === location.scriptId);
  const map = new SourceMap(JSON.parse(Buffer.from(sourceMapURL.split(",")[1], "base64").toString()));
  const { originalSource, originalLine } = map.findEntry(location.lineNumber, location.columnNumber) as SourceMapping;
  const { result } = await client.ask("Debugger.evaluateOnCallFrame", { callFrameId, expression, returnByValue: true });

  client.close();
  return { file: fileURLToPath(originalSource), line: originalLine + 1, value: result.value, ...(await outcome) };
}

test("the command that a failure prints stops at the first line of the handler that read the lost value", async () => {
  const cwd = project();
  const { stdout } = await splitbrain(["run", "s.yaml"], { cwd });
  expect(await pauseOf(cwd, offeredIn(stdout), "[ctx.self, request.key, state.values]")).toMatchObject({
    file: join(cwd, "store.ts"),
    line: 16,
    value: ["n1", "x", {}],
    code: 0,
    stderr: expect.stringContaining("Stopped in n1's onRequest.read, at 4."),
  });

  const explained = await splitbrain(["explain", "s.yaml", "--runs", "0"], { cwd });
  expect(offeredIn(explained.stdout)).toEqual(offeredIn(stdout));

  const ofTrace = [".splitbrain/s-seed1.trace", "--set", "protocol=./store.ts"];
  const explainedTrace = await splitbrain(["explain", ...ofTrace, "--runs", "0"], { cwd });
  const event = offeredIn(stdout).at(-1);
  expect(offeredIn(explainedTrace.stdout)).toEqual(["debug", ofTrace[0], "--at", event, ...ofTrace.slice(1)]);
});

test.each([
  ["a trace, at its failure", [".splitbrain/s-seed1.trace"], "request.f", 16, "read"],
  ["a time, before the handler has changed the state", ["s.yaml", "--at", "2s"], "state.values", 20, { x: 7 }],
  ["a node's first boot", ["s.yaml", "--at", "0s", "--on", "n2"], "1", 11, 1],
])("it stops for %s", slow, async (_, words, expression, line, value) => {
  const cwd = project();
  await splitbrain(["run", "s.yaml"], { cwd });
  expect(await pauseOf(cwd, ["debug", ...words], expression)).toMatchObject({ line, value, code: 0 });
});

test("in a variant, it passes over the bundled handlers, and stops in the replaced rule", slow, async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "variant.ts"), VARIANT);
  writeFileSync(join(cwd, "s.yaml"), "{ version: 2, protocol: ./variant.ts, duration: 1s, workload: { clients: 0 } }");
  expect(await pauseOf(cwd, ["debug", "s.yaml", "--at", "0s"], "typeof state")).toMatchObject({
    file: join(cwd, "variant.ts"),
    line: 4,
    value: "object",
    stderr: expect.stringMatching(/Stopped in n\d's onMessage\.\w*Vote,/),
  });
});

test("a hunt's failure prints a command that stops in its shrunk run", slow, async () => {
  const cwd = project();
  const { stdout } = await splitbrain(["hunt", "./store.ts"], { cwd });
  expect(await pauseOf(cwd, offeredIn(stdout), "state.values")).toMatchObject({ line: 16, value: {}, code: 0 });
});

test("a property's failure prints one too", slow, async () => {
  const cwd = emptyFolder();
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(root, join(cwd, "node_modules/splitbrain"), "junction");
  writeFileSync(join(cwd, "store.mjs"), (await transform(STORE, { loader: "ts" })).code);
  const property = `import { assertProperty } from "splitbrain";
    import store from "./store.mjs";
    await assertProperty(store, { seed: 1 }).catch(({ message }) => console.log(message));`;
  writeFileSync(join(cwd, "store.test.mjs"), property);

  const { stdout } = await outcomeOf(startProgram(process.execPath, ["store.test.mjs"], cwd));
  expect(await pauseOf(cwd, offeredIn(stdout), "[request.f, state.values]")).toMatchObject({
    file: join(cwd, "store.mjs"),
    value: ["read", {}],
  });
});

test("a bundled protocol's failure prints no such command", slow, async () => {
  const cwd = emptyFolder();
  const staleRead = `version: 2
protocol: lww-register
faults: [{ at: 500ms, for: 2s, isolate: n2 }]
workload: { script: [{ at: 1s, client: c1, to: n1, write: x, value: 7 }, { at: 2s, client: c2, to: n2, read: x }] }
expect: { linearizable: true }`;
  writeFileSync(join(cwd, "s.yaml"), staleRead);
  const { stdout } = await splitbrain(["explain", "s.yaml", "--runs", "0"], { cwd });
  expect(stdout).toContain("In short");
  expect(stdout).not.toContain("splitbrain debug");
});

test.each([
  [["--on", "n9"], "there is no node 'n9'"],
  [["--at", "99999"], "no handler calls your code from event 99999 on"],
  [["--at", "1s", "--on", "n2"], "no handler calls your code on n2 from 1s on"],
  [["--set", "faults=[]"], "this run does not fail"],
  [["--stacks"], "--stacks applies only to real programs"],
  [["--", "ls"], "a protocol's node cannot run a command"],
])("debug %j is refused", async (words, message) => {
  const { code, stderr } = await splitbrain(["debug", "s.yaml", ...words], { cwd: project() });
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test("a port that is in use is an error", slow, async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;

  const words = ["debug", "s.yaml", "--at", "1s", "--port", String(port)];
  const { code, stderr } = await splitbrain(words, { cwd: project(), isApart: true });
  expect([code, stderr]).toEqual([2, expect.stringContaining(`port ${port} of 127.0.0.1 cannot be used`)]);
});

test("Ctrl-C ends the wait for a debugger", slow, async () => {
  const child = start(["debug", "s.yaml", "--at", "1s", "--port", "0"], { cwd: project() });
  await printed(child, "stderr", /Debugger listening/);
  child.kill("SIGINT");
  expect((await outcomeOf(child)).code).toBe(130);
});
