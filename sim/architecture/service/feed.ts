/** Reads a database's change feed, as an outbox relay or a CDC connector does: in order, and at least once. */
import { ms } from "../../protocol.ts";
import { outside } from "../../protocol/parts.ts";
import type { Changes, Tail } from "../messages.ts";
import { serversOf, type Instance } from "./state.ts";

/** A request or its response may be lost, and a database forgets its readers when it restarts. */
const REPEAT = ms(500);

/** It asks every database, so that a new primary responds as soon as it is promoted. */
export function tail(instance: Instance, use: string): void {
  const { state, ctx } = instance;
  const message: Tail = { type: "(tail)", use, cursor: state.cursors[use] ?? 0 };
  for (const node of serversOf(instance, use)) ctx.sendAs(outside(use, "Tail"), node, message);
  ctx.setTimer("tail", REPEAT, use);
}

export function onChanges(instance: Instance, { use, cursor, changes }: Changes): void {
  const { state, ctx } = instance;
  if (cursor !== (state.cursors[use] ?? 0) || state.changes[use] !== undefined) return;
  ctx.cancelTimer("tail", use);
  state.changes[use] = changes;
  handleFirst(instance, use);
}

function handleFirst({ state, agenda }: Instance, use: string): void {
  agenda.push({
    type: "input",
    handler: use,
    delivery: state.changes[use]![0]!.delivery,
    source: { type: "feed", use },
  });
}

/** The cursor is saved after the handler has returned, so a crash in between repeats the change. */
export function onChangeHandled(instance: Instance, use: string): void {
  const { state, ctx } = instance;
  const [handled, ...rest] = state.changes[use]!;
  state.cursors[use] = handled!.next;
  ctx.persist({ background: true });
  if (rest.length > 0) {
    state.changes[use] = rest;
    return handleFirst(instance, use);
  }
  delete state.changes[use];
  tail(instance, use);
}
