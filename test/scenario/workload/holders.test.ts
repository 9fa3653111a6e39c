import { expect, test } from "vitest";
import { run } from "../../../sim/library.ts";
import { defineProtocol, ms, SortedMap, type NodeId, type Value } from "../../../sim/protocol.ts";

interface State {
  self: NodeId;
  ring: readonly NodeId[];
  values: SortedMap<string, Value>;
}
type Message = { type: "Copy"; key: string; value: Value };

/** The two nodes that hold a key: the first by its last digit, and the one after it. */
const holdersOf = (ring: readonly NodeId[], key: string): NodeId[] =>
  [0, 1].map((place) => ring[(Number(key.at(-1)) + place) % ring.length] as NodeId);

/** Each key has two copies among the nodes. With `forgets`, that node ignores what it is sent. */
const copies = (forgets = "") =>
  defineProtocol<State, Message, "shrink">({
    name: "copies",
    boot(ctx) {
      ctx.setTimer("shrink", ms(900));
      return { self: ctx.self, ring: ctx.nodes, values: SortedMap.of<Value>([]) };
    },
    onMessage: {
      Copy: (state, { key, value }) => void (state.self !== forgets && (state.values = state.values.set(key, value))),
    },
    onTimer: { shrink: () => {} },
    onRequest: {
      write(state, request, ctx) {
        for (const node of holdersOf(state.ring, request.key))
          ctx.send(node, { type: "Copy", key: request.key, value: request.value });
        ctx.reply(request, { type: "ok" });
      },
    },
    replicated: ({ values }) => values,
    holds: ({ ring, self }, key) => holdersOf(ring, key).includes(self),
    model: "kv",
  });

const scenario = {
  nodes: 4,
  duration: "1s",
  seed: 1,
  workload: { clients: 1, rate: "100/s", keys: { count: 3 }, operations: { write: 1 }, until: "500ms" },
  expect: { converged: { within: "300ms" } },
};
const judged = (protocol: ReturnType<typeof copies>) =>
  run({ ...scenario, protocol })
    .expectations.filter(({ name }) => name === "converged")
    .map(({ verdict, detail }) => [verdict, detail.replace(/\d\.\d+s|\d+ms/g, "…")]);

test("a key is compared among those who hold it", () => {
  expect(judged(copies())).toEqual([["pass", "All replicas ended identical."]]);
});

test("a holder that lacks a key differs", () => {
  expect(judged(copies("n3"))).toEqual([
    [
      "fail",
      "The replicas still differed at the end (1s), and had differed since … or earlier: k1 is 46 on n2, and missing on n3 (2 keys differ).",
    ],
  ]);
});

test("who is to hold a key may change with the state, and nothing else", () => {
  // From 900 ms on n1 believes that it is alone, and is to hold every key.
  const shrinking = {
    ...copies(),
    onTimer: { shrink: (state: State) => void (state.self === "n1" && (state.ring = ["n1"])) },
  };
  expect(judged(shrinking)).toEqual([
    [
      "fail",
      "The replicas still differed at the end (1s), and had differed since …: k1 is missing on n1, and 46 on n2 and n3 (2 keys differ).",
    ],
  ]);
});

test("`holds` needs a record by key to speak of", () => {
  const listed = { ...copies(), replicated: ({ values }: State) => [...values.keys()] };
  expect(run({ ...scenario, protocol: listed, expect: { invariants: true } }).violations[0]?.message).toMatch(
    /^replicated threw TypeError: a protocol with `holds` or `isTombstone` must return a record or a SortedMap/,
  );
  const { replicated: _, ...mute } = copies();
  expect(() => run({ ...scenario, protocol: mute, expect: {} })).toThrow(
    "the protocol has `holds` but no `replicated`, which `holds` requires",
  );
});

test("without `holds`, a tombstone still equals a missing key", () => {
  // Each key is on two of the four nodes, so the replicas agree only if every value counts as a tombstone.
  const { holds: _, ...everywhere } = copies();
  expect(judged({ ...everywhere, isTombstone: () => true })[0]?.[0]).toBe("pass");
  expect(judged({ ...everywhere, isTombstone: () => false })[0]?.[0]).toBe("fail");

  const { replicated: __, ...mute } = everywhere;
  expect(() => judged({ ...mute, isTombstone: () => true })).toThrow("has `isTombstone` but no `replicated`");
});
