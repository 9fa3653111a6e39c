/** `faults`: what goes wrong. */
import { faultRecord } from "../../faults/kinds.ts";
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { ACKNOWLEDGEMENT } from "../../world/clients/operation.ts";
import { shapeOfCommand } from "../../world/faults/command.ts";
import { faults } from "../../world/faults/index.ts";
import { MESSAGE_TRIGGER } from "../../world/faults/message-triggers.ts";
import { UNPERSISTED } from "../../world/faults/unpersisted.ts";
import type { FaultKind, FileShape } from "../reading/shape.ts";
import { serviceFaults } from "../random/kinds.ts";
import { loaderOf } from "../services/config.ts";
import { random, randomWith } from "./random.ts";

/** What an item may name: the world's faults, and what is made of them. */
export const faultKinds: { readonly [kind: string]: FaultKind } = { ...faults, random };

/** What operators may ask of a protocol, each under a name of its own. */
function commandKinds({ name, commands = {} }: AnyProtocol): { [command: string]: FaultKind } {
  const to: Shape = { type: "node", summary: "The node that receives the command, including retries. Default: the leader if there is one, then other nodes." };
  const kinds = Object.entries(commands).map(([command, declared]): [string, FaultKind] => {
    const params = shapeOfCommand(declared);
    return [command, { summary: params.summary ?? `A command of ${name}.`, params, beside: { to }, isCommand: true }];
  });
  return Object.fromEntries(kinds);
}

function kindsFor(protocol: AnyProtocol | undefined): { readonly [kind: string]: FaultKind } {
  if (protocol === undefined) return { ...faultKinds, random: randomWith(undefined) };
  const commands = commandKinds(protocol);
  const kinds = Object.entries(faultKinds).filter(([kind]) => !Object.hasOwn(commands, kind) || faultRecord(kind)?.yieldsToCommand !== true);
  const ofServices = loaderOf(protocol) === undefined ? [] : Object.keys(serviceFaults);
  return { ...commands, ...Object.fromEntries(kinds), random: randomWith([...Object.keys(commands), ...ofServices, ...(protocol.versions === undefined ? [] : ["upgrade"])]) };
}

export function faultItem(protocol: AnyProtocol | undefined): FileShape {
  const events = protocol?.events === undefined ? undefined : [...new Set([...Object.keys(protocol.events), ACKNOWLEDGEMENT, UNPERSISTED])];
  return {
    type: "fault",
    summary: "One fault: its kind, its target, when it starts and how long it lasts.",
    kinds: kindsFor(protocol),
    common: {
      at: { type: "durationRange", summary: "The start time. A range gives a random time." },
      every: { type: "durationRange", min: 1, summary: "Repeats the fault with this interval between starts. A range is sampled for each repetition." },
      between: { type: "window", summary: "Restricts a fault with `every` or `when` to this time window. Default: the whole run." },
      when: { type: "event", ...(events === undefined ? {} : { of: events, others: MESSAGE_TRIGGER }), summary: "Starts the fault when the protocol emits this event. `acknowledgement` occurs in every protocol, whenever a client completes an update. `sent(Vote)` and `received(Vote)` occur when a message of that type leaves or reaches a node. `unpersisted` occurs when a handler changes a durable field and sends a message without calling `persist()`, up to three times for each handler and field." },
      nth: { type: "integer", min: 1, summary: "With `when`, which occurrence of the event triggers the fault. Default: 1." },
      after: { type: "durationRange", summary: "With `when`, the delay after the event. Default: none." },
      for: { type: "durationRange", min: 1, summary: "How long the fault lasts. Default: until a `heal` or the end of the run; `restart` and `upgrade` bring the node back at once." },
      name: { type: "text", summary: "A name for the fault, used in reports and by `heal`." },
    },
  };
}
