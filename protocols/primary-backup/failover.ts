/**
 * The controllers, which play the part of Patroni, Orchestrator or Redis Sentinel. A failover takes two epochs. The first
 * has no primary, so the databases stop accepting entries and report their final logs. The second promotes the best one.
 *
 * The configuration (epoch, primary and standby) is a key in Raft. `ctx.ask("config", …)` reads or changes it, and the
 * reply arrives in `onAnswer`. `isAsking` is set in between. `since` is when this node started or learned of the
 * configuration, and `reports` has each database's latest heartbeat.
 */
import type { Answer, NodeId, Value } from "../../sim/protocol.ts";
import { onConfig, renewLease } from "./database.ts";
import { usesStandby } from "./options.ts";
import type { Config, Context, Of, State } from "./state.ts";

export function onAlive(state: State, { report }: Of<"Alive">, database: NodeId, ctx: Context): void {
  state.reports[database] = { ...report, at: ctx.now };
  if (report.epoch < state.config.epoch) ctx.send(database, { type: "Primary", config: state.config });
}

const readConfig = (ctx: Context): void => ctx.ask("config", { f: "read", key: "primary" });

/** Every controller monitors the primary. A compare-and-set in Raft lets only one of them change each epoch. */
export function monitor(state: State, ctx: Context): void {
  if (state.isAsking) return;
  state.isAsking = true;

  const { config } = state;
  const next = config.primary === null ? choosePrimary(state, ctx) : checkPrimary(state, config.primary, ctx);
  if (next === undefined) return readConfig(ctx);

  // The first configuration is never stored, so the key is still empty.
  const expected = config.epoch === 1 ? null : config;
  ctx.ask("config", { f: "cas", key: "primary", value: [expected, next] as unknown as Value });
}

/** The next configuration, if the primary is dead or wants another synchronous standby. */
function checkPrimary({ config, reports, since }: State, primary: NodeId, ctx: Context): Config | undefined {
  const report = reports[primary];
  const epoch = config.epoch + 1;
  const lastContact = Math.max(since, report?.at ?? 0);
  if (ctx.now - lastContact > ctx.options.deadAfter) {
    return { ...config, epoch, primary: null, ...(usesStandby(ctx.options) && { formerPrimary: primary }) };
  }

  // `proposedStandby` is the primary's choice of a new standby, null for none, or undefined if it wants no change.
  if (report?.epoch !== config.epoch || report.proposedStandby === undefined) return undefined;
  return { epoch, primary, ...(report.proposedStandby !== null && { standby: report.proposedStandby }) };
}

/** The next configuration, once the old primary's lease has expired and enough databases have reported. */
function choosePrimary({ config, reports, since }: State, ctx: Context): Config | undefined {
  const { deadAfter, heartbeat, fencing } = ctx.options;
  const leaseTime = fencing ? ctx.rules.lease(ctx.options) : 0;
  if (ctx.now - since < Math.max(leaseTime, 3 * heartbeat)) return undefined;

  const candidates = Object.entries(reports)
    .filter(([, report]) => report.epoch === config.epoch && ctx.now - report.at < deadAfter)
    .filter(([database, report]) => !usesStandby(ctx.options) || ctx.rules.isInSync(database, report, config));
  const reportsNeeded = ctx.rules.reportsNeeded(ctx.nodesOf("database").length, ctx.options);
  if (candidates.length < reportsNeeded) return undefined;

  const [primary] = candidates.reduce((best, other) => (ctx.rules.isBetter(other[1], best[1]) ? other : best));
  return { epoch: config.epoch + 1, primary };
}

/** Raft has answered a controller's read or compare-and-set, or a primary's request for a lease. */
export function onAnswer(state: State, { question, about, reply }: Answer, ctx: Context): void {
  // Another controller was first, or this change took effect and its result was lost. Repeating it would fail forever.
  if (question.f === "cas" && reply.type !== "ok") return readConfig(ctx);

  state.isAsking = false;
  if (reply.type !== "ok") return;

  const stored = question.f === "cas" ? (question.value as Value[])[1] : reply.value;
  const config = (stored ?? null) as unknown as Config | null;

  // On a primary, the read was a lease request. `about` is the context that it passed to `ctx.ask`.
  if (!state.isController) {
    const { askedAt } = about as { readonly askedAt: number };
    return renewLease(state, config, askedAt, ctx);
  }

  if (config === null) return;
  if (question.f === "cas" && config.primary === null) ctx.emit("primary.lost", { epoch: config.epoch });
  onConfig(state, config, ctx);
}
