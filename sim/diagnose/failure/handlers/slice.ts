/**
 * A slice is the set of recorded calls (`calls.ts`) that a failure depends on, as in program slicing. Its user marks the
 * calls behind the failed check with `need`. `close` then goes backwards in time, and adds for each needed call:
 *
 * - its origin: the call that sent its message or set its timer;
 * - the earlier writes that decided it: the call acts differently when it is repeated without one of them;
 * - the earlier writes that it undoes;
 * - the last call that wrote a file that it uses.
 *
 * For example, a violation needs n2's vote. Repeated with the `term` that n2 had before some earlier call, the handler
 * does not vote, so the failure also needs that call's write of `term`.
 *
 * A value that is back in its initial state is no dependence, unless the failure needs one of its changes anyway.
 */
import { equal } from "../../../protocol.ts";
import { repeatCall, type Repeated } from "../../calls/repeat.ts";
import type { State } from "../../../runtime/snapshot.ts";
import type { EventLookup } from "../../../trace/lookup.ts";
import { effectsOf, isRestart, outputsOf, type Call, type HandlerEffect } from "./calls.ts";
import { tokensOf } from "./tokens.ts";
import { type Write } from "./writes.ts";
import { contains, entryAt, pathOf, withEntry } from "./entries.ts";
import { isBackAtStart, lastSetback, lastThat, onlyDrainsQueue, type EntryHistory, type Written } from "./history.ts";

/** What the failure needs of a call. */
export interface Need {
  /** True: all that it did, and also that it did no more. False: only `writes` and `effects`. */
  isWhole: boolean;
  readonly writes: Set<Write>;
  readonly effects: Set<HandlerEffect>;
  /** The earlier writes that decided it. */
  readonly deciding: Write[];
  /** The earlier writes that it took back. */
  undone: readonly Written[];
  /** The earlier calls that it depends on. */
  readonly causes: Set<Call>;
}

interface Source {
  readonly call: Call;
  /** Such as its `send`. Undefined if none of its effects matches. */
  readonly effect: HandlerEffect | undefined;
}

/** After so many repeated calls, a call depends on the last change of each entry that it may have read. */
const MAX_REPEATS = 40_000;
/** In a large field, only this many recently changed entries are examined, plus those that the call names. */
const RECENT_ENTRIES = 40;
const UNDOING_DIRECTIONS = new Set(["lowers", "clears", "shortens", "truncates", "rewrites"]);

export class Slice {
  readonly needs = new Map<Call, Need>();
  readonly #calls: readonly Call[];
  readonly #events: EventLookup;
  readonly #callsByEvent = new Map<number, Call[]>();
  /** By owner and field, and then by the entry's path. */
  readonly #histories = new Map<string, Map<string, Written[]>>();
  /** By owner and file. */
  readonly #fileWriters = new Map<string, Call[]>();
  /** The entries that a needed call found back in their initial state, and so does not depend on. */
  #restoredEntries: EntryHistory[] = [];
  #repeats = 0;

  constructor(calls: readonly Call[], events: EventLookup) {
    this.#calls = calls;
    this.#events = events;

    for (const call of calls) {
      addTo(this.#callsByEvent, call.event, call);
      for (const { args } of call.effects.filter(isFileWrite)) {
        addTo(this.#fileWriters, `${call.owner} ${args[0]}`, call);
      }
      for (const write of call.writes) {
        const key = `${call.owner} ${write.field}`;
        if (!this.#histories.has(key)) this.#histories.set(key, new Map());
        addTo(this.#histories.get(key)!, pathOf(write), { call, write });
      }
    }
  }

  /** What the failure needs of the call. This adds the call to the slice if it is not there yet. */
  need(call: Call): Need {
    if (!this.needs.has(call)) {
      this.needs.set(call, {
        isWhole: false,
        writes: new Set(),
        effects: new Set(),
        deciding: [],
        undone: [],
        causes: new Set(),
      });
    }
    return this.needs.get(call)!;
  }

  /** Adds everything that the needed calls depend on. */
  close(): void {
    // If the slice gains a call that changes a restored entry, the next pass adds the call that changes it back.
    do {
      this.#restoredEntries = [];
      for (const call of this.#calls.toReversed()) {
        const need = this.needs.get(call);
        if (need !== undefined) this.#addCauses(call, need);
      }
    } while (this.#restoredEntries.some((history) => this.#needsAnyCallOf(history)));
  }

  /** Adds the calls up to the index `last` that received a needed call's messages. */
  addReceivers(last: number): void {
    for (const call of this.#calls) {
      if (call.hook !== "onMessage" || call.index > last) continue;
      const sender = this.originOf(call)?.call;
      if (sender !== undefined && this.needs.has(sender)) this.need(call).causes.add(sender);
    }
  }

  /** The calls that handled an event, or else those that caused it. */
  callsBehind(id: number): readonly Call[] {
    for (let event = this.#events.at(id); event !== undefined; event = this.#events.at(event.cause)) {
      const calls = this.#callsByEvent.get(event.id);
      if (calls !== undefined) return calls;
      if (event.kind === "invoke" || event.kind === "timer") break;
    }
    return [];
  }

  /** The call that produced this one's input, and the effect by which it did. */
  originOf(call: Call): Source | undefined {
    if (call.hook === "onStart") return undefined;

    const { kind, cause, peer } = this.#events.at(call.event)!;
    const isClientRequest = call.hook === "onRequest" && peer >= this.#events.trace.header.nodes.length;
    const ofCause = kind === "invoke" || isClientRequest ? [] : this.callsBehind(cause);
    const ofSameEvent = this.#callsByEvent.get(call.event)!.filter(({ index }) => index < call.index);

    const latestFirst = [...ofCause, ...ofSameEvent].reverse();
    for (const candidate of latestFirst) {
      const effect = candidate.effects.find((made) => leadsTo(made, call));
      if (effect !== undefined) return { call: candidate, effect };
    }
    return latestFirst[0] && { call: latestFirst[0], effect: undefined };
  }

  /** For each entry of a field, its writes before the call with the index `end`. The entry that changed last comes last. */
  historiesOf(owner: string, field: string, end = Infinity): Written[][] {
    const histories: Written[][] = [];
    for (const history of this.#histories.get(`${owner} ${field}`)?.values() ?? []) {
      if (history[0]!.call.index >= end) continue;
      const lastInTime = history.findLastIndex(({ call }) => call.index < end);
      histories.push(history.slice(0, lastInTime + 1));
    }
    return histories.sort((a, b) => a.at(-1)!.call.index - b.at(-1)!.call.index);
  }

  #addCauses(call: Call, need: Need): void {
    const dependOn = (cause: Call): Need => {
      need.causes.add(cause);
      return this.need(cause);
    };

    const origin = this.originOf(call);
    // A periodic timer would fire whatever its last turn did.
    const isPeriodicTimer = call.hook === "onTimer" && origin?.call.name === call.name;
    if (origin !== undefined && !isPeriodicTimer) {
      const effects = origin.effect ? [origin.effect] : outputsOf(origin.call);
      for (const effect of effects) dependOn(origin.call).effects.add(effect);
    }

    const deciding = this.#decidingWrites(call, need);
    need.deciding.length = 0;
    need.deciding.push(...deciding.map(({ write }) => write));
    need.undone = this.#undoneWrites(call, need);
    for (const earlier of [...deciding, ...need.undone]) {
      dependOn(earlier.call).writes.add(earlier.write);
    }

    for (const file of filesUsedBy(call)) {
      const writer = this.#fileWriters.get(`${call.owner} ${file}`)?.findLast(({ index }) => index < call.index);
      if (writer === undefined) continue;
      for (const effect of writer.effects.filter(isFileWrite)) dependOn(writer).effects.add(effect);
    }
  }

  /** For each entry that the call may have read, the earlier write without which it does not do what is needed. */
  #decidingWrites(call: Call, need: Need): Written[] {
    const needsNothing = !need.isWhole && need.writes.size === 0 && need.effects.size === 0;
    if (needsNothing) return [];

    const histories = [...call.reads].flatMap((field) => this.#historiesToExamine(call, field));
    const actsTheSameOn = (state: State): boolean => {
      this.#repeats += 1;
      return satisfies(repeatCall(call, state), state, call, need);
    };
    const canExperiment = this.#repeats <= MAX_REPEATS && actsTheSameOn(call.booted);
    if (!canExperiment) return histories.map((history) => history.at(-1)!);

    const matters = ({ write }: Written): boolean => {
      if (entryAt(call.booted, write) === write.before) return false;
      return !actsTheSameOn(withEntry(call.booted, write, write.before));
    };
    const deciding: Written[] = [];
    for (const history of histories) {
      const found = lastThat(matters, history) ?? lastSetback(history).find(matters);
      if (found === undefined) continue;
      if (isBackAtStart(call, history) && !this.#needsAnyCallOf(history)) this.#restoredEntries.push(history);
      else deciding.push(found);
    }
    return deciding.filter((written) => !onlyDrainsQueue(written, call));
  }

  #historiesToExamine(call: Call, field: string): EntryHistory[] {
    const histories = this.historiesOf(call.owner, field, call.index);
    if (histories.length <= RECENT_ENTRIES) return histories;

    const tokens = tokensOf(call);
    const isNamed = ({ write }: Written): boolean => tokens.has(write.segments[0]?.name ?? "");
    const firstRecent = histories.length - RECENT_ENTRIES;
    return histories.filter((history, position) => position >= firstRecent || isNamed(history[0]!));
  }

  /** The earlier writes that the call's needed writes take back. */
  #undoneWrites(call: Call, need: Need): Written[] {
    const neededWrites = need.isWhole && need.writes.size === 0 ? call.writes : need.writes;

    const undone: Written[] = [];
    for (const undoing of neededWrites) {
      const lowersFlag = undoing.before === true;
      if (!isRestart(call) && !lowersFlag && !UNDOING_DIRECTIONS.has(undoing.direction)) continue;
      const latestWrites = this.historiesOf(call.owner, undoing.field, call.index).map((history) => history.at(-1)!);
      const overlapping = latestWrites.findLast(({ write }) => contains(write, undoing) || contains(undoing, write));
      if (overlapping !== undefined) undone.push(overlapping);
    }
    return undone;
  }

  #needsAnyCallOf(history: EntryHistory): boolean {
    return history.some(({ call }) => this.needs.has(call));
  }
}

/** The request or timer that started a call's exchange of messages. */
export function rootOf(call: Call, slice: Slice): Call {
  let root = call;
  while (root.hook === "onMessage" || root.hook === "onSynced") {
    const origin = slice.originOf(root);
    if (origin === undefined) break;
    root = origin.call;
  }
  return root;
}

/** Whether a call that was repeated on `state` still did what the failure needs. */
function satisfies(repeated: Repeated, state: State, call: Call, need: Need): boolean {
  const throwsAlike = (repeated.error === undefined) === (call.thrown === undefined);
  if (!throwsAlike) return false;

  const hasEffect = ({ method, args }: HandlerEffect): boolean =>
    repeated.effects.some((effect) => effect.method === method && equal(effect.args, args));
  const hasWrite = (write: Write): boolean => equal(entryAt(repeated.after, write), write.after);
  if (!need.isWhole) return [...need.effects].every(hasEffect) && [...need.writes].every(hasWrite);

  const outputs = outputsOf(call);
  const hasSameOutputs = outputs.length === outputsOf(repeated).length && outputs.every(hasEffect);
  if (!hasSameOutputs || !call.writes.every(hasWrite)) return false;

  const writtenFields = new Set(call.writes.map(({ field }) => field));
  const otherFields = Object.keys(repeated.after).filter((field) => !writtenFields.has(field));
  return otherFields.every((field) => equal(repeated.after[field], state[field]));
}

/** Whether the effect can have produced the call's input. */
function leadsTo({ method, args }: HandlerEffect, call: Call): boolean {
  const [input] = call.input;
  switch (call.hook) {
    case "onMessage": {
      const [receiver, message] = args;
      return method === "send" && message === input && receiver.startsWith(call.node);
    }
    case "onTimer": {
      const [name, , key] = args;
      return method === "setTimer" && name === call.entry && (key ?? "") === (input ?? "");
    }
    case "onPartEvent":
      return method === "emit" && args[0] === input.event;
    case "onSynced":
      return method === "disk.sync";
    case "onAnswer":
      return method === "reply";
    default:
      return method === "ask" || method === "forward";
  }
}

const isFileWrite = ({ method }: HandlerEffect): boolean => method === "disk.append" || method === "disk.truncate";

function filesUsedBy(call: Call): string[] {
  const uses = ["disk.read", "disk.append", "disk.truncate"].flatMap((method) => effectsOf(call, method));
  return uses.map(([file]) => file);
}

export function addTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  if (lists.has(key)) lists.get(key)!.push(item);
  else lists.set(key, [item]);
}
