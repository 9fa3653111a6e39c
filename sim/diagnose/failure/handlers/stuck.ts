/**
 * What a stuck node ignored, and what it still waits for. If something never happens, no write leads to the failure, so
 * the slice cannot find the handler that should have acted.
 */
import { groupBy } from "../../../data/group-by.ts";
import { endpointName } from "../../../explain/names.ts";
import { equal } from "../../../protocol.ts";
import { codeOf, effectsOf, outputsOf, type Call, type HandlerEffect } from "./calls.ts";
import { withPart } from "./shown.ts";
import type { Slice } from "./slice.ts";
import { stallOf } from "./stall.ts";
import type { Failure, Start } from "./start.ts";

/** The most ignored inputs that an explanation shows. */
const MOST_IGNORED = 2;

/** Up to the end of the run, or until `progress` was due. */
export function callsUntilDue(failure: Failure): Call[] {
  const lastEvent = stallOf(failure)?.lastEvent ?? Infinity;
  return failure.calls.filter(({ event, isClient }) => event <= lastEvent && !isClient);
}

/** Whether the node accepted a client's request, and did not redirect it. */
const acceptsRequest = (call: Call): boolean =>
  call.hook === "onRequest" && !effectsOf(call, "reply").some(([, { type }]) => type === "redirect");

/** Empty unless the check failed at the end of the run. */
export function stuckNodes(failure: Failure, start: Start): string[] {
  if (!failure.isAtEnd) return [];
  if (failure.subject.kind === "violation") return [...(failure.subject.nodes ?? [])];

  const stall = stallOf(failure);
  if (stall === undefined) return replicasBehind(failure, start);

  const requests = callsUntilDue(failure).filter(
    ({ hook, event }) => hook === "onRequest" && event >= stall.firstEvent,
  );
  const accepted = requests.filter(acceptsRequest);
  return [...new Set((accepted.length > 0 ? accepted : requests).map(({ node }) => node))].sort();
}

/** The replicas outside the largest group that agrees. If there is no such group, all that differ. */
function replicasBehind({ calls, protocol }: Failure, { read }: Start): string[] {
  const differing = calls.filter((call) => read.some(({ node }) => node === call.node));
  const replicas = [...new Map(differing.map((call) => [call.owner, call])).values()]
    .map((call) => ({ node: call.node, data: codeOf(protocol, call).replicated?.(call.after) }))
    .filter(({ data }) => data !== undefined);

  const groupSizes = replicas.map(({ data }) => replicas.filter((other) => equal(other.data, data)).length);
  const outnumbered = replicas.filter((_, position) => groupSizes[position]! < Math.max(...groupSizes));
  return [...new Set((outnumbered.length > 0 ? outnumbered : replicas).map(({ node }) => node))].sort();
}

const doesNothing = (call: Call): boolean =>
  call.writes.length === 0 && outputsOf(call).length === 0 && call.thrown === undefined;

/**
 * The last delivery or timer that changed nothing and sent nothing, for each handler of the stuck nodes. A heartbeat is
 * ignored all the time, so the handlers that did nothing least often are chosen.
 */
export function ignoredInputs(failure: Failure, stuck: readonly string[], start: Start, slice: Slice): Call[] {
  const inputs = callsUntilDue(failure).filter(
    ({ node, hook }) => stuck.includes(node) && (hook === "onMessage" || hook === "onTimer"),
  );
  const ofData = failure.subject.kind === "violation" ? [] : ignoredData(inputs, start, slice);
  // Either of two replicas that differ may be the one that withholds or refuses the data.
  const groups =
    ofData.length > 0
      ? groupBy(ofData, ({ owner, name }) => `${owner} ${name}`)
      : groupBy(inputs.filter(doesNothing), ({ name }) => name);

  return [...groups.values()]
    .sort((a, b) => a.length - b.length)
    .slice(0, MOST_IGNORED)
    .map((ofHandler) => ofHandler.at(-1)!);
}

/**
 * Of diverged replicas' inputs, those that did nothing after reading the data, and the updates that they only
 * acknowledged.
 */
function ignoredData(inputs: readonly Call[], { read }: Start, slice: Slice): Call[] {
  const isData = (call: Call, field: string): boolean => read.some((state) => state.field === withPart(call, field));
  const changesData = (call: Call): boolean => call.writes.some(({ field }) => isData(call, field));

  return inputs.filter((call) => {
    if (changesData(call) || ![...call.reads].some((field) => isData(call, field))) return false;
    const sender = slice.originOf(call)?.call;
    const carriesUpdate = call.hook === "onMessage" && sender?.hook === "onRequest" && changesData(sender);
    return carriesUpdate || doesNothing(call);
  });
}

const timerText = (name: string, key = ""): string => (key === "" ? name : `${name} for ${key}`);

/**
 * The `call` that ended a pending timer: its `effect` cancelled it, or it handled the timer, changed nothing and did not
 * set it again. `setter` is undefined if the timer was set before the recording.
 */
interface EndedTimer {
  readonly call: Call;
  readonly effect?: HandlerEffect;
  readonly setter: Call | undefined;
}

/** A node's timers when the check was due: the `pending` ones, such as `evict for k1`, and those that `ended`. */
export function timersOf(failure: Failure, node: string) {
  const crash = lastCrashOf(node, failure);
  const earlier = crash < 0 ? failure.earlierTimers.filter((timer) => timer.node === node) : [];
  const setters = new Map<string, Call | undefined>(earlier.map(({ name, key }) => [timerText(name, key), undefined]));
  const ended = new Map<string, EndedTimer>();

  for (const call of callsUntilDue(failure)) {
    if (call.node !== node || call.event < crash) continue;
    if (call.hook === "onTimer") {
      const timer = timerText(withPart(call, call.entry), call.input[0]);
      const changesTimers = call.effects.some(({ method }) => method === "setTimer" || method === "cancelTimer");
      if (call.writes.length === 0 && !changesTimers) ended.set(timer, { call, setter: setters.get(timer) });
      setters.delete(timer);
    }

    for (const effect of call.effects) {
      const { method, args } = effect;
      if (method === "setTimer") {
        const timer = timerText(withPart(call, args[0]), args[2]);
        setters.set(timer, call);
        ended.delete(timer);
      } else if (method === "cancelTimer") {
        const timer = timerText(withPart(call, args[0]), args[1]);
        if (setters.has(timer)) ended.set(timer, { call, effect, setter: setters.get(timer) });
        setters.delete(timer);
      }
    }
  }
  return { pending: [...setters.keys()].sort(), ended: [...ended.values()] };
}

/** The event of its last crash since the recording began, which cancelled all its timers. -1 if there is none. */
function lastCrashOf(node: string, failure: Failure): number {
  const { calls, events, isPartial } = failure;
  const first = isPartial ? (calls[0]?.event ?? 0) : 0;
  for (let id = stallOf(failure)?.lastEvent ?? events.count - 1; id >= first; id -= 1) {
    const event = events.at(id)!;
    if (event.kind === "crash" && endpointName(event.node, events.trace.header) === node) return id;
  }
  return -1;
}
