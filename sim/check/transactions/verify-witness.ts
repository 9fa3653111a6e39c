/**
 * Replays the witness of a pass on transactions: an order of commits. Serial levels are run step by step; the others are held
 * against the axioms of their levels. With the two files that it stands on, it shares nothing with the checkers but the shape
 * of a transaction, and costs what the steps cost, times the sessions where causes are asked for.
 */
import { addTo } from "../../data/maps.ts";
import type { Verification } from "../verify/verify.ts";
import type { Transaction } from "./transaction.ts";
import { Axiom, type Read } from "./verify-axiom.ts";
import { Versions } from "./verify-versions.ts";

const SERIAL = new Set(["strongSessionSerializable", "strictSerializable"]);

/** Of a pass: `order` as its witness gives it, in positions of the list. `asked`: what the level is called. */
export function verifyWitness(transactions: readonly Transaction[], isList: boolean, level: string, order: readonly number[], asked = level): Verification {
  const wrong = (why: string): Verification => ({ outcome: "wrong", why });
  const isSerial = SERIAL.has(level);
  const placed = new Set(order);
  if (placed.size < order.length || order.some((t) => (transactions[t]?.outcome ?? "aborted") === "aborted")) return wrong("the witness includes an aborted or unknown transaction, or includes one twice");
  const missing = transactions.findIndex(({ outcome }, t) => outcome === "ok" && !placed.has(t));
  if (missing !== -1) return wrong(`the witness omits T${missing}`);
  const latest = new Map<string, number>();
  for (const t of order) {
    const { client, invoked, returned } = transactions[t]!;
    for (const group of level === "strictSerializable" ? ["", `of ${client}`] : [`of ${client}`]) {
      if (returned < (latest.get(group) ?? -1)) return wrong(`the witness orders T${t} after a transaction that began after T${t} completed`);
      latest.set(group, Math.max(invoked, latest.get(group) ?? -1));
    }
  }
  for (let [pass, passes] = [0, 1]; pass < passes; pass++) {
    const replay = new Replay(transactions, isList, level, order, pass);
    passes = replay.passes;
    const misfit = order.find((t, rank) => !replay.take(t, rank));
    if (misfit !== undefined) return wrong(`T${misfit}'s reads are impossible at its position in the witness`);
  }
  if (order.length === 1) return { outcome: "verified", why: "replayed the only transaction" };
  return { outcome: "verified", why: isSerial ? `replayed ${order.length} transactions serially in the witness order` : `the witness's commit order satisfies ${asked}` };
}

class Replay {
  readonly #transactions: readonly Transaction[];
  readonly #versions: Versions;
  /** Undefined of a serial level: all is visible. */
  readonly #axiom: Axiom | undefined;

  constructor(transactions: readonly Transaction[], isList: boolean, level: string, order: readonly number[], pass: number) {
    this.#transactions = transactions;
    this.#versions = new Versions(isList);
    this.#axiom = SERIAL.has(level) ? undefined : new Axiom(transactions, this.#versions, level, order, pass);
  }

  /** How often all are to be gone through. */
  get passes(): number {
    return this.#axiom?.passes ?? 1;
  }

  /** The next to commit; false where it cannot have read what it did. */
  take(t: number, rank: number): boolean {
    const { steps, outcome } = this.#transactions[t]!;
    const own = new Map<string, unknown[]>();
    const reads: Read[] = [];
    for (const [f, key, value] of steps) {
      if (f !== "r") addTo(own, key, value);
      else if (outcome === "ok") {
        const version = this.#versions.find(key, value, own.get(key) ?? []);
        if (version === undefined) return false;
        if (version !== "own") reads.push({ key, version });
      }
    }
    const isFresh = this.#axiom?.isFresh(t, rank, reads, [...own.keys()]) ?? reads.every(({ key, version }) => version === this.#versions.ranks(key).length - 1);
    for (const [key, values] of own) this.#versions.write(key, values, rank);
    return isFresh;
  }
}
