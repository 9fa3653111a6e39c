/** A property, and a hunt of a protocol, begin with the failure that they last saved. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { assertProperty, defineInvariant, defineProtocol, type Value } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

beforeEach(() => {
  vi.stubEnv("SPLITBRAIN_LAST_FAILURE", undefined);
  vi.spyOn(console, "warn").mockImplementation(() => undefined);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

interface State {
  values: Record<string, Value>;
  writes: number;
}

/** One node. Unless it persists its writes, a crash loses them. */
const storeWith = (persists: boolean, declarations: object = {}) =>
  defineProtocol<State>({
    name: "store",
    model: "kv",
    promises: { linearizable: true },
    swarm: { nodes: [1], without: ["retries", "duplicate"] },
    boot: () => ({ values: {}, writes: 0 }),
    durable: ["values", "writes"],
    onMessage: {},
    onRequest: {
      read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
      write(state, request, ctx) {
        state.values[request.key] = request.value;
        state.writes += 1;
        if (persists) ctx.persist();
        ctx.reply(request, { type: "ok" });
      },
    },
    ...declarations,
  });

const STILL_FAILS = "The last saved failure still fails";

/** Returns a function that runs the same test again with an edited protocol. The first search has failed by then. */
async function failedOnce(first = storeWith(false)) {
  const out = emptyFolder();
  const attempt = async (protocol: ReturnType<typeof storeWith>, options: object = {}) => {
    vi.mocked(console.warn).mockClear();
    const ended = await assertProperty(protocol, { out, search: "basic", runs: 30, ...options }).catch(
      (error) => error,
    );
    const warnings: string[] = vi.mocked(console.warn).mock.calls.flat();
    const notes = warnings.filter((text) => text.includes("last saved failure"));
    return { message: String(ended.message ?? ""), runs: ended.runs, notes };
  };

  const { message } = await attempt(first);
  expect(message).toMatch(/was violated[^]*\nFound with seed/);
  return { attempt, file: /^Scenario: (.*)/m.exec(message)![1]! };
}

test("a failure that is not fixed is reported again, and keeps its original", async () => {
  const { attempt, file } = await failedOnce();
  const files = [file, file.replace(".failure.", ".original.")];
  const texts = files.map((path) => readFileSync(path, "utf8"));

  const { message } = await attempt(storeWith(false));
  expect(message).toContain(STILL_FAILS);
  expect(message).toContain(`Scenario: ${file}`);
  expect(files.map((path) => readFileSync(path, "utf8"))).toEqual(texts);
});

const limitedTo = (most: number) =>
  storeWith(true, { invariants: [defineInvariant<State>("few writes", ({ writes }) => writes <= most)] });

test("a fix for only the shrunk run fails in the original, which is shrunk again", slow, async () => {
  const { attempt } = await failedOnce(limitedTo(0));
  const { message } = await attempt(limitedTo(1));
  expect(message).toMatch(new RegExp(`${STILL_FAILS}.* shrunk to 0 faults and 2 operations`));
});

test("after a fix, one line says so, and the search has all its runs", slow, async () => {
  const { attempt, file } = await failedOnce();
  const { runs, notes } = await attempt(storeWith(true), { runs: 5 });
  expect(runs).toBe(5);
  expect(notes).toEqual([expect.stringContaining(`(${file}) no longer fails`)]);
});

test("an invariant that was added since judges it", slow, async () => {
  const { attempt } = await failedOnce();
  expect((await attempt(limitedTo(0))).message).toMatch(new RegExp(`^“few writes” was violated[^]*${STILL_FAILS}`));
});

test("a withdrawn guarantee no longer judges it, and a new one does", slow, async () => {
  const { attempt } = await failedOnce(storeWith(false, { promises: { sequential: true } }));
  const { notes } = await attempt(storeWith(false, { promises: {} }), { runs: 1 });
  expect(notes).toEqual([expect.stringContaining("no longer fails")]);

  // A history that is not sequential is not linearizable either.
  const { message } = await attempt(storeWith(false));
  expect(message).toMatch(new RegExp(`^“linearizable” was violated[^]*${STILL_FAILS}`));
});

test("it is skipped if the protocol now assumes that its fault never happens", slow, async () => {
  const { attempt } = await failedOnce();
  const swarm = { nodes: [1], without: ["retries", "duplicate", "crash", "powerLoss"] };
  const { runs, notes } = await attempt(storeWith(false, { swarm }), { runs: 5 });
  expect(runs).toBe(5);
  expect(notes).toEqual([expect.stringContaining("was skipped")]);
});

test("a seed, other options, the variable and a deleted file each lead to a new search", slow, async () => {
  const { attempt, file } = await failedOnce();
  const notesWith = async (options: object) => (await attempt(storeWith(true), { runs: 1, ...options })).notes;
  expect(await notesWith({})).toHaveLength(1);
  expect(await notesWith({ seed: 1 })).toEqual([]);
  expect(await notesWith({ faults: ["pause"] })).toEqual([]);

  vi.stubEnv("SPLITBRAIN_LAST_FAILURE", "0");
  expect(await notesWith({})).toEqual([]);

  vi.stubEnv("SPLITBRAIN_LAST_FAILURE", undefined);
  rmSync(file);
  expect(await notesWith({})).toEqual([]);
});

test("a hunt of a protocol reports its last failure as no run, until it is fixed", slow, async () => {
  const cwd = emptyFolder();
  const huntWith = async (onRestart: string, ...flags: string[]) => {
    const module = `export default {
      name: "restarting", durable: ["starts"], boot: () => ({ starts: 0 }), onMessage: {}, onRequest: {},
      onStart(state, ctx) { state.starts += 1; ctx.persist(); if (state.starts > 1) { ${onRestart} } },
    };`;
    writeFileSync(join(cwd, "mine.js"), module);
    return splitbrain(["hunt", "./mine.js", "--no-walks", ...flags], { cwd });
  };
  const bug = 'throw new Error("restarted");';
  const [file] = /\S+\.failure\.yaml/.exec((await huntWith(bug, "--runs=10")).stdout)!;

  const again = await huntWith(bug, "--runs=1");
  expect(again.code).toBe(1);
  expect(again.stdout).toMatch(/FAIL: the last saved failure still fails[^]*restarted[^]*verdict=fail runs=0 /);
  expect(again.stdout).toContain(file);
  expect(existsSync(join(cwd, file.replace(".failure.", ".original.")))).toBe(true);
  expect((await splitbrain(["merge", ".splitbrain"], { cwd })).code).toBe(1);

  expect((await huntWith(bug, "--runs=10", "--seed=1")).stdout).toContain("FAIL: 1 failure in");

  const fixed = await huntWith("", "--runs=2");
  expect(fixed.stderr).toContain("no longer fails");
  expect(fixed.stdout).toContain(" runs=2 failures=0 ");
});
