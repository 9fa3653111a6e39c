/**
 * Describes each step of a quorum store in a sentence, for the viewer: "n1 sends Pong to n2."
 *
 * A step is one call of a handler. It has the node's state `before` and `after`, and says what the handler did:
 * `to("Put")` lists the receivers of that message, `sent("Put")` is such a message, and `emitted(name)` has the events.
 * A falsy result means that there is no sentence.
 */
import { equal, type Handled, type NodeId, type Request, type Sentence, type Sentences } from "../../sim/protocol.ts";
import { levelOf } from "./levels.ts";
import type { GetReply, Message, PutReply } from "./messages.ts";
import type { Options } from "./options.ts";
import { fallbackOf } from "./ring/preference.ts";
import type { Item, State } from "./state.ts";

type StoreStep = Handled<State, Message, Options>;

function valueOf({ show }: StoreStep, item: Item | undefined): string {
  if (item === undefined) return "no value";
  return item.value === null ? "a tombstone" : show(item.value);
}

function describeCoordination(step: StoreStep, request: Request): Sentence {
  const { self, after, options, list, to } = step;
  const { client, f, key, operation } = request;
  const requestText = `${client}'s ${f} of ${key}`;
  if (to("Coordinate")) return `${self} forwards ${requestText} to the replica ${to("Coordinate")}.`;
  if (!to("Get") && !to("Put")) return undefined;

  const isRead = Boolean(to("Get"));
  const replicas = isRead ? after.reads[operation]?.replicas : after.writes[operation]?.replicaSets[0];
  if (!replicas) return undefined;

  const { fallbacks = [] } = (isRead ? after.reads : after.writes)[operation]!;
  const nodes = replicas.map((node) => {
    const fallback = fallbackOf(fallbacks, node);
    return fallback === undefined ? node : `${fallback} (fallback for ${node})`;
  });

  const option = isRead ? "R" : "W";
  const level = `${option}=${levelOf(request.level, option, options)}`;
  const type = isRead ? "Get" : "Put";
  const noun = options.quorum === "sloppy" ? "preference list is" : "replicas are";
  return `${self} coordinates ${requestText}, whose ${noun} ${list(nodes)} (${level}). It sends ${type} to ${to(type)}.`;
}

/** The fallbacks that a timeout has added to a request's preference list. */
function newFallbacks({ before, after, list }: StoreStep, kind: "reads" | "writes", operation: string): string {
  const known = before[kind][Number(operation)]?.fallbacks?.length ?? 0;
  const { fallbacks = [] } = after[kind][Number(operation)] ?? {};
  const added = fallbacks.slice(known).map(({ node, instead }) => `${node} as the fallback for ${instead}`);
  return added.length === 0 ? "" : ` It uses ${list(added)}.`;
}

/** A replica receives a version. `origin` is where it came from, such as "n1's write". */
function describeStore(step: StoreStep, { key, item }: { key: string; item: Item }, origin: string): Sentence {
  const { self, before, after } = step;
  const stored = after.items.get(key);
  const hasChanged = !equal(stored, before.items.get(key));
  if (hasChanged) return `${self} applies ${origin}, and now has ${valueOf(step, stored)} for ${key}.`;

  // Siblings are ordered by their version vectors.
  const isLater = stored !== undefined && !("dots" in stored) && stored.stamp > item.stamp;
  const reason = isLater ? ", because that has a later timestamp" : "";
  return `${self} acknowledges ${origin}, but keeps ${valueOf(step, stored)} for ${key}${reason}.`;
}

function describePutReply({ self, before, after, options, list }: StoreStep, m: PutReply, from: NodeId): Sentence {
  const write = before.writes[m.operation];
  const isIgnored = write === undefined || equal(write, after.writes[m.operation]);
  if (isIgnored) return `${self} no longer needs the reply of ${from}.`;
  if (m.instead !== undefined) return `${self} learns that ${from} has stored a hint for ${m.instead}.`;

  const acknowledged = [...new Set([...write.acknowledged, from])];
  const level = levelOf(write.request.level, "W", options);
  return `${self} has PutReply for ${write.request.key} from ${list(acknowledged)} (W=${level}).`;
}

function describeGetReply(step: StoreStep, m: GetReply, from: NodeId): Sentence {
  const { self, before, after, options, count } = step;
  const read = before.reads[m.operation];
  const isIgnored = read === undefined || equal(read, after.reads[m.operation]);
  if (isIgnored) return `${self} no longer needs the reply of ${from}.`;

  const responses = count(read.responses.length + 1, "response");
  const level = levelOf(read.request.level, "R", options);
  return `${self} receives ${valueOf(step, m.item)} for ${read.request.key} from ${from}, and now has ${responses} (R=${level}).`;
}

/** A replica receives a batch of versions. */
function describeMerge({ self, before, after, list }: StoreStep, origin: string): Sentence {
  const changes = after.items.changes(before.items).filter((change) => !equal(change.before, change.after));
  if (changes.length === 0) return `${self} takes nothing from ${origin}.`;
  return `${self} updates ${list(changes.map(({ key }) => key))} from ${origin}.`;
}

/** The sentences that follow the main one, for the events of any step. */
function consequences({ emitted, list, to }: StoreStep): Sentence[] {
  const repairs = emitted("read.repaired").map(({ key }) => {
    if (to("Repair")) return `It got a stale response for ${key}, and sends Repair to ${to("Repair")}.`;
    return `Its own response for ${key} was stale, so it applies the merged version.`;
  });

  const aboutNodes = (event: string, describe: (nodes: string) => string): Sentence => {
    const nodes = new Set(emitted(event).map(({ node }) => node));
    return nodes.size > 0 && describe(list([...nodes]));
  };
  return [
    ...repairs,
    aboutNodes("hint.kept", (nodes) => `It stores a hint for ${nodes}.`),
    aboutNodes("hint.expired", (nodes) => `It drops expired hints for ${nodes}.`),
    aboutNodes("replica.down", (nodes) => `It marks ${nodes} as down.`),
    aboutNodes("replica.up", (nodes) => `It marks ${nodes} as up.`),
  ];
}

export const sentences: Sentences<State, Message, Options> = {
  onMessage: {
    Coordinate: (step, { request }) => describeCoordination(step, request),
    Put(step, m, from) {
      if (!step.sent("PutReply")) return undefined;
      if (m.instead === undefined) return describeStore(step, m, `${from}'s write`);
      return `${step.self} receives a write of ${m.key} in place of ${m.instead} (sloppy quorum).`;
    },
    PutReply: describePutReply,
    Get(step, { key }, from) {
      const reply = step.sent("GetReply");
      return reply && `${step.self} sends GetReply to ${from}, with ${valueOf(step, reply.item)} for ${key}.`;
    },
    GetReply: describeGetReply,
    Repair(step, m, from) {
      if (!step.sent("RepairReply")) return undefined;
      if (m.instead === undefined) return describeStore(step, m, `${from}'s read repair`);
      return `${step.self} receives a read repair of ${m.key} in place of ${m.instead}.`;
    },
    RepairReply: ({ self }, _, from) => `${self} learns that ${from} has received the read repair.`,
    Handoff: (step, _, from) => describeMerge(step, `the hints of ${from}`),
    HandoffReply: ({ self, emitted, count }, _, from) =>
      `${self} deletes ${count(emitted("hint.delivered").length, "hint")} that ${from} has received.`,
    Compare({ self, sent }, _, from) {
      const finding = `difference between its Merkle tree and ${from}'s`;
      if (sent("Compare")) return `${self} finds a ${finding}, and replies with the next level of hashes.`;
      if (sent("Entries")) return `${self} finds a ${finding}, and replies with the keys of those leaves.`;
      return `${self} finds no ${finding}.`;
    },
    Entries: (step, _, from) => describeMerge(step, `anti-entropy with ${from}`),
    sb_Stream: (step, _, from) => describeMerge(step, `the data that ${from} streams`),
    sb_Validate: ({ self, sent, count }, _, from) =>
      `${self} compares its Merkle tree with ${from}'s for a repair, and finds ${count(sent("sb_ValidateReply")?.leaves.length ?? 0, "difference")}.`,
    sb_ValidateReply: (step, _, from) => describeMerge(step, `${from}'s part of the repair`),
    sb_Sync: (step, _, from) => describeMerge(step, `${from}'s repair`),
    Ping: ({ self, to }) => to("Pong") && `${self} sends Pong to ${to("Pong")}.`,
    Pong: ({ self }, _, from) => `${self} learns that ${from} is reachable.`,
  },
  onTimer: {
    write(step, operation) {
      const { self, before, list } = step;
      const write = before.writes[Number(operation)];
      if (write === undefined) return undefined;
      const missing = write.contacted.filter((node) => !write.acknowledged.includes(node));
      const fallbacks = newFallbacks(step, "writes", operation);
      return `${self} times out waiting for ${list(missing)} to acknowledge the write of ${write.request.key}.${fallbacks}`;
    },
    read: (step, operation) =>
      step.to("Get") &&
      `${step.self} has not completed a read, and sends Get to ${step.to("Get")}.${newFallbacks(step, "reads", operation)}`,
    sb_stream: ({ self, to }) => to("sb_Stream") && `${self} streams data to ${to("sb_Stream")}, after a ring change.`,
    sb_purge: ({ self, emitted }, key) =>
      emitted("tombstones.dropped").length > 0 && `${self} purges the tombstone of ${key}, whose grace period is over.`,
    handoff: ({ self, to }) =>
      to("Handoff") && `${self} sends Handoff to ${to("Handoff")}, with the writes that it kept as hints.`,
    "anti-entropy": ({ self, to }) =>
      to("Compare") &&
      `${self} starts anti-entropy, and sends Compare to ${to("Compare")}, with the root of its Merkle tree.`,
    ping: ({ self, to }) =>
      to("Ping")
        ? `${self}'s failure detector sends Ping to ${to("Ping")}.`
        : `${self}'s failure detector suspects no node.`,
  },
  onRequest: describeCoordination,
  consequences,
};
