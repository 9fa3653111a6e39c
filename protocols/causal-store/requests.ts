/** Reads and writes. Both are served by one node of the client's site, without waiting for any other. */
import type { ClientId } from "../../sim/protocol.ts";
import { sendFrom } from "./replication.ts";
import {
  ALL_SITES,
  idOf,
  type Context,
  type Dependency,
  type Of,
  type Past,
  type State,
  type Update,
} from "./state.ts";
import { siteOf } from "./topology.ts";
import { raiseStable, show } from "./visibility.ts";

const asDependency = ({ origin, sequence, key, time }: Update): Dependency => ({ origin, sequence, key, time });

/** What a session must remember about a write that it has read or written. */
function describe({ mode, stable }: State, update: Update | undefined): Pick<Of<"Ok">, "write" | "vector"> {
  const vector = mode === "scalar" ? stable : update?.needs;
  return { ...(update && { write: asDependency(update) }), ...(vector && { vector }) };
}

export function onGet(state: State, { operation, key, vector = {} }: Of<"Get">, client: ClientId, ctx: Context): void {
  // The session may have seen a later stable time on another partition.
  raiseStable(state, ctx.rules.stableOfSession(vector), ctx);
  const update = state.values.get(key);
  ctx.send(client, { type: "Ok", operation, value: update?.value ?? null, ...describe(state, update) });
}

export function onPut(state: State, put: Of<"Put">, client: ClientId, ctx: Context): void {
  const known = state.written.get(put.operation);
  const update = known === undefined ? accept(state, put, ctx) : state.outbox.get(known);
  ctx.send(client, { type: "Ok", operation: put.operation, ...describe(state, update) });
}

function accept(state: State, { operation, key, value, past }: Of<"Put">, ctx: Context): Update {
  raiseStable(state, ctx.rules.stableOfSession(past.vector ?? {}), ctx);
  const time = ctx.rules.nextTime(state.clock, past.time, ctx.now);
  const sequence = state.outbox.size + 1;
  const update: Update = { origin: ctx.self, sequence, key, time, value, ...dependenciesOf(state, past, time) };
  state.clock = Math.max(state.clock, time);
  state.outbox = state.outbox.set(sequence, update);
  state.written = state.written.set(operation, sequence);
  show(state, update);
  ctx.persist();
  ctx.emit("write.accepted", { id: idOf(update), from: state.site, to: state.replicas.map(siteOf) });
  for (const replica of state.replicas) sendFrom(state, replica, sequence - 1, ctx);
  return update;
}

function dependenciesOf(
  { mode, site }: State,
  { after = [], vector }: Past,
  time: number,
): Pick<Update, "after" | "needs"> {
  if (mode === "none") return {};
  if (mode === "explicit") return { after };
  return { needs: mode === "scalar" ? { [ALL_SITES]: time } : { ...vector, [site]: time } };
}
