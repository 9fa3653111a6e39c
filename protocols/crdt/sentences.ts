/**
 * Describes each step of a CRDT in a sentence, for the viewer. A step is one handled message, timer or request, with
 * the node's state `before` and `after` it. `to(type)` lists the recipients of that message type, and is empty if none
 * was sent. A falsy result means that there is no sentence. `isIgnored` says that the step had no effect.
 *
 * A dot, such as `n1.417:7`, identifies an update, and a node's `context` is the set of dots that it has applied.
 * Rights are a node's share of a bounded counter, which it may spend without coordination. The position `NONE` in a
 * delta or an acknowledgement means that the full state is sent or needed.
 */
import { equal, type Handled, type NodeId, type Request, type Sentence, type Sentences } from "../../sim/protocol.ts";
import { covers, hasDot } from "./context.ts";
import { NONE, type Message, type Operation, type State } from "./state.ts";

type CrdtStep = Handled<State, Message>;

const MAX_KEYS = 3;

function merge({ self, before, after }: CrdtStep, what: string): string {
  if (equal(before.context, after.context) && equal(before.objects, after.objects)) {
    return `${self} takes nothing from ${what}.`;
  }
  return `${self} merges ${what} into its own state${equal(before.values, after.values) ? ", and no value changes" : ""}.`;
}

function operation({ self, before, after, isIgnored, count }: CrdtStep, m: Operation, from: NodeId): Sentence {
  const subject = `the operation ${m.dot} from ${from}`;
  if (hasDot(before.context, m.dot)) {
    return isIgnored && `${self} ignores ${subject}, because it has already applied it.`;
  }
  if (!hasDot(after.context, m.dot)) {
    return (
      !covers(after.context.upTo, m.after) && `${self} buffers ${subject}, because it lacks a causally earlier one.`
    );
  }
  // The log grew by this operation, and by the buffered ones that it unblocked.
  const others = after.log.size - before.log.size - 1;
  return `${self} applies ${subject}${others > 0 ? `, and ${count(others, "buffered operation")}` : ""}.`;
}

function onRequest({ self, before, after, reply, to }: CrdtStep, { client, f }: Request): Sentence {
  const request = `${client}'s ${f}`;
  if (reply?.type === "redirect") return `${self} lacks updates that the session of ${client} depends on.`;
  if (to("Wanted")) return `${self} lacks the rights for ${request}, and sends Wanted to ${to("Wanted")}.`;
  if (after.latest !== null && !equal(before.latest, after.latest)) {
    return `${self} applies ${request} locally, as the update ${after.latest.dot}${to("Operation") && `, and sends Operation to ${to("Operation")}`}.`;
  }
  return reply?.type === "ok" && `${self} serves ${request} without contacting another node.`;
}

function consequences({ before, after, show, count }: CrdtStep): Sentence[] {
  const changes = after.values.changes(before.values).filter((change) => !equal(change.before, change.after));
  if (changes.length > MAX_KEYS) return [`The values of ${count(changes.length, "key")} change.`];
  return changes.map(
    (change) =>
      `It now has ${show(change.after)} for ${change.key}${change.before === undefined ? "" : `, in place of ${show(change.before)}`}.`,
  );
}

export const sentences: Sentences<State, Message> = {
  onMessage: {
    Whole: (step, _, from) => merge(step, `the state of ${from}`),
    Changes: (step, { since }, from) =>
      step.sent("Acknowledgement")?.until === NONE
        ? `${step.self} has missed earlier deltas of ${from}, and requests its full state.`
        : merge(step, `the ${since === NONE ? "state" : "deltas"} of ${from}`),
    Acknowledgement: ({ self }, { until }, from) =>
      until === NONE
        ? `${self} learns that ${from} needs its full state.`
        : `${self} receives an acknowledgement from ${from}.`,
    Operation: operation,
    Known: ({ self, to }, _, from) =>
      to("Operation")
        ? `${self} sends Operation to ${from} for the updates that its version vector lacks.`
        : `${self} has no operation to repeat for ${from}.`,
    Wanted: ({ self, isIgnored }, { key }, from) =>
      `${self} transfers ${isIgnored ? "none" : "some"} of its rights for ${key} to ${from}.`,
  },
  onTimer: {
    gossip({ self, to }) {
      if (to("Whole")) return `${self} sends Whole to ${to("Whole")}, with its full state.`;
      if (to("Changes")) return `${self} sends Changes to ${to("Changes")}, with its deltas or its full state.`;
      return to("Known") && `${self} sends Known to ${to("Known")}, with its version vector.`;
    },
  },
  onRequest,
  consequences,
};
