/** A run is judged once the protocol has had its turn, and the checks that follow it do none of the system's work. */
import { describe, expect, test, vi } from "vitest";
import { defineProtocol, run, seconds, type Value } from "../../sim/index.ts";
import { fromLink } from "../../sim/scenario/versions/release.ts";

vi.spyOn(console, "warn").mockImplementation(() => undefined);

const checkOf = ({ expectations }: ReturnType<typeof run>, name: string) =>
  expectations.find((check) => check.name === name);

/** Each request takes a lock, which a timer frees after `expiryS`, if `frees`. */
const locks = (expiryS: number, frees = true) =>
  defineProtocol<{ isHeld: boolean }, never, "expire">({
    name: "locks",
    model: "echo",
    boot: () => ({ isHeld: false }),
    onMessage: {},
    onTimer: { expire: (state) => void (state.isHeld = !frees) },
    onRequest: {
      echo(state, request, ctx) {
        state.isHeld = true;
        ctx.setTimer("expire", seconds(expiryS));
        ctx.reply(request, { type: "ok", value: request.value });
      },
    },
    invariants: [
      {
        name: "the lock is free in the end",
        summary: "A lock expires.",
        onEnd: (_, view) => (view.shown("n1")!.isHeld ? { message: "n1 holds the lock", nodes: ["n1"] } : undefined),
      },
    ],
  });

describe("timers that are pending at the end", () => {
  const scenario = { nodes: 1, duration: "4s", workload: { rate: "10/s", until: "1s" } };
  const runWith = (protocol: object) => run({ ...scenario, protocol } as never);

  test("fire before `onEnd` fails, and the run still ends at its duration", () => {
    expect(runWith(locks(10))).toMatchObject({ verdict: "pass", virtualTimeNs: seconds(4) });
    expect(runWith(locks(590)).verdict).toBe("pass");
  });

  test("do not excuse a violation that outlasts them", () => {
    expect(runWith(locks(10, false)).violations).toMatchObject([{ message: "n1 holds the lock" }]);
  });

  test("are named in the failure if they are more than ten minutes away", () => {
    const { verdict, violations } = runWith(locks(610));
    expect(verdict).toBe("fail");
    expect(violations[0]!.message).toContain("the timer `expire` of n1 was still pending");
  });
});

/** A queue that hides each message for `delayS`, and then offers it, if `offers`. */
const delayedQueue = (delayS: number, offers: boolean) =>
  defineProtocol<{ hidden: Value[]; ready: Value[] }, never, "offer">({
    name: "delayed",
    model: "bag",
    boot: () => ({ hidden: [], ready: [] }),
    onMessage: {},
    onTimer: { offer: (state) => void Object.assign(state, { hidden: [], ready: offers ? state.hidden : [] }) },
    onRequest: {
      enqueue(state, request, ctx) {
        state.hidden = [...state.hidden, request.value];
        ctx.setTimer("offer", seconds(delayS));
        ctx.reply(request, { type: "ok" });
      },
      dequeue(state, request, ctx) {
        const [value = null, ...rest] = state.ready;
        state.ready = rest;
        ctx.reply(request, { type: "ok", value });
      },
    },
  });

test.each([
  [30, true, "pass"],
  [30, false, "fail"],
  [700, true, "fail"],
])("`delivered` on a queue with a delay of %i s, which offers its messages: %s, is a %s", (delayS, offers, verdict) => {
  const workload = { rate: "10/s", until: "1s", keys: 1, operations: { enqueue: 1 } };
  const scenario = { nodes: 1, duration: "4s", workload, expect: { delivered: true } };
  const result = run({ ...scenario, protocol: delayedQueue(delayS, offers) } as never);
  expect(checkOf(result, "delivered")?.verdict).toBe(verdict);
});

test("added final reads do not finish the jobs of dead workers", () => {
  const runWith = (delivered: boolean | "off") =>
    run({
      protocol: "work-queue",
      duration: "15s",
      workload: { clients: 2, rate: "20/s", until: "3s" },
      faults: [{ at: "3s", crash: ["c1", "c2"] }],
      expect: { "work.jobs.overdue": "== 0", delivered },
    } as never);
  const withReads = runWith(true);
  const withoutReads = runWith("off");

  expect(checkOf(withReads, "delivered")?.verdict).toBe("pass");
  expect(checkOf(withReads, "work.jobs.overdue")?.verdict).toBe("fail");
  expect(withReads.digest).toBe(withoutReads.digest);
  expect(withReads.metrics["work.jobs.overdue"]).toBe(withoutReads.metrics["work.jobs.overdue"]);
});

test.each([
  ["work-queue", "21fdccb5866a27f3"],
  ["kafka", "d2eac2d9135df121"],
])("a link of 0.18 to %s keeps its final reads in the run, and the digest that 0.18.0 printed", (protocol, digest) => {
  expect(run(fromLink(`protocol: ${protocol}\nduration: 8s\n\n#defaults=0.18`)).digest).toBe(digest);
});

test.each(["n1", "n2"])("a remove at %s that is undone is a lost write, although n2 took the add", (remover) => {
  // The whole cart is one last-write-wins value, so the later add of jam, which has not seen the remove, restores tea.
  const script = [
    { at: "300ms", client: "c1", add: "cart", value: "tea", to: "n2" },
    { at: "2200ms", client: "c1", remove: "cart", value: "tea", to: remover },
    { at: "2500ms", client: "c2", add: "cart", value: "jam", to: "n3" },
    { at: "5s", client: "c1", read: "cart", to: "n2" },
  ];
  const faults = [{ at: "2s", for: "1s", partition: [remover, "rest"] }];
  const scenario = { protocol: "crdt-lww-cart", duration: "6s", workload: { clients: 2, script }, faults };
  expect(run({ ...scenario, expect: { "writes.lost": "== 0" } } as never).metrics["writes.lost"]).toBe(1);
});

test("a remove that is redirected to a replica without the add is not a lost write", () => {
  // In an observed-remove set, an add wins over a remove that has not seen it (Shapiro et al. 2011, section 3.3.5).
  // n2 has tea, but lacks c2's earlier write, so it sends c2 to n1.
  const script = [
    { at: "100ms", client: "c1", add: "cart", value: "tea", to: "n2" },
    { at: "100ms", client: "c2", add: "cart", value: "jam", to: "n1" },
    { at: "300ms", client: "c2", remove: "cart", value: "tea", to: "n2" },
  ];
  const result = run({
    protocol: "crdt-or-set",
    options: { monotonicWrites: true },
    nodes: 2,
    duration: "6s",
    workload: { clients: 2, script },
    faults: [{ at: "0s", for: "1s", isolate: "n2" }],
    expect: { "writes.lost": "== 0", availability: "== 1" },
  } as never);
  expect([result.metrics["writes.lost"], result.verdict]).toEqual([0, "pass"]);
});
