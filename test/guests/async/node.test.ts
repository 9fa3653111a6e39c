import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { definesNode } from "../../../sim/app/load/async-node.node.ts";
import { bundleFile, bundleNode } from "../../../sim/guests/async/bundle.ts";
import { folders, load, moduleOf, simulate } from "./support.ts";

const folderWith = folders();
const nodeOf = (body: string, declaration?: string, files = {}) =>
  load(join(folderWith({ "node.ts": moduleOf(body, declaration), ...files }), "node.ts"));
const SLEEP = "const sleep = (ms) => new Promise((done) => setTimeout(done, ms));";

describe("clocks and randomness", () => {
  test("timers and performance.now follow the steady clock, and Date follows a jump", () => {
    const node = nodeOf(`const show = () => console.log(new Date().toISOString(), performance.now());
      show(); setTimeout(show, 2000); console.log(new Intl.DateTimeFormat().format(), new (new Date().constructor)().getTime());`);
    const { lines } = simulate(node, { faults: [{ at: "1s", skew: { nodes: "n1", by: "-1h" } }] });
    expect(lines).toEqual([
      "2025-01-01T00:00:00.000Z 0",
      `1/1/2025 ${Date.UTC(2025, 0, 1)}`,
      "2024-12-31T23:00:02.000Z 2000",
    ]);
  });

  test("randomness depends on the seed, the node and the boot, and every boot has fresh globals", () => {
    const node = nodeOf(`globalThis.boots = (globalThis.boots ?? 0) + 1;
      console.log(boots, Math.random(), crypto.randomUUID());`);
    const linesFor = (seed: number) =>
      simulate(node, { seed, nodes: 2, faults: [{ at: "1s", for: "1s", crash: "n1" }] }).lines;
    expect(linesFor(1)).toEqual(linesFor(1));
    expect(new Set([...linesFor(1), ...linesFor(2)]).size).toBe(6);
    expect(linesFor(1).map((line) => line[0])).toEqual(["1", "1", "1"]);
  });

  test("time passes in a loop over setImmediate", () => {
    const node = nodeOf(`let done = false; setTimeout(() => (done = true), 5);
      while (!done) await new Promise(setImmediate); console.log(performance.now());`);
    expect(simulate(node).lines).toEqual(["5"]);
  });
});

describe("the node's interface", () => {
  test("messages are copied, with bytes, Maps and Sets", () => {
    const node =
      nodeOf(`const sent = { type: "SYN", bytes: Uint8Array.of(1), map: new Map([[1n, new Set("a")]]), no: undefined };
      if (node.id === "n1") { node.send("n2", sent); sent.map.clear(); return; }
      const { from, message } = await node.receive();
      console.log(from, message.type, message.bytes, message.map, Object.keys(message) instanceof Array, "no" in message);`);
    expect(simulate(node, { nodes: 2 }).lines).toEqual([
      "n1 SYN <Buffer 01> Map(1) { 1n => Set(1) { 'a' } } true false",
    ]);
  });

  test("requests wait for their handler, and end as it says", () => {
    const node = nodeOf(
      `${SLEEP} await sleep(150);
      node.onRequest("read", async () => (node.id === "n1" ? node.redirect("n2") : 7));
      node.onRequest("cas", () => { throw node.fail("mismatch"); });
      node.onRequest("write", () => node.unknown());`,
      '{ model: "kv" }',
    );
    const script = ["read", "cas", "write"].map((f, at) => ({ at: `${at + 0.1}s`, client: "c1", [f]: "k1", to: "n1" }));
    const { history } = simulate(node, { nodes: 2, workload: { clients: 1, script } });
    const ends = history.filter(({ type }) => type !== "invoke");
    expect(ends.map(({ f, type }) => `${f} ${type}`)).toEqual(["read ok", "cas fail", "write info"]);
    expect(ends[0]?.value).toBe(7);
  });

  test("invariants see shown state that is changed in place", () => {
    const node = nodeOf(
      `const seen = new Map([["list", []]]); node.show(() => ({ seen })); setInterval(() => seen.get("list").push(1), 1000);`,
      `{ invariants: [{ name: "short", summary: "", begin: () => ({}), onChange: (_, node, view) =>
          view.shown(node).seen.list.length > 2 ? { message: "too long", nodes: [node] } : undefined }] }`,
    );
    expect(simulate(node).violations).toMatchObject([{ invariant: "short", at: "3s" }]);
  });

  test("a module can declare its own model", () => {
    const source = `import { defineModel, defineNode } from "splitbrain";
      const model = defineModel({ name: "tickets", initial: { last: 0 },
        next: ({ last }, { output, outcome }) => (outcome === "info" || output === last + 1 ? [{ last: last + 1 }] : []) });
      export default defineNode({ model }, (node) => { let last = 0; node.onRequest("take", () => (last += 1)); });`;
    const node = load(join(folderWith({ "node.ts": source }), "node.ts"));
    const scenario = {
      duration: "1s",
      workload: { clients: 2, rate: "20/s", keys: { count: 1 } },
      expect: { linearizable: true },
    };
    expect([1, 2].map((nodes) => simulate(node, { ...scenario, nodes }).verdict)).toEqual(["pass", "fail"]);
  });

  test("a script's main guard holds only once process.argv names the module", () => {
    const files = { "main.cjs": "#!/usr/bin/env node\nconsole.log(require.main === module);" };
    const bodies = ["", "process.argv[1] = import.meta.filename;"].map(
      (first) => `${first} await import("./main.cjs");`,
    );
    expect(bodies.flatMap((body) => simulate(nodeOf(body, undefined, files)).lines)).toEqual(["false", "true"]);
  });

  test("a bundle that was saved as a file runs without its sources", () => {
    const bundle = bundleNode(join(folderWith({ "node.ts": moduleOf('\nthrow new Error("saved");') }), "node.ts"));
    const saved = load(join(folderWith({ "saved.mjs": bundleFile(bundle) }), "saved.mjs"));
    expect(simulate(saved).violations[0]?.message).toContain("node.ts:2:7");
  });
});

describe("crashes", () => {
  const helper = { "lib/helper.ts": "export function lastOf(list?: number[]) {\n  return list!.at(-1);\n}" };
  const cases = {
    "an exception in a timer": [
      'const { lastOf } = await import("./lib/helper.ts"); setTimeout(() => lastOf(), 10);',
      /^n1 crashed with an uncaught exception: TypeError: .*, at lastOf \(lib\/helper\.ts:2:16\), at .*node\.ts:1:/,
    ],
    "a rejected main function": ['\nthrow new Error("boom");', /unhandled rejection: Error: boom, at .*node\.ts:2:7/],
    "a forgotten await": [
      'const f = async () => { await 1;\nthrow new Error("lost"); }; f();',
      /rejection: Error: lost.*:2:7/,
    ],
    "a rejection that is handled too late": [
      'const p = Promise.reject("late"); setImmediate(() => p.catch(Object));',
      /unhandled rejection: late$/,
    ],
    "a rejection inside an API": ['void fetch("http://n1:1/");', /fetch failed \(connect ECONNREFUSED 10\.0\.0\.1:1\)/],
    "process.exit": ["try { process.exit(3); } finally { console.log('after'); }", /^n1 called process\.exit\(3\)/],
    "an endless loop": [
      "setTimeout(() => {\nfor (;;) try { while (true); } catch {} }, 1);",
      /endless loop: .*node\.ts:2:/,
    ],
    "an endless loop without braces": [
      "let n = 0;\nfor (let i = 0; i < 1; i *= 2) n ^= 1;",
      /endless loop: .*node\.ts:2:/,
    ],
    "an endless chain of promises": ["\nwhile (true) await null;", /endless loop: 2,000,000 promise/],
    "a busy wait": ["const end = Date.now() + 5;\nwhile (Date.now() < end) {}", /busy.*node\.ts:2:/],
  } as const;

  test.each(Object.entries(cases))("%s crashes the node, after its earlier output", (_, [body, message]) => {
    const { verdict, violations, lines } = simulate(nodeOf(`console.log("before"); ${body}`, undefined, helper));
    expect(verdict).toBe("fail");
    expect(violations.map((one) => one.message)).toEqual([expect.stringMatching(message)]);
    expect(lines).toEqual(["before", expect.stringMatching(/^n1 /)]);
  });
});

describe("what is not simulated", () => {
  const dependency = {
    "node_modules/shell/index.js": 'const cp = require("child_process");\nexports.run = () => cp.execSync("true");',
  };

  test("a module may be imported, and is refused at the line that uses it", () => {
    const files = {
      "db.mjs": 'import { Worker } from "node:worker_threads";\nexport const start = () => new Worker("a");',
    };
    expect(simulate(nodeOf('await import("./db.mjs");', undefined, files)).verdict).toBe("pass");
    expect(() => simulate(nodeOf('(await import("./db.mjs")).start();', undefined, files))).toThrow(
      /db\.mjs:2:28: an async node cannot use `worker_threads\.Worker`/,
    );
  });

  test("a package may import it, and is refused when it calls it", () => {
    expect(simulate(nodeOf('await import("shell");', undefined, dependency)).verdict).toBe("pass");
    expect(() => simulate(nodeOf('(await import("shell")).run();', undefined, dependency))).toThrow(
      /node_modules[/\\]shell[/\\]index\.js:2:24: an async node cannot use `node:child_process\.execSync`/,
    );
  });

  test("a call is refused even if the code catches the error", () => {
    const node = nodeOf('const fs = await import("node:fs");\ntry { fs.watch("."); } catch {}');
    expect(() => simulate(node)).toThrow(/node\.ts:2:\d+: an async node cannot use `fs\.watch`/);
  });

  test("a file in UTF-16 is named as such", () => {
    const folder = folderWith({ "node.ts": moduleOf('await import("./server.js");') });
    writeFileSync(join(folder, "server.js"), "\ufeffconsole.log(1);", "utf16le");
    expect(() => load(join(folder, "node.ts"))).toThrow(/server\.js:1:1: this file is saved as UTF-16/);
  });

  test("a module is an async node if a file that it imports calls defineNode", () => {
    const folder = folderWith({
      "node.ts": 'import { make } from "./make.ts";\nexport default make();',
      "make.ts": 'import { defineNode } from "splitbrain";\nexport const make = () => defineNode(() => {});',
    });
    expect(definesNode(join(folder, "node.ts"))).toBe(true);
  });

  test.each([
    ['import "splitbrain";\nthrow new Error("early");', /node\.ts:2:7: the module did not load: .*Error: early/],
    ["export default 1;", /does not call defineNode/],
    [moduleOf("", "{ onMessage: {} }"), /cannot declare `onMessage`/],
    [moduleOf("", "{ promises: { linearisable: true } }"), /linearisable/],
    [moduleOf('await import("absent");'), /Could not resolve "absent"/],
  ])("a mistake in the module is an input error: %s", (source, message) => {
    expect(() => load(join(folderWith({ "node.ts": source }), "node.ts"))).toThrow(message);
  });
});
