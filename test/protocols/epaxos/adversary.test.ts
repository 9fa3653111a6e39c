/**
 * A few commands under arbitrary schedules. Timed runs rarely interleave the recoveries of conflicting commands, and
 * their crashed nodes return. The checks here share no code with the protocol's invariants.
 */
import fc from "fast-check";
import { expect, it } from "vitest";
import type { Store } from "../../../protocols/consensus/index.ts";
import type { Options, Rules, Timer } from "../../../protocols/epaxos/context.ts";
import { epaxos } from "../../../protocols/epaxos/index.ts";
import type { Message } from "../../../protocols/epaxos/messages.ts";
import { Stream } from "../../../sim/kernel/stream.ts";
import { withMutant, type AnyProtocol, type Step } from "../../../sim/protocol.ts";
import { cases, slow } from "../../cases.ts";
import { RecordingCtx, request } from "../recorder.ts";

class Node extends RecordingCtx<Message, Timer, Options, Rules> {
  state = epaxos.boot(this);
  readonly timers = {
    fastPath: new Set<string>(),
    retransmit: new Set<string>(),
    recover: new Set<string>(),
    heartbeat: new Set([""]),
  };

  override setTimer(name: Timer, _after: unknown, key = ""): void {
    this.timers[name].add(key);
  }

  override cancelTimer(name: Timer, key = ""): void {
    this.timers[name].delete(key);
  }
}

class Cluster {
  readonly all: Node[];
  up: Node[];
  inFlight: { from: string; to: string; message: Message }[] = [];
  readonly #random: Stream;

  constructor(protocol: AnyProtocol, size: number, random: Stream) {
    this.all = this.up = Array.from({ length: size }, (_, at) => new Node(protocol, `n${at + 1}`, size));
    this.#random = random;
  }

  below = (limit: number): number => this.#random.below(limit);

  /** Each transaction appends its number, so that the final lists show the order of execution. */
  propose(node: Node, number: number): void {
    const steps: Step[] = [
      ["append", `k${this.below(2)}`, number],
      [this.below(2) ? "r" : "append", "k0", -number],
    ];
    epaxos.onRequest["txn"]!(node.state, request("txn", "", steps, { client: `c${number}` }), node);
    this.#collect(node);
  }

  fire(node: Node, timer: Timer): void {
    const keys = [...node.timers[timer]];
    if (keys.length === 0) return;
    const key = keys[this.below(keys.length)]!;
    node.cancelTimer(timer, key);
    epaxos.onTimer![timer](node.state, node, key);
    this.#collect(node);
  }

  deliver(isLost: (message: Message) => boolean): void {
    if (this.inFlight.length === 0) return;
    const { from, to, message } = this.inFlight.splice(this.below(this.inFlight.length), 1)[0]!;
    const node = this.up.find(({ self }) => self === to);
    if (node === undefined || isLost(message)) return;
    node.now += 1;
    epaxos.onMessage[message.type](node.state, message as never, from, node);
    this.#collect(node);
  }

  #collect(node: Node): void {
    for (const [to, message] of node.sent()) this.inFlight.push({ from: node.self, to, message });
  }
}

function disturb(cluster: Cluster): void {
  const { below, all } = cluster;
  const [commands, loss, patience] = [2 + below(4), below(5), 4 + below(all.length * 5)];
  for (let step = 0, proposed = 0; step < all.length * 30; step += 1) {
    const node = cluster.up[below(cluster.up.length)]!;
    if (proposed < commands && below(5) === 0) cluster.propose(node, ++proposed);
    else if (below(patience) === 0) cluster.fire(node, "recover");
    else if (below(15) === 0) cluster.fire(node, below(2) ? "fastPath" : "retransmit");
    else if (below(60) === 0 && cluster.up.length - 1 > all.length / 2)
      cluster.up = cluster.up.filter((one) => one !== node);
    else cluster.deliver(({ type }) => type === "Commit" || below(10) < loss);
  }
}

/** One timeout at a time, on a reliable network. The crashed nodes stay down. */
function settle(cluster: Cluster): void {
  for (let round = 0; round < 2 * cluster.all.length; round += 1)
    for (const node of cluster.up) {
      for (const timer of ["heartbeat", "recover", "fastPath"] as const) {
        for (const one of timer === "fastPath" ? cluster.up : [node]) cluster.fire(one, timer);
        while (cluster.inFlight.length > 0) cluster.deliver(() => false);
      }
    }
}

function problemOf({ all, up }: Cluster): string | undefined {
  if (up.some(({ state }) => state.open.size + state.pending.size + state.submissions.size > 0)) return "stuck";
  for (const key of ["k0", "k1"]) {
    const listAt = ({ state }: Node) => ((state as typeof state & Store).kv.get(key)?.value ?? []) as number[];
    const final = listAt(up[0]!);
    if (up.some((node) => listAt(node).length !== final.length)) return "diverged";
    if (all.some((node) => listAt(node).some((value, at) => value !== final[at]))) return "diverged";
  }
  const outcomes = new Map<string, string>();
  for (const [id, { phase, command, deps }] of all.flatMap(({ state }) => [...state.instances.entries()])) {
    if (phase !== "committed") continue;
    const outcome = JSON.stringify([command, all.map(({ self }) => deps[self])]);
    if ((outcomes.get(id) ?? outcome) !== outcome) return "diverged";
    outcomes.set(id, outcome);
  }
  return undefined;
}

function play(protocol: AnyProtocol, size: number, seed: number): Cluster {
  const cluster = new Cluster(protocol, size, new Stream(String(seed)));
  disturb(cluster);
  settle(cluster);
  return cluster;
}

const seeds = fc.noShrink(fc.noBias(fc.nat()));

it.each([3, 5, 7])(
  "the survivors among %i nodes execute every command, in the same order",
  { ...slow, timeout: 600_000 },
  (size) => {
    const reached = new Set<string>();
    const agrees = fc.property(seeds, (seed) => {
      const cluster = play(epaxos, size, seed);
      for (const mark of cluster.all.flatMap(({ marked }) => marked)) reached.add(mark);
      expect(problemOf(cluster)).toBeUndefined();
    });
    fc.assert(agrees, { numRuns: cases(100) });
    expect([...reached]).toEqual(expect.arrayContaining(["cycle.executed", "validation.passed", "recovery.waited"]));
  },
);

it.each(["no-validation", "fast-commit-discarded", "cycle-not-sorted"])("the same schedules expose %s", (name) => {
  const mutant = withMutant(epaxos, name);
  expect(fc.sample(seeds, 2000).some((seed) => problemOf(play(mutant, 5, seed)) === "diverged")).toBe(true);
});
