/** The register's steps in words, for the viewer. */
import { equal, type Handled, type NodeId, type Request, type Sentence, type Sentences } from "../../sim/protocol.ts";
import type { Gossip, Register, State } from "./state.ts";

type RegisterStep = Handled<State, Gossip>;

const MAX_KEYS = 3;

function reason(winner: Register, loser: Register): string {
  if (winner.stamp !== loser.stamp) {
    return winner.stamp > loser.stamp
      ? ", because that has a later timestamp"
      : ", although that has an earlier timestamp";
  }
  return winner.node > loser.node ? ", because the writer's name breaks the tie of timestamps" : "";
}

function gossip({ self, before, after, show, count }: RegisterStep, m: Gossip, from: NodeId): Sentence {
  const outcomes = Object.entries(m.registers).flatMap(([key, received]) => {
    const old = before.registers.get(key);
    const stored = after.registers.get(key);
    if (stored === undefined || equal(old, received)) return [];
    const value = `${show(stored.value)} for ${key}`;
    if (old === undefined) return [`It now has ${value}.`];
    if (equal(old, stored)) return [`It discards ${show(received.value)} and keeps ${value}${reason(old, received)}.`];
    return [`It discards ${show(old.value)} and now has ${value}${reason(stored, old)}.`];
  });
  if (outcomes.length === 0) return `${self} takes nothing from the gossip of ${from}.`;
  const rest = outcomes.splice(MAX_KEYS).length;
  return `${self} receives gossip from ${from}. ${outcomes.join(" ")}${rest > 0 ? ` It merges ${count(rest, "more key")}.` : ""}`;
}

function onRequest(
  { self, before, after, emitted, show, reply, sent }: RegisterStep,
  { client, f, key }: Request,
): Sentence {
  const stored = after.registers.get(key);
  const value = `${show(stored?.value)} for ${key}`;
  if (emitted("write.lost").length > 0) {
    return `${self} discards ${client}'s ${f} and keeps ${value}, whose timestamp wins over its own clock.`;
  }
  if (!equal(stored, before.registers.get(key))) {
    return `${self} timestamps ${client}'s ${f} with its own clock, and now has ${value}.`;
  }
  return reply && !sent("Gossip") && `${self} serves ${client}'s ${f} without contacting another node.`;
}

export const sentences: Sentences<State, Gossip> = {
  onMessage: { Gossip: gossip },
  onTimer: {
    gossip: ({ self, to }) =>
      to("Gossip") && `${self} sends Gossip to ${to("Gossip")}, with its recent changes, if any.`,
  },
  onRequest,
};
