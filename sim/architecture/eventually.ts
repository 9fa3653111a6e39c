/**
 * `eventually`: a user's rules about the stores' final contents. A rule makes no simulated call. It reads the stores
 * with `get` and `scan`, and calls `check(holds, message, ...keys)`. Each rule becomes an end-of-run invariant.
 *
 * A failed check reports the keys passed to it. Without any, it reports those read since the previous check.
 *
 * A write that never got a response may or may not have taken effect. A check is therefore skipped if such a write
 * affects a key that was passed to it, or that the rule read with `get` since the previous check.
 */
import { getOrAdd } from "../data/maps.ts";
import type { Breach, Invariant, View } from "../protocol.ts";
import { outside } from "../protocol/parts.ts";
import type { EndCheck } from "../runtime/architecture.ts";
import { isForbidden, MisuseError } from "../runtime/forbidden.ts";
import { didYouMean } from "../scenario/reading/diagnostics.ts";
import type { FollowedChanges } from "../trace/architecture.ts";
import { noteReply, noWrites, valuesOf, type Writes } from "./contents.ts";
import { filterTable, mapTable, type Table } from "./messages.ts";
import { shownArgument } from "./service/built-ins.ts";
import { ownCopy } from "./service/ports.ts";
import type { FinalRule, FinalStore } from "./types.ts";
import type { Use, Wiring } from "./wiring.ts";

/** A key that is not a string would read as null, and so pass a check such as `status !== "cancelled"`. */
function checkedKey(key: unknown, call: string): string {
  if (typeof key === "string") return key;
  throw new MisuseError(
    `in a rule, \`${call}\` needs a string as its key, not ${shownArgument(key)}`,
    `For example: ${call}("order/1")`,
  );
}

interface Scan {
  readonly prefix: string;
  readonly keys: readonly string[];
}

/** The most keys that a failure reports from scans. */
const MAX_SCANNED = 4;

/**
 * The keys to report for a failed check that had only scans before it. If the rule scanned one prefix twice, for
 * example in two stores, they are the first keys that one result has and another lacks. Otherwise they are all
 * scanned keys, if those are few.
 */
function suspectKeys(scans: readonly Scan[]): string[] {
  const differingKeys = scans.flatMap(({ prefix, keys }) => {
    const samePrefixScans = scans.filter((other) => other.prefix === prefix).map((other) => new Set(other.keys));
    return keys.filter((key) => samePrefixScans.some((peer) => !peer.has(key)));
  });
  if (differingKeys.length > 0) return differingKeys.slice(0, MAX_SCANNED);

  const scanned = [...new Set(scans.flatMap(({ keys }) => keys))];
  return scanned.length <= MAX_SCANNED ? scanned : [];
}

/** One execution of a rule: the stores that it opened, the number of its checks, and those that failed. */
class Evaluation {
  checks = 0;
  readonly failures: { readonly message: string; readonly keys: readonly string[] }[] = [];
  readonly #opened = new Map<string, FinalStore>();
  /** The keys that the rule has read with `get` since its last check. */
  #read: string[] = [];
  readonly #scans: Scan[] = [];
  /** The keys of writes to a user's store that have no response. */
  readonly #uncertain = new Set<string>();

  get stores(): string[] {
    return [...this.#opened.keys()];
  }

  /** Calls the rule. A store is opened when the rule first names it. */
  run(rule: FinalRule<any>, stores: Table<Use>, writes: Table<Writes>, view: View<any>): this {
    const get = (_: object, name: string | symbol): FinalStore | undefined => {
      if (typeof name === "symbol") return undefined;
      if (!Object.hasOwn(stores, name)) {
        throw new MisuseError(
          `a rule reads \`${name}\`, which is not a store in \`uses\`${didYouMean(name, Object.keys(stores))}`,
          `The stores are ${Object.keys(stores).join(", ") || "none"}.`,
        );
      }
      return getOrAdd(this.#opened, name, () => this.#open(stores[name]!, writes[name]!, view));
    };

    rule(new Proxy({}, { get }), (holds, message, ...keys) => this.#check(holds, message, keys));
    return this;
  }

  /** The read-only view of a store that the rule gets. */
  #open(use: Use, writes: Writes, view: View<any>): FinalStore {
    const values = valuesOf(use, writes, view);
    // `writes.open` has the key of each write that is still waiting for its response.
    for (const key of writes.open.values()) this.#uncertain.add(key);

    const valueOf = (key: string) => ownCopy(values.get(key)?.value ?? null);
    const keys = [...values.keys()].filter((key) => values.get(key)!.value !== null).sort();
    const store: FinalStore = {
      get: (key) => {
        this.#read.push(checkedKey(key, `${use.name}.get`));
        return valueOf(key);
      },
      scan: (prefix = "") => {
        const found = keys.filter((key) => key.startsWith(prefix));
        this.#scans.push({ prefix, keys: found });
        return found.map((key) => ({ key, value: valueOf(key) }));
      },
    };

    return new Proxy(store, {
      get(_, name) {
        if (typeof name === "symbol" || name in store) return Reflect.get(store, name);
        throw new MisuseError(
          `in a rule, \`${use.name}\` has no method \`${name}\``,
          "It has get(key) and scan(prefix).",
        );
      },
    });
  }

  /** The `check` that the rule calls. It consumes the reads and scans made since the previous check. */
  #check(holds: unknown, message: unknown, namedKeys: readonly string[]): void {
    const isWellFormed =
      typeof holds === "boolean" && typeof message === "string" && namedKeys.every((key) => typeof key === "string");
    if (!isWellFormed) {
      throw new MisuseError(
        `\`check\` needs a boolean, a message and keys, not ${[holds, message, ...namedKeys].map(shownArgument).join(", ")}`,
        'For example: check(order !== null, "the order is missing", key)',
      );
    }

    const readKeys = this.#read.splice(0);
    const scans = this.#scans.splice(0);
    if ([...namedKeys, ...readKeys].some((key) => this.#uncertain.has(key))) return;

    this.checks += 1;
    if (holds) return;

    let keys = namedKeys;
    if (keys.length === 0) keys = readKeys;
    if (keys.length === 0) keys = suspectKeys(scans);
    this.failures.push({ message, keys: [...new Set(keys)] });
  }
}

/** Reports the first failed check, if there is one. */
function violationOf({ failures: [first, ...rest], checks }: Evaluation) {
  if (first === undefined) return undefined;
  const message =
    rest.length === 0 ? first.message : `${first.message} (${rest.length + 1} of ${checks} checks failed)`;
  // The report traces the history of these keys.
  const followed: FollowedChanges = { key: first.keys[0] ?? "", keys: first.keys, causes: [] };
  return { ...({ message, nodes: [] } satisfies Breach), followed };
}

/** For each rule: its invariant, and a function that evaluates it again for the report. */
export function ruleChecks({ uses, rules }: Wiring): (readonly [Invariant, EndCheck])[] {
  const stores = filterTable(uses, (_, { model }) => model.store !== undefined);

  // A custom store has no `contents` function. Its contents are reconstructed from its replies, in the invariant's
  // memory.
  const customStores = Object.values(stores).filter(({ model }) => model.store!.contents === undefined);
  const customStoreWatcher: Partial<Invariant<any, Table<Writes>>> = {
    onEvent: Object.fromEntries(
      customStores.map(({ name }) => [
        outside(name, "call.received"),
        (writes, _, { operation, key }) => {
          writes[name]!.open.set(operation, key);
        },
      ]),
    ),
    onReply(writes, node, request, reply) {
      for (const use of customStores) noteReply(writes[use.name]!, use, node, request, reply);
      return undefined;
    },
  };

  return Object.entries(rules).map(([name, rule]) => {
    const invariant: Invariant<any, Table<Writes>> = {
      ...(customStores.length > 0 && customStoreWatcher),
      name,
      summary: "A rule about the stores' final contents.",
      begin: () => mapTable(stores, noWrites),
      onEnd: (writes, view) => violationOf(new Evaluation().run(rule, stores, writes, view)),
    };

    function examine(writes: Table<Writes>, view: View<any>): Evaluation {
      const evaluation = new Evaluation();
      try {
        return evaluation.run(rule, stores, writes, view);
      } catch (error) {
        if (isForbidden(error)) throw error;
        // The rule threw. The invariant reports that as a failure, so it counts as one more check.
        evaluation.checks += 1;
        return evaluation;
      }
    }

    return [invariant, { examine }];
  });
}
