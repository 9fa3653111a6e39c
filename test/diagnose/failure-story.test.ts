import { expect, test, vi } from "vitest";
import { loadText } from "../../sim/app/load/loaded.ts";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { defineProtocol, type AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { summaryOf } from "../../sim/diagnose/failure/summary.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { explanationLines } from "../../sim/explain/steps/text.ts";

/** The primary numbers each write and sends it to the replica, which does not check that the number rises. */
const mirror = defineProtocol<any, any, never>({
  name: "mirror",
  model: "kv",
  boot: () => ({ items: {}, count: 0 }),
  onRequest: {
    write(state, request, ctx) {
      console.log("write");
      state.count += 1;
      ctx.send("replica", { type: "Copy", key: request.key, version: state.count, value: request.value });
      ctx.reply(request, { type: "ok" });
    },
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.items[request.key]?.value ?? null }),
  },
  onMessage: {
    Copy(state, { key, version, value }) {
      state.items[key] = { version, value };
    },
  },
  inspect: ({ items }) => ({ items }),
  invariants: [
    {
      name: "versions rise",
      summary: "No version falls.",
      begin: () => null,
      onChange: (_, node, view) =>
        view.shown(node)!.items.cart?.version < view.before(node)?.items.cart?.version
          ? { message: `${node} went back to an older cart`, nodes: [node] }
          : undefined,
    },
  ],
}) as AnyProtocol;

function storyOf(rest: string, protocol = mirror, duration = "200ms") {
  const text = `version: 1\nprotocol: mirror\nnodes: [primary, replica]\nduration: ${duration}\n${rest}`;
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  const scenario = loadText({ text, file: "mirror.yaml", protocols: { mirror: protocol } }, {});
  const chunks: Uint8Array[] = [];
  const { story, result } = run(scenario, { story: failureStory, write: (bytes) => void chunks.push(bytes.slice()) });
  const summary = (mostEvents: number) =>
    summaryOf(readTrace(Buffer.concat(chunks)), result, { protocol, counterexample: () => [], mostEvents });
  const printed = log.mock.calls.length;
  log.mockRestore();
  return { ...story, printed, summary };
}

const WRITES = `workload:
  clients: 1
  script:
    - { at: 0s, client: c1, write: cart, to: primary }
    - { at: 20ms, client: c1, write: cart, to: primary }`;
const LATE = "timing: [{ at: 0s, for: 10ms, node: primary, message: Copy, to: replica, takes: 90ms }]";

test("a late message's story has the change, the write that it undoes, the violated field and the line", () => {
  const { steps, violated, printed } = storyOf(`${WRITES}\n${LATE}\nexpect: { invariants: true }`);
  const copies = steps!.filter(({ handler }) => handler === "onMessage.Copy");
  expect(copies.map(({ changes }) => changes![0])).toEqual([
    { field: "items", path: "items[cart]", before: undefined, after: "{version: 2, value: 2}" },
    { field: "items", path: "items[cart].version", before: "2", after: "1" },
  ]);
  expect(copies[1]).toMatchObject({
    text: "replica receives Copy {key: cart, version: 1, value: 1} from primary, sent in step 1, 90ms earlier",
    details: ["items[cart].version: 2 → 1", "items[cart].value: 2 → 1"],
    place: "failure-story.test.ts:26",
  });
  expect(steps!.at(-1)!.text).toBe("replica went back to an older cart");
  expect(violated).toEqual({ node: "replica", field: "items" });
  expect(steps!.at(-1)!.details).toEqual(["replica has items = {cart: {version: 1, value: 1}}"]);
  expect(printed).toBe(2);
  expect(steps![0]!.mentions).toEqual({ names: ["cart"], values: ["1"] });
});

test("no suspect is named without a version that passes", () => {
  const read = "\n    - { at: 100ms, client: c1, read: cart, to: primary }";
  const { steps, suspect } = storyOf(`${WRITES}${read}\nexpect: { linearizable: true }`);
  expect(steps!.map(({ handler }) => handler)).toContain("onRequest.read");
  expect(suspect).toBeUndefined();
});

test("a run that passes, or that expects its violation, is not rerun", () => {
  expect(storyOf(`${WRITES}\nexpect: { invariants: true }`).steps).toBeUndefined();
  expect(storyOf(`${WRITES}\n${LATE}\nexpect: { invariants: false }`).steps).toBeUndefined();
});

test("a step that changes nothing shows the state that it read, and a lost message shows its fields", () => {
  const script = `workload:
  clients: 1
  script:
    - { at: 0s, client: c1, write: cart, to: primary }
    - { at: 20ms, client: c1, read: cart, to: replica }
    - { at: 40ms, client: c1, write: cart, to: primary }
    - { at: 80ms, client: c1, read: cart, to: replica }
faults: [{ at: 30ms, block: { from: primary, to: replica } }]`;
  const texts = storyOf(`${script}\nexpect: { linearizable: true }`).steps!.flatMap(({ details = [] }) => details);
  expect(texts).toContain("no change; read items = {cart: {version: 1, value: 1}}");
  expect(texts.join("\n")).toContain("sends Copy {key: cart, version: 2, value: 2} to replica (dropped: partition)");
});

test("a restart names what it lost", () => {
  const crash = "faults: [{ at: 50ms, for: 10ms, crash: replica }]";
  const forgetful = {
    ...mirror,
    invariants: [
      {
        name: "carts stay",
        summary: "No cart disappears.",
        begin: () => new Set(),
        onChange(seen: Set<string>, node: string, view: any) {
          if (view.shown(node)?.items.cart !== undefined) return void seen.add(node);
          return view.shown(node) && seen.has(node) ? { message: `${node} has no cart`, nodes: [node] } : undefined;
        },
      },
    ],
  } as AnyProtocol;
  const { steps } = storyOf(`${WRITES}\n${crash}\nexpect: { invariants: true }`, forgetful);
  expect(steps!.at(-2)).toMatchObject({
    text: "replica restarts",
    details: ["items[cart]: {version: 2, value: 2} → none (lost: volatile)"],
  });
});

test("a stall shows the loop that the nodes are in, and then the failure", () => {
  const stubborn = defineProtocol<any, any, never>({
    name: "mirror",
    model: "kv",
    boot: () => ({ epoch: 1, waiting: {} }),
    onRequest: {
      write(state, request, ctx) {
        if (ctx.self !== "primary") return ctx.reply(request, { type: "redirect", to: "primary" });
        state.waiting[request.operation] = request;
        ctx.send("replica", { type: "Copy", id: request.operation, epoch: state.epoch });
      },
    },
    onMessage: {
      Copy(state, { id, epoch }, from, ctx) {
        if (id === 3) state.epoch = 2;
        if (epoch === state.epoch) ctx.send(from, { type: "Copied", id });
      },
      Copied: (state, { id }, _, ctx) => ctx.reply(state.waiting[id], { type: "ok" }),
    },
  }) as AnyProtocol;
  const workload = "workload: { clients: 1, rate: 20/s, timeout: 100ms, operations: { write: 1 } }";
  const { steps } = storyOf(`${workload}\nexpect: { progress: { within: 1s } }`, stubborn, "3s");
  const copies = steps!.filter(({ handler }) => handler === "onMessage.Copy").map(({ details }) => details);
  expect(copies).toEqual([
    ["epoch: 1 → 2"],
    ["no change; read epoch = 2", expect.stringMatching(/^one of \d+ similar calls/)],
  ]);
  expect(steps!.at(-1)!.kind).toBe("harm");
});

const ticking = (everyNs: number) =>
  ({
    ...mirror,
    onStart: (_: unknown, ctx: any) => ctx.setTimer("tick", everyNs),
    onTimer: { tick: (_: unknown, ctx: any) => ctx.setTimer("tick", everyNs) },
  }) as AnyProtocol;

test("the rerun of a long run ends early, and a trace that is too large to read has the same steps", () => {
  const read = "\n    - { at: 30ms, client: c1, read: cart, to: primary }";
  const { steps, summary } = storyOf(`${WRITES}${read}\nexpect: { linearizable: true }`, ticking(400_000), "3s");
  expect(steps!.map(({ handler }) => handler)).toContain("onRequest.read");
  expect(summary(0).steps).toEqual(steps);
});

test("a late failure is not rerun, and its steps from the trace say so", () => {
  const { summary } = storyOf(`${WRITES}\n${LATE}\nexpect: { invariants: true }`, ticking(3_000), "100ms");
  const { steps, omitted } = summary(Infinity);
  expect(steps.at(-1)!.text).toBe("replica went back to an older cart");
  expect(steps.filter(({ handler }) => handler !== undefined)).toEqual([]);
  expect(omitted).toMatch(/after more than 50,000 events. Run `splitbrain explain`/);
});

test("calls that the failure does not depend on are counted, and a long report keeps its faults and last steps", () => {
  const reads = Array.from(
    { length: 30 },
    (_, at) => `\n    - { at: ${30 + at}ms, client: c1, read: other, to: replica }`,
  );
  const late = LATE.replace("90ms", "900ms");
  const { steps = [] } = storyOf(`${WRITES}${reads.join("")}\n${late}\nexpect: { invariants: true }`, mirror, "1s");
  expect(steps.map(({ skipped }) => skipped?.unneeded ?? 0)).toEqual([0, 0, 0, 0, 30, 0]);
  expect(steps[1]!.text).toBe("primary's Copy to replica takes 900ms");
  expect(steps[4]!.causes).toEqual([0, 3]);

  const printed = (length: number): string[] => {
    const many = Array.from({ length }, (_, event) => ({
      event,
      timeNs: 0,
      kind: event === 4 ? ("fault" as const) : ("event" as const),
      text: "x",
    }));
    return explanationLines({ steps: many, focus: 0 }, "explain it", 80).map((line) => line.trim());
  };
  expect(printed(50)).toHaveLength(51);
  expect(printed(51).join("\n")).toMatch(
    /\(4 steps not printed\)\n5\. .*\n\(26 steps not printed\)\n32\. [^]*For all 51 steps: explain it --verbose$/,
  );
});

test("an option that fixes a call makes it the suspect, and one that only delays a timer does not", () => {
  const suspectWith = (option: string) => {
    const protocol = {
      ...mirror,
      options: { [option]: { type: "boolean", default: false, weakens: true, summary: "A switch." } },
      onMessage: {
        Copy: (_: any, { version }: any, __: string, ctx: any) =>
          ctx.setTimer("apply", ctx.options.slow ? 1e8 * version : 1e6, `${version}`),
      },
      onTimer: {
        apply(state: any, ctx: any, version: string) {
          if (!ctx.options.fixed || !state.items.cart) state.items.cart = { version: Number(version) };
        },
      },
    } as AnyProtocol;
    const scenario = `${WRITES}\n${LATE}\nexpect: { invariants: true }`;
    expect(storyOf(`${scenario}\noptions: { ${option}: true }`, protocol, "1s").steps).toBeUndefined();
    return storyOf(scenario, protocol, "1s").suspect;
  };
  expect(suspectWith("fixed")).toMatchObject({ handler: "onTimer.apply", behaviour: "leaves items[cart].version = 1" });
  expect(suspectWith("slow")).toBeUndefined();
});

test("late convergence shows the loop that failed to repair the replica, and folds a timer that only counts", () => {
  const protocol = {
    ...mirror,
    replicated: ({ items }: any) => items,
    onStart: (_: any, ctx: any) => ctx.self === "primary" && ctx.setTimer("repair", 1e8),
    onRequest: {
      write(state: any, request: any, ctx: any) {
        state.items.cart = { version: 1, value: 1 };
        ctx.reply(request, { type: "ok" });
      },
    },
    onTimer: {
      repair(state: any, ctx: any) {
        state.count += 1;
        if (state.count === 6) ctx.setTimer("compare", 1e6);
        if (state.count < 9) ctx.setTimer("repair", 1e8);
        else ctx.send("replica", { type: "Copy", key: "cart", ...state.items.cart });
      },
      compare: (_: any, ctx: any) => ctx.setTimer("compare", 2e8),
    },
  } as AnyProtocol;
  const { steps } = storyOf(`${WRITES}\nexpect: { converged: { within: 500ms } }`, protocol, "1s");
  const timesOf = (name: string) => steps!.filter(({ handler }) => handler === name).map(({ timeNs }) => timeNs / 1e6);
  expect(steps!.at(-1)!.text).toContain("too late");
  expect(timesOf("onTimer.compare")).toEqual([801]);
  expect(timesOf("onTimer.repair")).toEqual([100, 800, 900]);
});

test("a request that joins an empty queue does not depend on the requests that have left it", () => {
  const protocol = {
    ...mirror,
    boot: () => ({ items: {}, waiting: [] }),
    onRequest: {
      write(state: any, request: any, ctx: any) {
        state.waiting.push({ request });
        ctx.setTimer("flush", 1e6);
      },
    },
    onTimer: {
      flush(state: any, ctx: any) {
        if (state.waiting[0]?.request.value === 2) throw new Error("cannot store 2");
        for (const { request } of state.waiting.splice(0)) ctx.reply(request, { type: "ok" });
      },
    },
  } as AnyProtocol;
  const { steps } = storyOf(`${WRITES}\nexpect: { invariants: true }`, protocol);
  const flushes = steps!.filter(({ handler }) => handler === "onTimer.flush");
  expect(flushes.map(({ details }) => details!.at(-1))).toEqual([expect.stringContaining("cannot store 2")]);
});
