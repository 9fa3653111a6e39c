/**
 * Follows the updates of every key, and says how stale each read is: how many acknowledged updates it missed, and for
 * how long. Each key has a `KeyHistory` for the workload's data type, which keeps four numbers for each update. This
 * file routes the operations to those histories, and knows when the results cannot be trusted.
 */
import { getOrAdd } from "../../data/maps.ts";
import { PassingMap } from "../../data/passing-map.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Invocation } from "../metric.ts";
import { CounterHistory } from "./counter.ts";
import { FRESH, type KeyHistory, type Lag } from "./history.ts";
import { RegisterHistory } from "./register.ts";
import { AddWinsHistory, SetHistory } from "./set.ts";
import { SiblingHistory } from "./siblings.ts";

export interface UpdatesConfig {
  /** The name of the history's model. All but `counter`, `set`, `2p-set` and `mv-register` count as registers. */
  readonly model?: string | undefined;
  /** The workload writes the same values again and again. */
  readonly repeatsValues?: boolean | undefined;
  /** The replicas merge their updates, so a remove affects only the adds that its replica had. */
  readonly isAddWins?: boolean | undefined;
}

interface DataType {
  /** The names of the operations that change a value. */
  readonly updates: readonly string[];
  readonly History: new () => KeyHistory;
}

const REGISTER: DataType = { updates: ["write", "cas", "delete"], History: RegisterHistory };
const COUNTER: DataType = { updates: ["add", "increment", "decrement"], History: CounterHistory };
const SET: DataType = { updates: ["add", "remove"], History: SetHistory };
const ADD_WINS_SET: DataType = { updates: ["add", "remove"], History: AddWinsHistory };
const SIBLINGS: DataType = { updates: ["replace", "delete", "write"], History: SiblingHistory };

function dataTypeOf({ model, isAddWins }: UpdatesConfig): DataType {
  if (model === "counter") return COUNTER;
  if (model === "mv-register") return SIBLINGS;
  if (model === "set" || model === "2p-set") return isAddWins ? ADD_WINS_SET : SET;
  return REGISTER;
}

export class Updates {
  readonly #config: UpdatesConfig;
  readonly #dataType: DataType;
  /** By key, from its first update on. */
  readonly #histories = new Map<string, KeyHistory>();
  /** By operation. `update` is what the history's `begin` returned. */
  #pendingUpdates = new PassingMap<{ readonly key: string; readonly update: unknown }>();
  /** Reads of a written value, reads that match no write, such as a list, and stale reads. */
  #readCounts = { matched: 0, unmatched: 0, stale: 0 };

  constructor(config: UpdatesConfig) {
    this.#config = config;
    this.#dataType = dataTypeOf(config);
  }

  invoke({ name, key, data, operation }: TraceEvent): void {
    if (!this.#dataType.updates.includes(name)) return;

    const history = getOrAdd(this.#histories, key, () => new this.#dataType.History());
    this.#pendingUpdates.set(operation, { key, update: history.begin(name, data) });
  }

  /** The operation's request is retried, so it may take effect twice. */
  repeat(operation: number): void {
    const pending = this.#pendingUpdates.get(operation);
    if (pending !== undefined) this.#histories.get(pending.key)!.repeat?.(pending.update);
  }

  /** An operation has ended in any way. Returns the lag of a successful read. `node` replied to it. */
  end(event: TraceEvent, invocation: Invocation, node = -1): Lag | undefined {
    if (event.name !== "read") {
      this.#endUpdate(event, invocation, node);
      return undefined;
    }
    return event.kind === "ok" ? this.#measureRead(event, invocation, node) : undefined;
  }

  #endUpdate(event: TraceEvent, invocation: Invocation, node: number): void {
    const pending = this.#pendingUpdates.get(event.operation);
    this.#pendingUpdates.delete(event.operation);

    // An update with an unknown outcome never ends, because it may take effect at any time.
    if (pending === undefined || event.kind === "info") return;
    this.#histories.get(pending.key)!.end(pending.update, event, invocation, node);
  }

  #measureRead({ key, data }: TraceEvent, invocation: Invocation, node: number): Lag {
    const lag = this.#histories.get(key)?.lagOf(data, invocation, node);
    const returnedValue = data !== null;
    if (lag === undefined) {
      if (returnedValue) this.#readCounts.unmatched += 1;
      return FRESH;
    }

    if (returnedValue) this.#readCounts.matched += 1;
    if (lag.versions > 0) this.#readCounts.stale += 1;
    return lag;
  }

  /** False without updates, or if the reads return values that the updates never explain. */
  get isMeasured(): boolean {
    const { matched, unmatched } = this.#readCounts;
    const noReadMatches = matched === 0 && unmatched > 0;
    return this.#histories.size > 0 && !noReadMatches;
  }

  /** Whether stale reads of a set may also lack removes, which look like adds that won. */
  get hidesRemoves(): boolean {
    if (this.#readCounts.stale === 0) return false;
    const histories = [...this.#histories.values()];
    return histories.some((history) => history instanceof AddWinsHistory && history.mayHideStaleRead);
  }

  /** Why reads may be staler than their results show, as a clause. Undefined in a run without a stale read. */
  get ambiguity(): string | undefined {
    if (this.#readCounts.stale === 0) return undefined;

    if (this.#dataType === COUNTER) {
      const histories = [...this.#histories.values()];
      const goesBothWays = histories.some((history) => history instanceof CounterHistory && history.goesBothWays);
      return goesBothWays ? "missed increments and decrements can cancel each other out" : undefined;
    }
    return this.#config.repeatsValues ? "values repeat, so a stale read can look like a newer one" : undefined;
  }
}
