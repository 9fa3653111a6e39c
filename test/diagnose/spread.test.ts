// @module-tag extended
/** Writes that are followed to their replicas, against a recount from the trace and runs with a known answer. */
import { describe, expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { spreadSegments } from "../../sim/explain/spread/axis.ts";
import { arrivalOf, endsWithout, firstCopyOf, type Spread } from "../../sim/explain/spread/model.ts";
import { spreadDetail, spreadSentence, spreadTitle } from "../../sim/explain/spread/words.ts";
import { defineProtocol, type AnyProtocol, type Value } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { defeatOf } from "../../sim/diagnose/spread/defeat.ts";
import { followWrite } from "../../sim/diagnose/spread/follow.ts";
import { spreadOf, WriteHistory } from "../../sim/diagnose/spread/index.ts";
import { loadText } from "../../sim/app/load/loaded.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";
import { isNightly } from "../cases.ts";

/** No counter, index or time has these digits. */
const MARK = 770_077_007_700;
const has = (data: unknown, value = MARK): boolean => JSON.stringify(data ?? null).includes(String(value));

function follow(fields: object, own: { [name: string]: AnyProtocol } = {}) {
  const text = JSON.stringify({ version: 2, duration: "8s", network: { latency: "2ms..6ms" }, ...fields });
  const scenario = loadText({ text, file: "s.yaml", protocols: { ...protocols, ...own } }, {});
  const events: TraceEvent[] = [];
  const changes: { event: number; node: number; change: any }[] = [];
  const { result } = run(scenario, {
    sinks: [
      {
        event: (event) => void events.push({ ...event }),
        annotation(one) {
          if (one.type === "change") changes.push({ ...one, change: JSON.parse(JSON.stringify(one.change)) });
        },
      },
    ],
  });
  const history = WriteHistory.of(scenario, result.events)!;
  const spreads = Array.from(history.record.writes.all.values(), (write) =>
    followWrite(history, write, { type: "write", event: write.ack }, { defeat: defeatOf(history, write) }),
  );
  return { result, events, changes, history, spreads, nodes: scenario.world.nodes };
}

const textOf = (spread: Spread | undefined): string => `${spreadTitle(spread!)}. ${spreadDetail(spread!)}`;

const UPDATES = ["write", "replace", "add", "increment"];
const MODELS = ["kv", "set", "2p-set", "counter", "mv-register"];
/** A sum without a version vector hides its updates, and the recount cannot read the outbox's two fields. */
const LEFT_OUT = ["counter", "outbox"];
const PRESETS = ["etcd", "mongodb", "patroni", "redis-sentinel", "cassandra"];
const stores = Object.entries(protocols).flatMap(([name, { replicated, onRequest, model }]) => {
  const update = UPDATES.find((one) => Object.hasOwn(onRequest, one)) ?? "write";
  const isFollowed = replicated && MODELS.includes(String(model)) && !LEFT_OUT.includes(name);
  return isFollowed && (isNightly || !PRESETS.includes(name)) ? [[name, update] as const] : [];
});

describe.each(stores)("%s", (protocol, update) => {
  test("an isolated replica's arrival and lost messages are those of the trace", () => {
    const value = update === "replace" ? [[], MARK] : MARK;
    const atMs = PRESETS.includes(protocol) ? 30_000 : 2_000;
    const calm = {
      protocol,
      ...(protocol === "causal-store" && { nodes: { eu: 1, us: 1, asia: 1 } }),
      workload: { script: [{ at: `${atMs}ms`, client: "c1", [update]: "k", value }] },
    };
    const { lanes } = follow({ ...calm, duration: `${atMs + 1_000}ms` }).spreads[0]!;
    const faults = [{ at: `${atMs - 10}ms`, for: "700ms", isolate: lanes.at(-1)!.node }];
    const { spreads, history, events, changes, nodes } = follow({
      ...calm,
      faults,
      duration: `${1.5 * atMs + 3_000}ms`,
    });
    const spread = spreads[0]!;
    const field = protocols[protocol]!.drawn?.replicas?.field;
    expect(spread.lanes.filter(({ isReplica }) => isReplica).length).toBeGreaterThan(1);
    for (const lane of spread.lanes.filter(({ isReplica }) => isReplica)) {
      const node = nodes.indexOf(lane.node);
      const shown = changes.filter((one) => one.node === node && has(field ? one.change[String(field)] : one.change));
      const { event, message } = firstCopyOf(lane)!;
      // A log shows an entry before its node applies it.
      if (field === undefined) expect(event).toBeGreaterThanOrEqual(shown[0]?.event ?? 0);
      else expect(event).toBe(shown[0]!.event);
      if (message !== undefined) {
        const [send, end] = message.events.map((id) => events[id]!);
        expect([send!.name, nodes[send!.node], send!.peer]).toEqual([message.name, message.from, node]);
        expect([end!.kind, end!.message, end!.id <= event]).toEqual(["deliver", send!.message, true]);
      }
      const sent = events.filter(({ kind, peer, data }) => kind === "send" && peer === node && has(data));
      const dropped = sent.filter(({ message: id, node: from }) =>
        events.some((one) => one.kind === "drop" && one.message === id && one.id < event && from < nodes.length),
      );
      const lost = lane.lost.filter((one) => one.dropped !== undefined).map((one) => one.events[0]);
      if (lane.areCarriers) expect(dropped.map(({ id }) => id)).toEqual(expect.arrayContaining(lost));
      if (dropped.length > 0) expect(lost).toContain(dropped[0]!.id);
      if (lane.unapplied) expect(has(events[lane.unapplied.events[0]]!.data)).toBe(true);
    }
    const catchUp = { type: "catchUp", replicas: nodes, sinceNs: (atMs + 690) * 1e6, untilNs: Infinity } as const;
    const isAcknowledged = events.some(
      ({ kind, name, time }) => kind === "ok" && name === update && time < catchUp.sinceNs,
    );
    expect(spreadOf(history, catchUp)?.subject).toBe(isAcknowledged ? faults[0]!.isolate : undefined);
  });
});

test.each(["quorum-store", "lww-register", "gossip-rumours", "gossip-plumtree"])(
  "under faults, %s has each write on the replicas on which the trace shows it",
  (protocol) => {
    const { spreads, changes, nodes } = follow({
      protocol,
      nodes: 5,
      duration: "5s",
      workload: { rate: "30/s", keys: 2, until: "3s", operations: { write: 1 }, retry: false },
      faults: [
        {
          at: "500ms",
          for: "1s",
          partition: [
            ["n1", "n2"],
            ["n3", "n4", "n5"],
          ],
        },
        { at: "1800ms", for: "500ms", crash: "n2" },
        { at: "2s", for: "1s", flaky: { nodes: "all", loss: "20%" } },
      ],
    });
    const field = String(protocols[protocol]!.drawn!.replicas!.field);
    const itemIn = ({ change }: (typeof changes)[number], key: string) =>
      (change[field]?.set ?? change[field]?.value)?.[key];
    const followed = spreads.filter((one) => one !== undefined);
    expect(followed.length).toBeGreaterThan(10);
    for (const spread of followed) {
      const { key, data } = spread.write;
      for (const lane of spread.lanes.filter(({ isReplica }) => isReplica)) {
        const first = changes.find((one) => nodes[one.node] === lane.node && itemIn(one, key)?.value === data);
        expect(firstCopyOf(lane)?.event, `${key} = ${data} on ${lane.node}`).toBe(first?.event);
        const stamp = changes.map((one) => itemIn(one, key)).find((item) => item?.value === data)?.stamp;
        const covering = changes.find((one) => nodes[one.node] === lane.node && itemIn(one, key)?.stamp >= stamp);
        const covered = lane.changes.find(({ holding }) => holding !== "none");
        if (covering !== undefined) expect(covered?.event).toBe(Math.max(covering.event, spread.write.id));
      }
      const segments = spreadSegments(spread)
        .slice(1, -1)
        .toSorted((a, b) => a.untilNs - a.fromNs - b.untilNs + b.fromNs);
      const widths = segments.map(({ start, end }) => end - start);
      expect(widths).toEqual(widths.toSorted((a, b) => a - b));
      expect(textOf(spread)).not.toMatch(/undefined|NaN|Infinity/);
    }
  },
);

interface Post {
  readonly type: "Post";
  readonly nth: number;
  readonly topic: string;
  readonly body: Value;
}

/** n1 numbers the posts and sends each once. The others apply them in that order. */
const board = defineProtocol<{ count: number; held: Post[]; wall: Record<string, { text: Value; nth: number }> }, Post>(
  {
    name: "board",
    model: "kv",
    boot: () => ({ count: 0, held: [], wall: {} }),
    replicated: ({ wall }) => wall,
    onMessage: {
      Post(state, post) {
        state.held.push(post);
        for (let next; (next = state.held.find(({ nth }) => nth === state.count + 1)); state.count += 1)
          state.wall[next.topic] = { text: next.body, nth: next.nth };
      },
    },
    onRequest: {
      read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.wall[request.key]?.text ?? null }),
      write(state, request, ctx) {
        const post = { type: "Post", nth: (state.count += 1), topic: request.key, body: request.value } as const;
        state.wall[post.topic] = { text: post.body, nth: post.nth };
        for (const peer of ctx.peers) ctx.send(peer, post);
        ctx.reply(request, { type: "ok" });
      },
    },
  },
);

describe("a module without `copies`", () => {
  const posts = (values: readonly Value[], faults: readonly object[]) => {
    const script = values.map((value, at) => ({ at: `${at + 1}s`, client: "c1", to: "n1", write: "news", value }));
    const fields = { protocol: "board", nodes: 3, workload: { script }, faults };
    return follow({ ...fields, network: { latency: "5ms" }, expect: { converged: { within: "1s" } } }, { board });
  };
  const block = { at: "1900ms", for: "200ms", block: { from: "n1", to: "n3" } };

  test("diverges at the message that was dropped, although a sequence number equals another write's value", () => {
    const { result, history } = posts([2, 3, 1, 9], [block]);
    const spread = spreadOf(history, { type: "divergence" })!;
    const sentence =
      "n3 never applies news = 3, or any of the 2 writes after it: " +
      "n1 sent it in 1 Post message, which was dropped at 2.005s (partition)";
    expect(spreadSentence(spread)).toBe(sentence);
    expect(spread.overtaking).toHaveLength(2);
    expect(result.expectations.find(({ name }) => name === "converged")!.missedWrite).toBe(`${sentence}.`);
  });

  test("tells a write that waits for an earlier one from a lost one", () => {
    const { spreads } = posts(["a", "b", "c"], [block]);
    expect(textOf(spreads[2])).toContain("n3 received it at 3.010s, in Post from n1, and did not apply it then");
  });

  test("names the message that overtook one which a replica then ignored", () => {
    const Post = (state: { count: number; wall: Record<string, unknown> }, post: Post): void => {
      if (post.nth > state.count) state.wall[post.topic] = { text: post.body, nth: (state.count = post.nth) };
    };
    const script = ["a", "b", "c"].map((key, at) => ({ at: `${at + 1}s`, client: "c1", to: "n1", write: key }));
    const faults = [{ at: "900ms", for: "200ms", slow: { link: ["n1", "n3"], by: "1500ms" } }];
    const fields = { protocol: "board", nodes: 3, workload: { script }, faults, network: { latency: "5ms" } };
    const { history } = follow(fields, { board: { ...board, onMessage: { Post } } });
    const spread = spreadOf(history, { type: "divergence" })!;
    expect(spread.overtaking).toHaveLength(1);
    expect(spreadDetail(spread)).toMatch(/^n3 received it at 2\.510s.*“Post nth 2 .*arrived earlier, at 2\.010s\.$/);
  });

  test("loses what it had in a crash", () => {
    const { history } = posts(["a"], [{ at: "2s", for: "1s", crash: "n2" }]);
    expect(spreadSentence(spreadOf(history, { type: "divergence" })!)).toMatch(/^n2 loses news = a.*crashed at 2s$/);
  });

  test("says nothing about a value that is written twice", () => {
    const { spreads, result } = posts(["a", "b", "b"], [block]);
    expect(spreads.map((one) => one !== undefined)).toEqual([true, false, false]);
    expect(result.expectations.find(({ name }) => name === "converged")).toMatchObject({ verdict: "fail" });
    expect(result.expectations.some(({ missedWrite }) => missedWrite !== undefined)).toBe(false);
  });
});

describe("across a partition, a later update", () => {
  const conflict = (protocol: string, first: object, second: object, faults: object[] = [], before: object[] = []) =>
    follow({
      protocol,
      nodes: 3,
      workload: {
        script: [
          ...before,
          { at: "2500ms", client: "c1", to: "n1", ...first },
          { at: "3s", client: "c2", to: "n3", ...second },
        ],
      },
      faults: [...faults, { at: "2s", for: "2s", partition: [["n1", "n2"], ["n3"]] }],
    }).spreads.slice(-2);
  const skew = [{ at: "1500ms", skew: "n1", by: "2s" }];
  const add = { add: "list", value: "milk" };
  const remove = { remove: "list", value: "milk" };
  const added = [{ at: "1s", client: "c2", to: "n3", ...add }];

  test.each(["lww-register", "crdt-lww-register", "gossip-rumours"])("wins in %s, unless a clock is ahead", (name) => {
    const writes = [
      { write: "x", value: "a" },
      { write: "x", value: "b" },
    ] as const;
    const [earlier, later] = conflict(name, ...writes);
    expect(textOf(earlier)).toMatch(/^x = a loses to x = b\..* The later timestamp wins\. n1 gets the winner at 4\./);
    expect(later!.defeat).toBeUndefined();
    expect(later!.lanes.some(endsWithout)).toBe(false);
    const [winner, loser] = conflict(name, ...writes, skew);
    expect(winner!.defeat).toBeUndefined();
    expect(textOf(loser)).toMatch(/^x = b loses to x = a\. n1 stored x = a at [\d.]+s, .*was 2s ahead of n3's\./);
    expect(textOf(loser)).toContain("n1's clock");
  });

  test.each([
    ["crdt-lww-element-set", skew, "The later timestamp wins, and n1's clock was 2s ahead of n3's"],
    ["crdt-or-set", [], "An add wins over a remove that has not seen it"],
    ["crdt-orswot", [], "An add wins over a remove that has not seen it"],
  ])("that removes an element loses in %s", (name, faults, rule) => {
    const [winner, loser] = conflict(name, add, remove, faults, added);
    expect(winner!.defeat).toBeUndefined();
    expect(loser!.defeat).toMatchObject({ winner: winner!.write, node: "n1" });
    expect(textOf(loser)).toContain(rule);
    expect(arrivalOf(loser!.lanes[1]!)!.timeNs).toBeGreaterThan(4e9);
  });

  test("that removes an element wins by its timestamp", () => {
    const [loser, winner] = conflict("crdt-lww-element-set", add, remove, [], added);
    expect(winner!.defeat).toBeUndefined();
    expect(loser!.defeat).toMatchObject({ winner: winner!.write, rule: "timestamp", cause: undefined });
  });
});

test("a sum without a version vector is not followed", () => {
  const script = [1, 2].map((value) => ({ at: "2s", client: `c${value}`, increment: "k", value }));
  expect(follow({ protocol: "counter", duration: "3s", workload: { script } }).spreads).toEqual([undefined, undefined]);
});

test.each([
  ["cut link", { link: ["n1", "n3"], loss: "100%" }],
  ["packet loss", { nodes: "n3", loss: "100%" }],
])("a message that carried the write is said to be dropped by a %s", (reason, flaky) => {
  const { spreads } = follow({
    protocol: "quorum-store",
    nodes: 3,
    faults: [{ at: "1s", for: "3s", flaky }],
    workload: { script: [{ at: "1100ms", client: "c1", to: "n1", write: "x", value: MARK }] },
  });
  expect(textOf(spreads[0])).toMatch(new RegExp(`dropped[^(]*\\(${reason}\\)`));
});
