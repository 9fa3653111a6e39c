import { describe, expect, it } from "vitest";
import type { Executor } from "../../sim/campaign/jobs/executor.ts";
import { withoutResult } from "../../sim/campaign/jobs/outcome.ts";
import { analyse, type MutationJob } from "../../sim/campaign/mutation/analysis.ts";
import { generateMutations } from "../../sim/campaign/mutation/generate.node.ts";
import { instrument } from "../../sim/campaign/mutation/instrument.ts";
import { shuffled, type Mutation } from "../../sim/campaign/mutation/mutation.ts";
import { reach, Switchboard, SWITCHBOARD } from "../../sim/campaign/mutation/switchboard.ts";

async function mutationsOf(files: { [name: string]: string }): Promise<Mutation[]> {
  const sources = Object.entries(files).map(([name, text]) => ({ name, text }));
  return (await generateMutations(sources, ["mine"])).flatMap(({ mutations }) => mutations);
}

const changeOf = ({ line, original, replacement }: Mutation): string => `${line}: ${original} → ${replacement}`;

describe("generated mutations", () => {
  it("drop statements and durable fields, flip conditions and are off by one", async () => {
    const text = `export default { name: "mine", durable: ["term"] as const, onMessage: { Vote(state, m, from, ctx) {
  if (m.term < state.term) return ctx.send(from, m);
  state.next = m.index + 1;
  ctx.persist();
} } };`;
    expect((await mutationsOf({ "a.ts": text })).map(changeOf)).toEqual([
      '1: "term" → ',
      "2: m.term < state.term → true",
      "2: m.term < state.term → false",
      "2: m.term < state.term → m.term <= state.term",
      "2: m.term < state.term → m.term >= state.term",
      "2: ctx.send(from, m) → ",
      "3: state.next = m.index + 1 → ",
      "3: m.index + 1 → m.index - 1",
      "3: 1 → 0",
      "4: ctx.persist() → ",
    ]);
  });

  it("leave checks, logging, other protocols and the helpers that only those use alone", async () => {
    const mutations = await mutationsOf({
      "index.ts": `import { checks as invariants } from "./checks.ts";
import * as helpers from "./helpers.ts";
function onPing(state, m, from, ctx) {
  if (m.late) ctx.emit("late", { by: m.at - 1 });
  // mutate-ignore: a statistic.
  helpers.count(state);
  return helpers.shared(state);
}
export const mine = defineProtocol({ name: "mine", onMessage: { Ping: onPing }, invariants, inspect: (s) => !s.a });
import * as unrelated from "./unrelated.js";
export const other = defineProtocol({ name: "other", onMessage: { Ping: helpers.foreign, Pong: unrelated.shared } });`,
      "checks.ts": `import { shared, checking } from "./helpers.ts";
export const checks = [{ onChange: (s) => shared(s) && checking(s) }];`,
      "unrelated.ts": "export const shared = (s) => !s.unrelated;",
      "helpers.ts": `export const shared = (s) => !s.shared;
export const checking = (s) => !s.checking;
export const foreign = (s) => !s.foreign;
export const count = (s) => !s.count;`,
    });
    expect(mutations.map(({ file, original }) => `${file} ${original}`)).toEqual([
      "helpers.ts !s.shared",
      "helpers.ts !s.count",
    ]);
  });

  it("are sampled in an order that depends on the seed and survives edits elsewhere", async () => {
    const body = "function f(a, b) { a(); b(); a(); return a < b || a + b > 2; }";
    const order = async (text: string, seed: number): Promise<string[]> =>
      shuffled(await mutationsOf({ "a.ts": text }), seed).flatMap(({ original, column, replacement }) =>
        original === "z()" ? [] : [`${column} ${replacement}`],
      );
    expect(await order(`function g() { z(); }\n${body}`, 1)).toEqual(await order(body, 1));
    expect(await order(body, 2)).not.toEqual(await order(body, 1));
  });
});

describe("instrumented source", () => {
  // No semicolons, CRLF, comments around an operator, a labelled loop, an optional chain and a dangling else.
  const text = `function f(a, b) {
  const out = { durable: ["x", "y"], 1: "é😀", seen: [] }
  out.seen.push(a)
  if((a) /* < */ <(b))out.seen.push(1)
  else out.seen.push(-b)
  outer: for (let i = 0; i <= a; i++) { do { if (i === b) continue outer; out.i = i } while (i > 9) }
  out.some = out.missing?.filter((x) => x).length ?? Math.min(a, b)
  out.some += a >= b && !(a > 1) ? 1 : 2
  return out
}`.replaceAll("\n", "\r\n");
  const inputs = [0, 1, 2].flatMap((a) => [0, 1, 2].map((b) => [a, b] as const));
  const board = new Switchboard();

  function call(source: string, input: readonly number[]): unknown {
    try {
      return new Function(SWITCHBOARD, `${source}; return f`)(board)(...input);
    } catch (error) {
      return (error as Error).message === "endless loop" ? "endless" : (error as Error).name;
    }
  }

  /** The mutant as an ordinary edit of the text. */
  function patched({ start, end, replacement, operator }: Mutation): string {
    const code = operator === "DurableField" ? "...[]" : ` Array.of(${replacement || "undefined"})[0]`;
    return text.slice(0, start) + code + text.slice(end);
  }

  it("behaves like the edited source, and like the original wherever it records no infection", async () => {
    const [file] = await generateMutations([{ name: "f.js", text }], []);
    const { mutations } = file!;
    const source = instrument(file!, new Map(mutations.map((mutation, id) => [mutation, id])));
    const endless = new Set<string>();
    const levels = new Set<number>();
    for (const input of inputs) {
      board.reset(mutations.length);
      const original = call(text, input);
      expect(call(source, input)).toEqual(original);
      const { reached } = board;
      mutations.forEach((mutation, id) => {
        board.reset(mutations.length, id);
        const result = call(source, input);
        levels.add(Number(reached[id]));
        if (result === "endless") endless.add(changeOf(mutation));
        else expect([changeOf(mutation), result]).toEqual([changeOf(mutation), call(patched(mutation), input)]);
        if (Number(reached[id]) !== reach.infected) expect(result).toEqual(original);
      });
    }
    expect(levels).toEqual(new Set(Object.values(reach)));
    expect([...endless].sort()).toEqual(["6: i > 9 → i <= 9", "6: i++ → i--"]);
  });
});

describe("the analysis", () => {
  /** By seed. Mutant 0 is never executed, 1 never infects, and 2 and 3 infect some runs. The original fails seed 3. */
  const reached = ["0102", "0122", "0122", "0102", "0122", "0122"];

  async function analysed(isOver: (jobs: number) => boolean) {
    const jobs: MutationJob[] = [];
    const executor: Executor = {
      width: 1,
      close: async () => {},
      async run(given) {
        const job = given as MutationJob;
        jobs.push(job);
        const fails = job.seed === 3 || (job.active === 2 && job.seed === 5);
        const failures = fails ? [{ name: "safety", message: "", shape: "", event: 0 }] : [];
        return {
          ...withoutResult(job, { kind: fails ? "fail" : "pass" }),
          failures,
          events: 10,
          reached: reached[job.seed - 1],
        };
      },
    };
    const options = {
      mutations: 4,
      firstSeed: 1,
      runs: 6,
      runsPerMutant: 3,
      isOver: () => isOver(jobs.length),
      onProgress() {},
    };
    return {
      ...(await analyse(executor, options)),
      hunted: jobs.slice(6).map(({ active, seed }) => `${active}@${seed}`),
    };
  }

  it("gives a mutant only the passing runs that it infects, until it is caught or its budget ends", async () => {
    const { verdicts, hunted } = await analysed(() => false);
    expect(hunted).toEqual(["2@2", "2@5", "3@1", "3@2", "3@4"]);
    expect(verdicts.map(({ status }) => status)).toEqual(["not-executed", "survived", "caught", "survived"]);
    expect(verdicts[2]?.caught).toMatchObject({ by: "safety", seed: 5, afterRuns: 5, afterEvents: 50 });
  });

  it("catches a mutant that takes the verdict from most runs, but not from every third", async () => {
    const run = async (job: any) => {
      const isUnknown = job.active === 0 || (job.active === 1 && job.seed % 3 === 0);
      return { ...withoutResult(job, { kind: isUnknown ? "unknown" : "pass" }), reached: "22" };
    };
    const options = { mutations: 2, firstSeed: 1, runs: 12, runsPerMutant: 12, isOver: () => false, onProgress() {} };
    const { verdicts } = await analyse({ width: 1, close: async () => {}, run }, options);
    expect(verdicts.map(({ runs, caught }) => [runs, caught?.by])).toEqual([
      [3, "no verdict"],
      [12, undefined],
    ]);
  });

  it("does not count a mutant whose hunt was cut short as a survivor", async () => {
    expect((await analysed((jobs) => jobs >= 9)).verdicts).toHaveLength(3);
  });
});
