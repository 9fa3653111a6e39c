/**
 * Finds out whether a variant's rule for siblings keeps each sibling's write ID, by calling it once on sample items.
 *
 * A rule that is older than the IDs would drop them, or misalign them with the dots, and a retried write would then be
 * read twice. That must be known before the first write, so it cannot wait for the rule's first call in a run.
 */
import type { AnyProtocol } from "../../sim/protocol.ts";
import { watchBundledCalls } from "./bundled-calls.ts";
import { NO_HISTORY, type WriteId } from "./retries.ts";
import { siblingsOf, type Siblings } from "./siblings.ts";

/** So many that a rule which caps the siblings also does so in the trial. */
const SIBLINGS = 64;
const KEY = "k1";

/** Every sample value is also the number of the operation that wrote it. */
const NEW_VALUE = 2 * SIBLINGS + 1;
const REQUEST = { client: "c1", operation: NEW_VALUE, attempt: 1, sequence: 1, firstOpen: 1, key: KEY, token: null };
const WRITE = { ...REQUEST, f: "write", value: [[], NEW_VALUE] };
const READ = { ...REQUEST, f: "read", value: null };

export function keepsWriteIds(rule: string, variant: AnyProtocol): boolean {
  const stored = sampleItem("n1", 1);
  const other = sampleItem("n2", SIBLINGS + 1);
  try {
    const { result, called } = watchBundledCalls(() => callRule(rule, variant, stored, other));
    const returnsItem = rule === "written" || rule === "merge";
    if (!returnsItem) return called.has(rule);

    // A rule that only chooses one of its arguments shows nothing about the IDs.
    const hasBuiltItem = result !== stored && result !== other;
    return (called.has(rule) || hasBuiltItem) && hasAlignedWriteIds(result as Siblings);
  } catch {
    return false; // If it also throws in a run, that run reports it.
  }
}

function callRule(rule: string, variant: AnyProtocol, stored: Siblings, other: Siblings): unknown {
  const ctx = trialContext(variant);
  if (rule === "merge") return ctx.rules.merge(stored, other, ctx);
  if (rule === "found") return ctx.rules.found(stored, READ, ctx);
  if (rule === "acknowledged") return ctx.rules.acknowledged(stored, WRITE, ctx);

  const state = variant.boot(ctx);
  state.items = state.items.set(KEY, stored);
  return ctx.rules.written(state, WRITE, ctx);
}

/** Concurrent writes of one node, with consecutive values. */
function sampleItem(actor: string, firstValue: number): Siblings {
  const values = Array.from({ length: SIBLINGS }, (_, position) => firstValue + position);
  return {
    value: values,
    dots: values.map((_, position) => [actor, position + 1]),
    context: { [actor]: SIBLINGS },
    stamp: 0,
    writes: values.map((operation): WriteId => [REQUEST.client, operation]),
    history: NO_HISTORY,
  };
}

function hasAlignedWriteIds(item: Siblings): boolean {
  if (item.history === undefined || item.writes?.length !== item.dots.length) return false;

  // A rule may also change the values, and then only their number can be compared.
  const isOwnWrite = (value: unknown, write: WriteId): boolean => !isSampleValue(value) || value === write[1];
  return siblingsOf(item).every(({ value, write }) => write != null && isOwnWrite(value, write));
}

const isSampleValue = (value: unknown): boolean => typeof value === "number" && value >= 1 && value <= NEW_VALUE;

/** A node of a cluster with the default options, whose effects go nowhere. */
function trialContext(variant: AnyProtocol): any {
  const defaults = Object.entries(variant.options ?? {}).map(([name, shape]) => [name, Reflect.get(shape, "default")]);
  const ignore = (): void => {};
  return {
    self: "n1",
    nodes: ["n1", "n2", "n3"],
    peers: ["n2", "n3"],
    options: Object.fromEntries(defaults),
    rules: { ...variant.rules, sb_tracksWrites: () => true },
    now: 0,
    disk: new Proxy({}, { get: () => ignore }),
    pick: (list: readonly unknown[]) => list[0],
    send: ignore,
    setTimer: ignore,
    cancelTimer: ignore,
    persist: ignore,
    reply: ignore,
    emit: ignore,
    sometimes: ignore,
    log: ignore,
  };
}
