import { expect, test } from "vitest";
import { ms } from "../../sim/kernel/time.ts";
import { applyChange, type Shown } from "../../sim/trace/change.ts";
import { Fingerprint } from "../../sim/world/observe/fingerprint.ts";
import { slow } from "../cases.ts";
import { build, fault, puppet, run, type Act } from "./build.ts";

const at = (...acts: Act[]): [number, Act][] => acts.map((act, index) => [ms(10 * (index + 1)), act]);
const violationsOf = (boot: () => object, ...acts: Act[]): string[] =>
  run(puppet({ n1: at(...acts) }, { boot }), { nodes: 1, duration: ms(100) }).world.watch.violations.map(
    ({ message }) => message,
  );

const put: Act = (state) => (state.lists.a = [1]);
const push: Act = (state) => state.lists.a.push(2);
const deep: Act = (state) => (state.tree.a.b.c = 1);

test("what stands in a record or array cannot be changed in place by a later handler", () => {
  expect(violationsOf(() => ({ lists: {} }), put, push)).toEqual([
    expect.stringMatching(/^n1's onTimer\.act threw TypeError: .*replace the value with a modified copy\)/),
  ]);
  expect(violationsOf(() => ({ lists: { a: [] } }), push)).toEqual([expect.stringContaining("frozen")]);
  expect(violationsOf(() => ({ tree: { a: { b: { c: 0 } } } }), deep)).toEqual([expect.stringContaining("frozen")]);
  expect(
    violationsOf(
      () => ({ rows: [{ n: 0 }] }),
      (state) => (state.rows[0].n = 1),
    ),
  ).toEqual([expect.stringContaining("frozen")]);
});

test("records and arrays themselves change in place, and what a handler has made it may finish", () => {
  const finish: Act = (state) => {
    state.lists.a = [];
    state.lists.a.push(1);
  };
  expect(
    violationsOf(
      () => ({ lists: {}, order: [] as number[] }),
      put,
      finish,
      (state) => state.order.push(1),
      (state) => delete state.lists.a,
      (state) => state.order.push(2),
    ),
  ).toEqual([]);
});

test("it shows in a large state as well, and whether or not the world was copied", () => {
  const many = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`k${index}`, 0]));
  const rest: Act[] = Array.from({ length: 250 }, () => () => {});
  const script = { n1: [put, ...rest, push].map((act, index): [number, Act] => [ms(index + 1), act]) };
  const { world } = build(puppet(script, { boot: () => ({ lists: { ...many } }), inspect: () => ({}) }), { nodes: 1 });
  world.runUntil(ms(50));
  const copy = world.copy();
  for (const one of [world, copy]) {
    one.runUntil(ms(300));
    expect(one.watch.violations.map(({ time }) => time)).toEqual([ms(252)]);
  }
});

test("a large record is shown, saved, restored and compared as a small one is", slow, () => {
  const keys = 300;
  const write: Act = (state, ctx) => {
    for (let at = 0; at < 5; at += 1) state.values[`k${(state.next * 7) % keys}`] = state.next++;
    ctx.persist();
  };
  const protocol = puppet(
    {
      n1: Array.from({ length: 500 }, (_, at): [number, Act] => [
        ms(at + 1),
        at === 420 ? (state) => delete state.values.k7 : write,
      ]),
    },
    {
      boot: () => ({ values: {}, next: 0 }),
      durable: ["values", "next"],
      replicated: ({ values }) => values,
      invariants: [
        {
          name: "values only grow",
          summary: "No key ever has a smaller value than before.",
          begin: () => ({ sum: 0 }),
          onChange(memory, node, view) {
            const [before, now] = [view.before(node)?.values ?? {}, view.shown(node).values];
            memory.sum += Object.keys(now).length;
            const worse = Object.keys(before).find((key) => now[key] < before[key]);
            return worse === undefined ? undefined : { message: worse, nodes: [node] };
          },
        },
      ],
    },
  );
  const told: (string | null)[] = [];
  const { world, seen } = run(
    protocol,
    {
      nodes: 1,
      duration: ms(600),
      workload: { clients: 0, until: ms(450) },
      faults: [fault("crash", "n1", { at: ms(430), for: ms(3), lose: "nothing" })],
    },
    { onReplicated: (_, __, ___, state) => void told.push(state) },
  );
  expect(world.watch.violations).toEqual([]);
  const shown = world.nodes[0]!.show() as { values: { [key: string]: number } };
  const folded = seen.annotations.reduce<Shown>(
    (all, one) => (one.type === "change" ? applyChange(all, one.change) : all),
    {},
  );
  expect(JSON.stringify(folded)).toBe(JSON.stringify(shown));
  expect(Object.keys(shown.values).length).toBe(keys);
  expect(new Fingerprint().of({ ...shown.values })).toBe(told.at(-1));
  const sizes = seen
    .of("persist")
    .slice(-50)
    .map(({ bytes }) => bytes);
  expect(Math.max(...sizes)).toBeLessThan(60); // What has changed, and not all that is held.
});
