/**
 * Types and wording for the explanation of a failure in an architecture (a design of services and stores).
 *
 * Its "story" lists what happened to one key: the handlers and calls that the requests for it led to. If several
 * requests took part, each has a letter, which starts its lines: `A: api calls db.write(k1, 5) [shop.ts:12]`.
 *
 * A `request` field is the request's position in the story, so 0 is A. A `tick` is a run of a periodic handler.
 */
import type { CallEnded, CallStarted, HandlerReceived } from "../trace/architecture.ts";
import { formatInstant } from "../text/times.ts";
import { countOf, formatDuration } from "../text/units.ts";
import type { Step } from "./steps/step.ts";
import { formatValue, listOf } from "./value.ts";
import { describeFault } from "./fault.ts";

type Called = Pick<CallStarted, "target" | "method" | "key" | "value" | "conditions" | "items">;

/** The call whose write a read returned. */
export interface SeenWrite {
  readonly key: string;
  readonly atNs: number;
  readonly event: number;
  readonly node: string;
  readonly isDelete: boolean;
  /** Earlier writes stored the same value, and a stale read may have returned one of those. */
  readonly isLastOfSeveral?: true;
  /** Unset if the writer's request was left out of the story. The text then names its node. */
  readonly request?: number;
}

export type ChangeFact =
  | ({ readonly type: "input"; readonly from: string | null } & Pick<HandlerReceived, "handler" | "key" | "value">)
  /** Without `ended`, the call never returned. */
  | ({
      readonly type: "call";
      readonly ended?: Omit<CallEnded, "call"> & { readonly afterNs: number; readonly otherRows?: number };
      /**
       * The write that a read saw, or one for each row of a scan. A value has none if it is an initial one, or if
       * several concurrent writes could have produced it.
       */
      readonly saw?: readonly SeenWrite[];
    } & Called)
  | { readonly type: "tick"; readonly handler: string }
  | { readonly type: "retried"; readonly target: string }
  | { readonly type: "written"; readonly store: string; readonly key: string; readonly value?: unknown }
  | { readonly type: "threw"; readonly handler: string; readonly error: string }
  | { readonly type: "responded" }
  | { readonly type: "crashed"; readonly handler: string }
  /** A fault belongs to no request. `nodes` are all the cluster's nodes, and `forNs` its length if it has ended. */
  | {
      readonly type: "fault";
      readonly fault: string;
      readonly data: unknown;
      readonly nodes: readonly string[];
      readonly forNs?: number;
    }
  /** Stands for the middle of a long story. */
  | { readonly type: "omitted"; readonly count: number };

export type ChangeStep = ChangeFact & {
  readonly atNs: number;
  readonly event: number;
  readonly node: string;
  /** The position of its request among those that the story follows. */
  readonly request: number;
  /** The line of a call: `shop.ts:12`. */
  readonly place?: string | undefined;
  /** This step's request appears only through its writes that other requests read. Its other steps are omitted. */
  readonly isOnlyWrite?: boolean;
};

export interface ChangeStory {
  /** The invariant or consistency level that was violated. */
  readonly check: string;
  readonly key: string;
  readonly requests: number;
  /** The clients' operations behind those requests. Earlier versions lack it. */
  readonly operations?: readonly number[];
  readonly steps: readonly ChangeStep[];
}

/** A to Z, and then A2 to Z2 and so on. */
export const letterOf = (request: number): string =>
  String.fromCharCode(65 + (request % 26)) + (request < 26 ? "" : String(Math.floor(request / 26) + 1));

const LONGEST_VALUE = 200;

/** `k1 = 5`, or only the key if there is no value. */
export const entry = (key: string, value: unknown): string =>
  value == null ? key : `${key} = ${formatValue(value, LONGEST_VALUE)}`;

/** A handler's call, without the node and the result: `calls db.write(k1, 5)`. */
export function callText({ target, method, key, value, conditions, items }: Called): string {
  if (items !== undefined) {
    return `calls ${target}.batch(${items.map((item) => formatValue(item, LONGEST_VALUE)).join(", ")})`;
  }

  // These targets are built-in calls, and not stores or services.
  if (target === "sleep") return `sleeps for ${formatDuration(value as number)}`;
  if (target === "assert") return `fails an assertion: ${value as string}`;
  if (target === "now" || target === "crash") return `calls ${target}()`;
  if (target === "pick") return `calls pick(${formatValue(value, LONGEST_VALUE)})`;

  const otherArguments = [value, conditions].flatMap((argument) =>
    argument === undefined ? [] : [formatValue(argument, LONGEST_VALUE)],
  );
  return `calls ${target}.${method}(${[key, ...otherArguments].join(", ")})`;
}

type CallStep = Extract<ChangeStep, { type: "call" }>;

/** Which writes a read saw: ` (written by A at 2s)`. Writes of the reader's own request are left out. */
function seenText({ saw = [], method, request: reader }: CallStep): string {
  const parts = saw
    .filter(({ request }) => request !== reader)
    .map(({ key, atNs, node, isDelete, isLastOfSeveral, request }) => {
      const row = method === "scan" ? `${key} ` : "";
      const verb = `${isLastOfSeveral ? "last " : ""}${isDelete ? "deleted" : "written"}`;
      const writer = request === undefined ? node : letterOf(request);
      return `${row}${verb} by ${writer} at ${formatInstant(atNs)}`;
    });
  return parts.length === 0 ? "" : ` (${parts.join("; ")})`;
}

export const resultText = (step: CallStep): string => replyText(step) + seenText(step);

/** How a call ended, starting with a colon. Empty if it never returned, or has no result worth showing. */
function replyText({ target, method, ended }: CallStep): string {
  if (ended === undefined || target === "sleep") return "";

  const { reply, isRejected, afterNs } = ended;
  if (isRejected) return `: not written (${reply.error})`;
  if (reply.type !== "ok") return `: fails after ${formatDuration(afterNs)} (${reply.error})`;
  if (target === "now") return `: returns ${formatDuration(reply.value as number)}`;

  const version = method === "readWithVersion" ? `, version ${formatValue(reply.version ?? 0)}` : "";
  if (reply.value == null) return method.startsWith("read") ? `: returns no value${version}` : "";
  const others = ended.otherRows ? `, and ${countOf(ended.otherRows, "other row")}` : "";
  return `: returns ${formatValue(reply.value, LONGEST_VALUE)}${version}${others}`;
}

export function changeStepText(step: ChangeStep): string {
  const { node } = step;
  switch (step.type) {
    case "input":
      return step.from === null
        ? `${node} receives ${step.handler} ${entry(step.key, step.value)} from a client`
        : `${node} receives ${entry(step.key, step.value)} from ${step.from}`;
    case "call":
      return `${node} ${callText(step)}${resultText(step)}${step.isOnlyWrite ? " (other steps omitted)" : ""}`;
    case "tick":
      return `${node} starts its periodic ${step.handler}`;
    case "retried":
      return `${node} retries its call to ${step.target}`;
    case "written":
      // A write without a value is an `add`, and one of null is a delete.
      if (step.value === undefined) return `${step.store} adds to ${step.key}`;
      return `${step.store} ${step.value === null ? "deletes" : "stores"} ${entry(step.key, step.value)}`;
    case "threw":
      return `${step.handler} throws on ${node}: ${step.error}`;
    case "responded":
      return `${node} responds to the client`;
    case "crashed":
      return `${node} crashes before ${step.handler} returns`;
    case "fault":
      return `${describeFault(step.fault, step.data, step.nodes)}${step.forNs ? `, for ${formatDuration(step.forNs)}` : ""}`;
    case "omitted":
      return `… ${countOf(step.count, "more step")}`;
  }
}

const lettersOf = (count: number): string =>
  count > 3 ? `A to ${letterOf(count - 1)}` : listOf(Array.from({ length: count }, (_, request) => letterOf(request)));

export function changeStoryTitle({ key, requests }: ChangeStory): string {
  const subject = key && ` to ${key}`;
  const letters = requests > 1 ? ` (requests ${lettersOf(requests)})` : "";
  return `What happened${subject}${letters}`;
}

/** A step with its request's letter, if there are several requests, and its line in the source. */
export function changeStepLine(step: ChangeStep, { requests }: ChangeStory): string {
  const hasRequest = step.type !== "omitted" && step.type !== "fault";
  const letter = requests > 1 && hasRequest ? `${letterOf(step.request)}: ` : "";
  return `${letter}${changeStepText(step)}${step.place === undefined ? "" : ` [${step.place}]`}`;
}

/** Converts the story to the steps that `explain`, a hunt and the replay list. `focus` is the violation's index. */
export function stepsOfChange(story: ChangeStory, violation: { event: number; atNs: number; message: string }) {
  const { event, atNs: timeNs, message: text } = violation;
  const steps: Step[] = story.steps.map((step) => ({
    event: step.event,
    timeNs: step.atNs,
    kind: step.type === "crashed" || step.type === "fault" ? "fault" : "event",
    text: changeStepLine(step, story),
  }));

  const violationIndex = steps.filter((step) => step.timeNs <= timeNs).length;
  return { steps: steps.toSpliced(violationIndex, 0, { event, timeNs, kind: "harm", text }), focus: violationIndex };
}
