/**
 * Chooses the calls and the changes of state that the rows of a failure's explanation show. The entry point is
 * `focusOf`. It works from the recorded calls alone, and needs no declared event, name or fixed version of the
 * protocol.
 *
 * - A *call* is one recorded run of a handler. Its `hook` is the kind of handler, and its `owner` the node and part
 *   whose state it has. A *write* is a call's change of one entry of that state.
 * - The *slice* has the calls that the failure depends on (`slice.needs`). `rootOf` is the first call in the chain of
 *   messages that led to a call, such as a client's request or a timer.
 * - A *decider* is a call with the writes or outputs that made the check fail. The *suspect* is the call that most
 *   likely has the bug.
 * - `start` is where the search began: the fields that the check `read`, the two conflicting calls (`sides`), the calls
 *   that wrote values in the invariant's memory (`remembered`), and those that replied to the counterexample's last two
 *   operations (`answers`).
 * - A *stall* is a run that stops making progress. A *turn* is one call of a loop that keeps running, such as a
 *   timer's.
 * - A *divergence* is a failure in which the replicas end with different data.
 *
 * The *central* calls decided the failed check. `search.ts` orders the other needed calls by their distance from them.
 */
import { groupBy } from "../../../data/group-by.ts";
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { outside } from "../../../protocol/parts.ts";
import { shownBy, type State } from "../../../runtime/snapshot.ts";
import type { Failure, Start } from "../handlers/start.ts";
import { codeOf, outputsOf, type Call } from "../handlers/calls.ts";
import { carries, type Decider } from "../handlers/deciding.ts";
import type { LostMessages } from "../handlers/losses.ts";
import type { Stall } from "../handlers/stall.ts";
import type { Origin } from "../handlers/origins.ts";
import { addTo, type Slice } from "../handlers/slice.ts";
import { deltaOf, type Write } from "../handlers/writes.ts";
import { pathOf, withEntry } from "../handlers/entries.ts";
import type { Times } from "./times.ts";
import { onlyTracksRequest } from "./values.ts";

/** What the search for the failure's causes found. */
export interface Findings {
  readonly failure: Failure;
  readonly slice: Slice;
  readonly start: Start;
  readonly deciders: readonly Decider[];
  readonly suspect: { readonly call: Call } | undefined;
  /** For a check at the end of the run: one turn of each loop that was running, the first in a stall. */
  readonly turns: readonly Call[];
  readonly stuck: readonly string[];
  /** The deliveries and timers that did nothing on the `stuck` nodes. */
  readonly ignored: readonly Call[];
  /** The call that froze a record, or those that removed pending work. */
  readonly origins: readonly Origin[];
  /** The calls that received and applied the two attempts of a request that took effect twice. */
  readonly attempts: readonly Call[];
  readonly stall: Stall | undefined;
  readonly losses: readonly LostMessages[];
  readonly times: Times;
}

export interface Focus {
  /** The call that failed the check. There is none if time alone did, or the end of the run. */
  readonly violating: Call | undefined;
  /** The calls that decided the check, or one round of a stall, and the suspect. */
  readonly central: ReadonlySet<Call>;
  /** The changes without which the check would pass, and those that removed pending work. */
  readonly decisive: ReadonlySet<Write>;
  /** The changes that the check can see. */
  readonly checked: ReadonlySet<Write>;
  /** The changes that decided the failing calls, and those that a needed call took back. */
  readonly causing: ReadonlySet<Write>;
  /** The changes that decided any needed call. */
  readonly deciding: ReadonlySet<Write>;
}

/** The most calls of a stall's round that are shown. `explain` lists the others. */
const MOST_TURNS = 10;
/** So many of the first and of the last changes of an entry are undone, to learn whether the check sees it. */
const SAMPLES = 6;

export const isDivergence = ({ subject: { name } }: Failure): boolean => name === "converged" || name === "eventual";

export function focusOf(findings: Findings): Focus {
  const { slice, deciders, origins, start } = findings;
  const checked = checkedWrites(findings);
  const central = centralCalls(findings);
  const decisive = new Set([...deciders, ...origins].flatMap(({ writes }) => writes));
  const deciding = new Set([...slice.needs.values()].flatMap((need) => need.deciding));

  const { last, answers } = start;
  const failing = last ?? answers?.at(-1);
  const read = (failing ? [failing] : [...central]).flatMap((call) => slice.needs.get(call)?.deciding ?? []);
  const undone = [...slice.needs.values()].flatMap((need) => need.undone.map(({ write }) => write));
  const causing = new Set([...read, ...undone]);

  const changesChecked = last?.writes.some((write) => checked.has(write));
  const hasActed = changesChecked || last?.thrown !== undefined || deciders.some(({ call }) => call === last);
  return { violating: hasActed ? last : answers?.at(-1), central, decisive, checked, causing, deciding };
}

/** Whether a write adds, or removes, the value of one of the `operations`. Without them, any operation counts. */
export function updateTest(calls: readonly Call[], side: "added" | "removed", operations?: readonly number[]) {
  const updates = calls
    .flatMap(({ hook, input }) => (hook === "onRequest" || hook === "onOperation" ? input[0] : []))
    .filter(({ operation, value }) => operations?.includes(operation) !== false && value != null);

  return (write: Write): boolean => {
    const isUnderKey = (key: string): boolean => write.segments.some(({ name }) => name === key);
    return (
      updates.some((update) => carries(deltaOf(write)[side], update, isUnderKey(update.key))) &&
      !onlyTracksRequest(write)
    );
  };
}

/**
 * The calls that the explanation is about, with the suspect. In a stall, one round of it. In a divergence, the suspect
 * alone or else the last decider, because replicas' last writes are usually correct. Otherwise the deciders and the sides.
 */
function centralCalls({ failure, start, deciders, suspect, stall, turns }: Findings): Set<Call> {
  const suspects = suspect ? [suspect.call] : [];
  if (stall !== undefined) return new Set([...suspects, ...distinctTurns(turns)]);

  const deciding = deciders.map(({ call }) => call).sort((a, b) => b.index - a.index);
  if (isDivergence(failure)) return new Set(suspect ? suspects : deciding.slice(0, 1));
  return new Set([...suspects, ...start.sides, ...deciding, ...(start.remembered?.slice(0, 1) ?? [])]);
}

/**
 * Keeps the first of the turns in which a handler changes the same fields and sends the same messages, on whichever
 * node. All requests count as one handler, so a read and a write that are refused alike are shown once.
 */
function distinctTurns(turns: readonly Call[]): Call[] {
  const alike = groupBy(turns, (call) => {
    const outputs = outputsOf(call).map(({ method, args }) => `${method} ${args[1]?.type}`);
    const handler = call.hook === "onRequest" ? `${call.part} request` : call.name;
    return [handler, ...new Set(call.writes.map(({ field }) => field)), ...new Set(outputs)].join();
  });
  return [...alike.values()].map((calls) => calls[0]!).slice(0, MOST_TURNS);
}

/**
 * The writes that the failed check can see. Writes are grouped by kind of entry, and a group counts if undoing one of
 * its first or last few writes changes what the check reads.
 *
 * A check of the history or of events reads no state. A group then counts if one of its writes is a decider's, or
 * stores the value of an operation in the counterexample.
 */
function checkedWrites({ failure, start, deciders }: Findings): Set<Write> {
  const { calls, protocol } = failure;
  const writesByEntry = new Map<string, { readonly call: Call; readonly write: Write }[]>();
  for (const call of calls.filter(({ isClient }) => !isClient)) {
    for (const write of call.writes) addTo(writesByEntry, `${call.part} ${pathOf(write, "")}`, { call, write });
  }

  const storesUpdate = updateTest(calls, "added", failure.operations);
  const deciding = new Set(deciders.flatMap(({ writes }) => writes));

  const viewOf = (call: Call, state: State): unknown =>
    isDivergence(failure) ? codeOf(protocol, call).replicated?.(state) : fieldsRead(start, protocol, call, state);
  const isSeen = (call: Call, write: Write): boolean => {
    try {
      return !equal(viewOf(call, call.after), viewOf(call, withEntry(call.after, write, write.before)));
    } catch {
      return true; // Undoing the entry alone made the state invalid, as with an index without its log.
    }
  };

  const readsState = start.read.length > 0 || isDivergence(failure);
  const checked = [...writesByEntry.values()].filter((changes) => {
    if (!readsState) return changes.some(({ write }) => deciding.has(write) || storesUpdate(write));
    const firstAndLast = [...changes.slice(0, SAMPLES), ...changes.slice(SAMPLES).slice(-SAMPLES)];
    return firstAndLast.some(({ call, write }) => isSeen(call, write));
  });
  return new Set(checked.flat().map(({ write }) => write));
}

/** The fields of `state` that the check read, as it sees them. */
function fieldsRead({ read }: Start, protocol: AnyProtocol, call: Call, state: State): unknown {
  const isRead = (name: string): boolean =>
    read.some(({ field }) => field === (call.part === undefined ? name : outside(call.part, name)));
  return Object.entries(shownBy(codeOf(protocol, call), state)).filter(([name]) => isRead(name));
}
