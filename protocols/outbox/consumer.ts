/** The consumer: another service that applies the events to its own copy of the rows. Events arrive at least once. */
import type { Event, Node, Of, State } from "./state.ts";

export function onPublish(state: State, { events }: Of<"Publish">, from: string, ctx: Node): void {
  for (const event of events) {
    if (!ctx.rules.isDuplicate(state.inbox.get(event.number), ctx.options)) apply(state, event, ctx);
    else ctx.emit("event.discarded", { number: event.number });
  }
  ctx.persist(); // One transaction for the view and the inbox: a crash between them would lose or repeat an event.
  ctx.send(from, { type: "Published", numbers: events.map(({ number }) => number) });
}

function apply(state: State, { key, value, version, number }: Event, ctx: Node): void {
  const times = (state.inbox.get(number) ?? 0) + 1;
  const last = state.newest.get(key) ?? 0;
  ctx.emit("event.applied", { number });
  if (times > 1) ctx.emit("event.repeated", { number });
  else if (version < last) ctx.emit("event.late", { number });
  for (let missed = last + 1; missed < version; missed += 1) ctx.emit("event.missed", { key, version: missed });
  state.inbox = state.inbox.set(number, times);
  state.applied = state.applied.set(key, (state.applied.get(key) ?? 0) + 1);
  state.newest = state.newest.set(key, Math.max(last, version));
  state.view = state.view.set(key, { value, version });
}

export function onReconcile(state: State, { committed }: Of<"Reconcile">, _: string, ctx: Node): void {
  ctx.emit("events.reconciled", { committed, undelivered: Math.max(0, committed - state.inbox.size) });
}
