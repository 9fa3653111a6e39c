import { expect, test } from "vitest";
import { ms } from "../../sim/kernel/time.ts";
import { defineProtocol, SortedMap, type Ctx, type Value } from "../../sim/protocol.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { TraceEncoder } from "../../sim/trace/encode.ts";
import { header } from "../trace/arbitrary.ts";
import { Recording, build, fault, run } from "./build.ts";
import { Fold } from "../trace/fold.ts";

interface Order {
  readonly by: string;
  readonly value: Value;
}

interface State {
  orders: SortedMap<string, Order>;
  /** Who asked for what, by the number of the operation: with gaps, as each node hears only of some. */
  slots: SortedMap<number, string>;
}

interface Told {
  readonly type: "Told";
  readonly orders: SortedMap<string, Order>;
}

/** Every node tells the others all that it holds, and of two orders of a key the greater value stays. */
const ledger = defineProtocol<State, Told, never, {}, {}, State>({
  name: "ledger",
  boot: () => ({ orders: SortedMap.of(), slots: SortedMap.of() }),
  durable: ["orders", "slots"],
  onMessage: {
    Told(state, { orders }) {
      for (const { key, after } of orders.changes(state.orders)) if (after !== undefined) keep(state, key, after);
    },
  },
  onRequest: {
    read: (state, request, ctx) =>
      ctx.reply(request, { type: "ok", value: state.orders.get(request.key)?.value ?? null }),
    write(state, request, ctx: Ctx<Told>) {
      keep(state, request.key, { by: ctx.self, value: request.value });
      state.slots = state.slots.set(request.operation, request.client);
      ctx.persist();
      for (const peer of ctx.peers) ctx.send(peer, { type: "Told", orders: state.orders });
      ctx.reply(request, { type: "ok" });
    },
  },
  replicated: ({ orders }) => orders,
  invariants: [
    {
      name: "orders only grow",
      summary: "While a node is up, no order gives way to a smaller one.",
      begin: () => ({ seen: {} as { [boot: string]: SortedMap<string, Order> } }),
      onChange({ seen }, node, view) {
        const { orders } = view.shown(node)!;
        const boot = `${node} ${view.incarnation(node)}`;
        const shrunk = orders
          .changes(seen[boot] ?? SortedMap.of())
          .find(({ before, after }) => before !== undefined && Number(after?.value ?? -1) < Number(before.value));
        seen[boot] = orders;
        return shrunk && { message: `${node} has a smaller order for ${shrunk.key}`, nodes: [node] };
      },
    },
  ],
});

function keep(state: State, key: string, order: Order): void {
  if (Number(state.orders.get(key)?.value ?? -1) < Number(order.value)) state.orders = state.orders.set(key, order);
}

const busy = {
  seed: 3,
  duration: ms(400),
  workload: {
    clients: 3,
    rate: 300,
    keys: { count: 20, distribution: { type: "uniform" } },
    operations: [{ f: "write", weight: 1 }],
    until: ms(300),
  },
} as const;

test("a map is state, durable, sent, shown and converges, as a log does", () => {
  const told: (string | null)[] = [];
  const { world, seen } = run(
    ledger,
    { ...busy, faults: [fault("crash", "n2", { at: ms(200), for: ms(10) })] },
    { onReplicated: (_, __, node, state) => (told[node] = state) },
  );
  expect(world.watch.violations).toEqual([]);
  const shown = world.nodes.map((node) => node.show() as unknown as State);
  expect(shown[0]!.orders.size).toBe(20);
  for (const state of shown) expect(state.orders.toJSON()).toEqual(shown[0]!.orders.toJSON());
  expect(new Set(told).size).toBe(1);
  expect(JSON.parse(told[0]!)).toEqual(shown[0]!.orders.toJSON());
  // What n2 had saved before its crash is there after it: its slots are nobody else's.
  const before = seen
    .of("invoke")
    .filter(({ time }) => time < ms(150))
    .map(({ operation }) => operation);
  expect([...shown[1]!.slots.keys()].some((slot) => before.includes(slot))).toBe(true);
});

test("a trace shows a map as a record, in its events and its changes", () => {
  const pieces: Uint8Array[] = [];
  const encoder = new TraceEncoder(header, (bytes) => void pieces.push(bytes));
  const { world } = run(ledger, busy, { sinks: [encoder] });
  encoder.finish(null, true);
  const trace = readTrace(Buffer.concat(pieces));
  const state = new Fold(header.nodes.length);
  trace.forEach(state);
  state.nodes.forEach(({ shown }, node) =>
    expect(shown).toEqual(JSON.parse(JSON.stringify(world.nodes[node]!.show()))),
  );
  const recording = new Recording();
  trace.forEach(recording);
  const sent = recording.of("send").findLast(({ name }) => name === "Told")!.data as { orders: object };
  expect(Object.keys(sent.orders).length).toBe(20);
  expect(recording.annotations.some((one) => one.type === "change" && one.change["slots"]?.type === "record")).toBe(
    true,
  );
});

test("a copied world goes on alike, and neither sees what the other sets", () => {
  const { world, seen } = build(ledger, busy);
  world.runUntil(ms(100));
  const length = seen.lines.length;
  const copied = new Recording();
  const copy = world.copy({ sinks: [copied] });
  copy.runUntil(ms(400));
  world.runUntil(ms(400));
  expect(copied.lines).toEqual(seen.lines.slice(length));
});

test("bits that rot or change on their way strike the values of a map", () => {
  const network = { corrupt: 0.3, checksum: false };
  const { seen } = run(ledger, {
    ...busy,
    network,
    faults: [fault("bitrot", "n1", { at: ms(150), bytes: 1 }), fault("crash", "n1", { at: ms(200), for: ms(5) })],
  });
  const corrupted = seen.of("corrupt").find(({ name }) => name === "Told")!;
  expect((corrupted.data as Told).orders).toBeInstanceOf(SortedMap);
  const [damage] = seen.of("damage");
  expect((damage!.data as { at: string }).at).toMatch(/^(orders\.k\d+\.(by|value)|slots\.\d+)$/);
});
