/** Variants that were written before their base gained a field or an event, or lost `live.story`. */
import { expect, test } from "vitest";
import { protocols, run } from "../../sim/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { withOwnNames } from "../../sim/protocol/variants/added-names.ts";
import { declarationsOf } from "../../sim/run/declarations.ts";

const siblings = protocols["quorum-store-siblings"]!;
const withRules = (rules: object): AnyProtocol => ({
  ...siblings,
  name: "mine",
  rules: { ...siblings.rules, ...rules },
});

const pairsOf = ({ dots, value }: any): any[] => dots.map((dot: any, at: number) => ({ dot, value: value[at] }));
const isNew = ({ dot }: any, context: any): boolean => (context[dot[0]] ?? 0) < dot[1];
const beside = (stored: any, seen: any) => pairsOf(stored).filter((one) => isNew(one, seen));

/** The sync of dotted version vectors, which knows only dots, values and contexts. */
function merge(a: any, b: any) {
  const inBoth = pairsOf(a).filter(({ dot }) => b.dots.map(String).includes(String(dot)));
  const all = [...inBoth, ...beside(a, b.context), ...beside(b, a.context)];
  all.sort((one, other) => (String(one.dot) < String(other.dot) ? -1 : 1));
  const actors = Object.keys({ ...a.context, ...b.context }).sort();
  const context = Object.fromEntries(actors.map((one) => [one, Math.max(a.context[one] ?? 0, b.context[one] ?? 0)]));
  return { value: all.map(({ value }) => value), dots: all.map(({ dot }) => dot), context, stamp: 0 };
}

const found = (item: any) => ({ type: "ok", value: item?.value ?? [], token: item?.context ?? {} });

function underLoss(protocol: AnyProtocol) {
  const { history, verdict } = run({
    version: 2,
    protocol,
    duration: "12s",
    workload: { rate: "40/s", keys: 2, until: "3s" },
    faults: [{ at: "0s", for: "3s", flaky: { nodes: "all", loss: "15%" } }],
    expect: { invariants: true, converged: true },
  });
  const reads = history.filter(({ f, type }) => f === "read" && type === "ok").map(({ value }) => value as unknown[]);
  return { verdict, hasDuplicates: reads.some((values) => new Set(values).size < values.length) };
}

test.each(Object.entries({ beside, merge, found }))(
  "with an own `%s`, replicas converge and no read repeats a write",
  (name, rule) => {
    expect(underLoss(withRules({ [name]: rule }))).toEqual({ verdict: "pass", hasDuplicates: false });
  },
);

test("the same run repeats a write if that `merge` claims to track writes", () => {
  expect(underLoss(withRules({ merge, sb_tracksWrites: () => true })).hasDuplicates).toBe(true);
});

test("a rule that only wraps the bundled one still has retried writes applied", () => {
  const tracks = (rule: object) => withOwnNames(withRules({ merge: rule })).rules.sb_tracksWrites();
  expect(tracks((a: any, b: any, ctx: any) => siblings.rules.merge(a, b, ctx))).toBe(true);
  expect(tracks((a: any, b: any, ctx: any) => ({ ...siblings.rules.merge(a, b, ctx), dots: [] }))).toBe(false);
});

test.each(["written", "merge", "found", "acknowledged"])("so does a `%s` that calls it through an alias", (name) => {
  const bundled = siblings.rules[name];
  const tracks = (rule: object) => withOwnNames(withRules({ [name]: rule })).rules.sb_tracksWrites();
  expect(tracks((a: any, b: any, ctx: any) => bundled(a, b, ctx))).toBe(true);
  expect(tracks(bundled.bind(undefined))).toBe(true);
  // Naming the bundled rule is not calling it.
  expect(tracks((a: any) => (a === "never" ? siblings.rules.merge(a) : a))).toBe(false);
});

test("a wrapper that caps or reorders the siblings, and not their write IDs, runs without those", () => {
  const { merge: bundled } = siblings.rules;
  const tracksAfter = (change: (list: unknown[]) => unknown[]) => {
    const changed = (a: any, b: any, ctx: any) => {
      const item = bundled(a, b, ctx);
      return { ...item, value: change(item.value), dots: change(item.dots) };
    };
    return withOwnNames(withRules({ merge: changed })).rules.sb_tracksWrites();
  };
  expect(tracksAfter((list) => [...list])).toBe(true);
  expect(tracksAfter((list) => list.slice(-10))).toBe(false);
  expect(tracksAfter((list) => list.toReversed())).toBe(false);
});

const store = protocols["quorum-store"]!;
const oneWrite = { version: 2, duration: "3s", script: [{ at: "1s", client: "c1", to: "n1", write: "x" }] };
const n3Down = { ...oneWrite, faults: [{ at: "500ms", crash: "n3" }], expect: { invariants: true } };
const withWrite = (write: AnyProtocol["onRequest"][string]): AnyProtocol => ({
  ...store,
  name: "mine",
  onRequest: { ...store.onRequest, write },
});

test.each([
  ["critical", 1],
  [3, 1],
  ["ALL", 0],
])("with one of three replicas down, a variant's `level: %j` lets %i write succeed", (level, succeeded) => {
  const protocol = withWrite((state, request, ctx) => store.onRequest["write"]!(state, { ...request, level }, ctx));
  expect(run({ ...n3Down, protocol }).metric("operations.ok")).toBe(succeeded);
});

test("a variant's metric counts its own event, or ours if it emits none", () => {
  const metrics = { skips: { event: "hint.skipped", summary: "Skips." } };
  const skipsOf = (protocol: AnyProtocol) =>
    run({ ...n3Down, protocol: { ...protocol, metrics }, options: { hintWindow: "0s", downAfter: "100ms" } }).metric(
      "skips.count",
    );
  const emitting = withWrite((state, request, ctx) => {
    for (const _ of [1, 2, 3]) ctx.emit("hint.skipped");
    store.onRequest["write"]!(state, request, ctx);
  });
  expect([skipsOf(emitting), skipsOf({ ...store, name: "mine" })]).toEqual([3, 1]);
});

test("14 protocols have a `live.story`, which adds no step", () => {
  const told = Object.values(protocols).filter(({ live }) => live?.story !== undefined);
  expect(told).toHaveLength(14);
  for (const protocol of told) expect(declarationsOf({ ...protocol, timeline: {} }).timeline).toEqual({});
});

test("a variant's `live.story` replaces an inherited sentence, and its own `timeline` replaces both", () => {
  const story = { ...store.live!.story, "hint.kept": () => "story" };
  const variant = { ...store, live: { ...store.live, story } };
  const sentenceOf = (protocol: AnyProtocol) => (declarationsOf(protocol).timeline as any)["hint.kept"].text();
  expect(sentenceOf(variant)).toBe("story");
  expect(sentenceOf({ ...variant, timeline: { "hint.kept": { text: () => "timeline" } } })).toBe("timeline");
});
