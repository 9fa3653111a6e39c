/**
 * The client library. A session pings every node, and stays with the site (data center) that responds first. It sends
 * each operation to that site's owner of the key, with its causal past: a summary of the writes that it has read or
 * made. The summary is a list of writes (`after`) with `dependencies: explicit`, and otherwise timestamps (`vector`).
 */
import { defineClient, SortedMap, type ClientCtx, type NodeId, type Operation } from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import type { Rules } from "./rules.ts";
import { idOf, latest, type Message, type Of, type Past } from "./state.ts";
import { nodesIn, ownerOf, siteOf } from "./topology.ts";

/** An operation, with the session's past when it began. */
interface Pending {
  readonly operation: Operation;
  readonly past: Past;
}

interface Session {
  /** The nodes of its site. Empty until one has responded. */
  site: readonly NodeId[];
  past: Past;
  pending: SortedMap<number, Pending>;
}

type Timer = "ping" | "retry";
type Context = ClientCtx<Message, Timer, Options, Rules>;

function ping(_: Session, ctx: Context): void {
  ctx.setTimer("ping", ctx.options.retryAfter);
  for (const node of ctx.nodes) ctx.send(node, { type: "Ping" });
}

function onPong(session: Session, _: Of<"Pong">, node: NodeId, ctx: Context): void {
  if (session.site.length > 0) return;
  session.site = nodesIn(siteOf(node), ctx.nodes);
  ctx.cancelTimer("ping");
  for (const pending of session.pending.values()) send(session, pending, ctx);
}

function begin(session: Session, operation: Operation, ctx: Context): void {
  const pending = { operation, past: { ...session.past } };
  session.pending = session.pending.set(operation.operation, pending);
  if (session.site.length > 0) send(session, pending, ctx);
}

function send(session: Session, { operation: request, past }: Pending, ctx: Context): void {
  const { operation, f, key, value } = request;
  if (!ctx.isOpen(request)) {
    session.pending = session.pending.delete(operation);
    return;
  }

  ctx.setTimer("retry", ctx.options.retryAfter, String(operation));
  const owner = ownerOf(key, session.site);
  if (f === "write") ctx.send(owner, { type: "Put", operation, key, value, past });
  else ctx.send(owner, { type: "Get", operation, key, ...(past.vector && { vector: past.vector }) });
}

function onOk(session: Session, ok: Of<"Ok">, _: NodeId, ctx: Context): void {
  const pending = session.pending.get(ok.operation);
  if (pending === undefined) return;
  const { operation } = pending;
  session.pending = session.pending.delete(ok.operation);
  ctx.cancelTimer("retry", String(ok.operation));

  if (ctx.options.dependencies !== "none" && ctx.rules.dependsOn(operation.f)) {
    session.past = extended(session.past, pending, ok, ctx);
  }
  const version = ok.write && [ok.write.time, ctx.nodes.indexOf(ok.write.origin)];
  ctx.complete(operation, { type: "ok", ...("value" in ok && { value: ok.value }), ...(version && { version }) });
}

/**
 * Returns the session's past after a completed operation. With explicit dependencies, a write replaces those that it
 * carried: after reading A and B and then writing C, the list is only [C], because C already depends on both.
 */
function extended(past: Past, pending: Pending, { write, vector }: Of<"Ok">, ctx: Context): Past {
  const time = Math.max(past.time, write?.time ?? 0);
  if (ctx.options.dependencies !== "explicit") return { time, vector: latest(past.vector ?? {}, vector ?? {}) };

  if (write === undefined) return past;
  const covered = new Set([write, ...(pending.operation.f === "write" ? (pending.past.after ?? []) : [])].map(idOf));
  return { time, after: [...(past.after ?? []).filter((dependency) => !covered.has(idOf(dependency))), write] };
}

export const client = defineClient<Session, Message, Timer, Options, Rules>({
  boot(ctx) {
    const session: Session = { site: [], past: { time: 0 }, pending: SortedMap.of() };
    ping(session, ctx);
    return session;
  },
  onOperation: { read: begin, write: begin },
  onMessage: { Pong: onPong, Ok: onOk },
  onTimer: {
    ping,
    retry: (session, ctx, operation) => send(session, session.pending.get(Number(operation)) as Pending, ctx),
  },
});
