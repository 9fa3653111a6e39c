/**
 * The entries ("offers") in the menu of a node, a client or a message. An offer has a label and optional form fields,
 * and turns their contents into an action. `side` is the index of one of the compared clusters, and `slot` the index of
 * a node in it. A `Frame` is the clusters' current state, with the `controls` that say what the user may do.
 */
import { formatDuration } from "../../sim/text/units.ts";
import { argumentFrom, fieldsOf, type Field } from "./arguments.ts";
import { regrouped } from "./layout.ts";
import { DELAY_NS, SKEW_NS, type Action, type Frame, type MessageView, type ProcessFault } from "./wire.ts";
import { verbText } from "./words.ts";

export interface Offer {
  readonly label: string;
  readonly fields: readonly Field[];
  /** Why it cannot be chosen now. */
  readonly obstacle?: string | undefined;
  /** The action for the fields' contents, or why there is none. */
  action(contents: readonly string[]): Action | string;
}

export type OfferGroups = { readonly [label: string]: readonly Offer[] };

const offer = (label: string, action: Action): Offer => ({ label, fields: [], action: () => action });

const processFaults = (status: string): ProcessFault[] =>
  status === "down" ? ["restart"] : ["crash", status === "paused" ? "resume" : "pause", "restart"];

export function nodeOffers(frame: Frame, side: number, slot: number): OfferGroups {
  const { operations, timers, status } = frame.sides[side]!.nodes[slot]!;
  const { isPresent, canTwin } = frame.controls[side]!.nodes[slot]!;
  if (!isPresent) return {};

  const timerOffers = (status === "up" ? timers : []).map(({ name: timer, key }) =>
    offer(`Fire ${timer} ${key && `(${key}) `}timer`, { type: "fire", side, slot, timer, key }),
  );
  return {
    Client: callOffers(frame, side, operations, { slot }),
    Node: [
      ...processFaults(status).map((type) => offer(verbText(type), { type, slot })),
      ...(status === "down" ? [] : [offer("Erase disk", { type: "wipe", slot })]),
      ...(canTwin ? [offer("Add a twin", { type: "twin", slot })] : []),
    ],
    Network: networkOffers(frame, side, slot),
    Time: [...timerOffers, offer(`Clock +${formatDuration(SKEW_NS)}`, { type: "skew", slot })],
  };
}

export function clientOffers(frame: Frame, side: number, client: string): OfferGroups {
  const { slot, status } = frame.sides[side]!.clients.find(({ name }) => name === client)!;
  const operations = frame.controls[side]!.clients[client] ?? [];
  const faults = status === undefined ? [] : processFaults(status);
  return {
    Client: callOffers(frame, side, operations, slot === undefined ? { slot: 0, client } : { slot }),
    Process: faults.map((fault) => offer(verbText(fault), { type: "client", client, fault })),
  };
}

export function messageOffers(side: number, { from, to, message, nth, canDrop }: MessageView): OfferGroups {
  const target = { side, from, to, message, nth };
  const delay = offer(`Delay by ${formatDuration(DELAY_NS)}`, { type: "delay", ...target });
  return { Message: canDrop ? [offer("Drop", { type: "drop", ...target }), delay] : [delay] };
}

/** One offer for each operation, `write` first. `caller` is a node's slot, and optionally one client. */
function callOffers(
  frame: Frame,
  side: number,
  operations: readonly string[],
  caller: { slot: number; client?: string },
): Offer[] {
  const { key, actions, now } = frame;
  const { nodes, clients } = frame.controls[side]!;
  // The clients that could make the call: the node's own and those that belong to no node, or only the named one.
  const callers = frame.sides[side]!.clients.filter(
    ({ name, slot = caller.slot }) => slot === caller.slot && name === (caller.client ?? name),
  );

  return operations
    .toSorted((a, b) => Number(b === "write") - Number(a === "write"))
    .map((f) => {
      const argument = nodes[caller.slot]!.arguments[f];
      const isTransfer = argument?.type === "transfer";
      // In a bank, a read returns every account and ignores the key.
      const isAudit = f === "read" && nodes[caller.slot]!.arguments["transfer"]?.type === "transfer";
      const isUp = callers.some(({ name, status }) => status !== "down" && clients[name]?.includes(f));

      const noChoiceText = isTransfer
        ? "Read the accounts first."
        : `This node has no ${argument?.name ?? "value"} to choose.`;
      let obstacle: string | undefined;
      if (!isUp) obstacle = "The client is down.";
      else if (argument?.choices?.length === 0) obstacle = noChoiceText;

      const subject = isAudit ? "all accounts" : key;
      return {
        label: isTransfer ? verbText(f) : `${verbText(f)} ${subject}`,
        fields: argument === undefined ? [] : fieldsOf(argument),
        obstacle,
        action(contents) {
          const applied = actions.filter(({ at }) => at <= now);
          const given = argument && argumentFrom(argument, contents, applied);
          return typeof given === "string" ? given : { type: "call", ...caller, f, key, ...given };
        },
      };
    });
}

/**
 * Isolating the node, moving it to another group of the partition, and cutting or restoring single links. `groups` has
 * each node's group. No node has the group `groups.length`, so moving there isolates it.
 */
function networkOffers({ sides, groups, controls }: Frame, side: number, slot: number): Offer[] {
  const { nodes } = controls[side]!;
  const { cutPeers } = nodes[slot]!;
  const nameOf = (at: number): string => sides[side]!.nodes[at]!.name;
  const peers = [...nodes.keys()].filter((at) => at !== slot && nodes[at]!.isPresent);
  const inGroup = (group: number): number[] => peers.filter((at) => groups[at] === group);
  const moveTo = (group: number): Action => ({ type: "partition", groups: regrouped(groups, slot, group) });

  const otherGroups = [...new Set(peers.map((at) => groups[at]!))].filter((group) => group !== groups[slot]);
  const linked = inGroup(groups[slot]!).filter((peer) => !cutPeers.includes(peer));
  const cut: Offer = {
    label: "Cut the link",
    fields: [{ name: "to", choices: linked.map(nameOf), initial: "0" }],
    action: ([chosen]) => ({ type: "cut", slot, peer: linked[Number(chosen)]! }),
  };

  return [
    ...(inGroup(groups[slot]!).length > 0 ? [offer("Isolate", moveTo(groups.length))] : []),
    ...otherGroups.map((group) => offer(`Join ${inGroup(group).map(nameOf).join(", ")}`, moveTo(group))),
    ...(linked.length > 0 ? [cut] : []),
    ...cutPeers.map((peer) => offer(`Restore the link to ${nameOf(peer)}`, { type: "reconnect", slot, peer })),
  ];
}
