/** The faults that act on messages which are already in flight. */
import type { Shape } from "../../protocol.ts";
import { messagesInFlight, type InFlight } from "../network/in-flight.ts";
import type { ActiveFault, FaultDefinition, FaultWorld, Struck } from "./fault.ts";
import { select } from "./select.ts";

const source = "Fischer, Lynch and Paterson's asynchronous model, JACM 32(2), 1985, with lossy links.";

const fields: { readonly [name: string]: Shape } = {
  from: { type: "selector", summary: "The senders." },
  to: { type: "selector", summary: "The receivers." },
  message: { type: "text", summary: "The message type. Default: any." },
  nth: { type: "integer", min: 1, summary: "Only this one of the matching messages; 1 is the oldest. Default: all." },
};

/** Selects the matching messages. The result lists their receivers, and `did` is false if there are none. */
function choose(world: FaultWorld, { kind, params: { value }, stream }: ActiveFault): Struck {
  const from = select(world, value.from, stream);
  const to = select(world, value.to, stream);
  const matching = messagesInFlight(world.pendingEvents())
    // An ordered connection can delay a message, but never loses a single one.
    .filter(({ isOrdered }) => !isOrdered || kind === "delayMessage")
    .map(({ flight }) => flight)
    .filter((flight) => from.includes(flight.from) && to.includes(flight.to))
    .filter(({ name }) => name === (value.message ?? name));
  const chosen = value.nth === undefined ? matching : matching.slice(value.nth - 1, value.nth);
  const did = chosen.length > 0;
  const nodes = did ? [...new Set(chosen.map((flight) => flight.to))] : to;
  return { nodes, did, data: { messages: chosen.map(({ id }) => id), count: chosen.length } };
}

/** Removes the chosen messages from the event queue. */
function take(world: FaultWorld, { data }: Struck): InFlight[] {
  const ids = new Set(data?.["messages"] as readonly number[]);
  const chosen = messagesInFlight(world.pendingEvents()).filter(({ flight }) => ids.has(flight.id));
  for (const { handle } of chosen) world.cancel(handle);
  return chosen;
}

export const dropMessage: FaultDefinition = {
  kind: "dropMessage",
  summary: "Drops messages that are in flight at this moment. It does not affect links with `fifo: true`.",
  source,
  params: { type: "fields", fields, required: ["from", "to"] },
  strikesClients: true,
  instant: true,
  choose,
  begin(world, { id }, struck) {
    for (const { flight } of take(world, struck)) world.post.drop(flight, "loss", id);
  },
  end() {},
};

export const delayMessage: FaultDefinition = {
  kind: "delayMessage",
  summary: "Delays messages that are in flight at this moment.",
  source,
  params: {
    type: "fields",
    fields: { ...fields, by: { type: "duration", min: 1, summary: "The additional delay." } },
    required: ["from", "to", "by"],
  },
  strikesClients: true,
  instant: true,
  choose,
  begin(world, { params: { value } }, struck) {
    for (const { time, payload } of take(world, struck)) world.scheduleAt(time + value.by, payload);
  },
  end() {},
};
