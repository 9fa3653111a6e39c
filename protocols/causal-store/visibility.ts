/**
 * When a remote write becomes visible. It waits in `hidden` until one of two rules allows it:
 *
 * - the stable time (GentleRain, Cure): every node of this site has all writes up to the times that it `needs`;
 * - dependency checks (COPS): the owner in this site of each write that it comes `after` has applied that write.
 */
import type { NodeId } from "../../sim/protocol.ts";
import {
  ALL_SITES,
  idOf,
  latest,
  type Context,
  type Dependency,
  type Of,
  type State,
  type Update,
  type Vector,
} from "./state.ts";
import { ownerOf, siteOf } from "./topology.ts";

/** The last writer wins, and the node's name breaks a tie. */
export const isNewer = (write: Dependency, other: Dependency | undefined): boolean =>
  other === undefined || write.time > other.time || (write.time === other.time && write.origin > other.origin);

export function show(state: State, update: Update): void {
  if (isNewer(update, state.values.get(update.key))) state.values = state.values.set(update.key, update);
}

function isReady(state: State, { needs = {}, after = [] }: Update, ctx: Context): boolean {
  for (const site in needs) {
    if (site !== state.site && (needs[site] as number) > (state.stable[site] ?? 0)) return false;
  }
  return after.every((dependency) => isMet(state, dependency, ctx));
}

function isMet(state: State, dependency: Dependency, ctx: Context): boolean {
  if (siteOf(dependency.origin) === state.site) return true;
  if (ownerOf(dependency.key, state.partitions) === ctx.self) return ctx.rules.hasApplied(state, dependency);
  return state.confirmed.has(idOf(dependency));
}

/** Shows every hidden write that is ready. One can be the dependency of another. */
export function reveal(state: State, ctx: Context): void {
  const hiddenBefore = state.hidden.size;
  let sizeBeforePass = Infinity;
  while (state.hidden.size < sizeBeforePass) {
    sizeBeforePass = state.hidden.size;
    for (const [id, update] of state.hidden.entries()) {
      if (!isReady(state, update, ctx)) continue;
      state.hidden = state.hidden.delete(id);
      show(state, update);
      ctx.emit("write.visible", { id, from: siteOf(update.origin), to: state.site });
    }
  }

  // The stable time shows the same writes again after a restart. A confirmed dependency has to be on disk.
  if (state.hidden.size === hiddenBefore || state.mode !== "explicit") return;
  ctx.persist();
  answerChecks(state, ctx);
}

// The stable time

/** What this node has received, in the form that its site exchanges. */
function receivedUpTo({ mode, heard }: State): Vector {
  return mode === "vector" ? { ...heard } : { [ALL_SITES]: Math.min(...Object.values(heard)) };
}

export function onStabilizeTimer(state: State, ctx: Context): void {
  ctx.setTimer("stabilize", ctx.options.stabilizationInterval);
  const heard = receivedUpTo(state);
  for (const node of state.partitions) if (node !== ctx.self) ctx.send(node, { type: "Stabilize", heard });
}

export function onStabilize(state: State, { heard }: Of<"Stabilize">, node: NodeId, ctx: Context): void {
  state.reports[node] = latest(state.reports[node] ?? {}, heard);
  updateStable(state, ctx);
}

/** The stable time is the minimum over the nodes of the site. */
export function updateStable(state: State, ctx: Context): void {
  const reports = ctx.rules.nodesToHear(state, ctx.self).map((node) => state.reports[node] ?? {});
  const minimums = Object.entries(receivedUpTo(state)).map(([site, time]) => [
    site,
    Math.min(time, ...reports.map((report) => report[site] ?? 0)),
  ]);
  raiseStable(state, Object.fromEntries(minimums), ctx);
}

export function raiseStable(state: State, known: Vector, ctx: Context): void {
  const later = Object.entries(known).filter(([site, time]) => site !== state.site && time > (state.stable[site] ?? 0));
  if (later.length === 0) return;
  state.stable = { ...state.stable, ...Object.fromEntries(later) };
  reveal(state, ctx);
}

// Dependency checks

/** Asks the other nodes of this site about the dependencies that they own. */
export function checkDependencies(state: State, updates: Iterable<Update>, ctx: Context): void {
  const byOwner = new Map<NodeId, Dependency[]>(state.partitions.map((node) => [node, []]));
  for (const { after = [] } of updates) {
    for (const dependency of after) {
      if (!isMet(state, dependency, ctx)) byOwner.get(ownerOf(dependency.key, state.partitions))?.push(dependency);
    }
  }

  for (const [owner, dependencies] of byOwner) {
    if (owner !== ctx.self && dependencies.length > 0) ctx.send(owner, { type: "DependencyCheck", dependencies });
  }
}

export function onDependencyCheck(
  state: State,
  { dependencies }: Of<"DependencyCheck">,
  asker: NodeId,
  ctx: Context,
): void {
  for (const dependency of dependencies) {
    const { askers = [] } = state.checks.get(idOf(dependency)) ?? {};
    if (!askers.includes(asker)) {
      state.checks = state.checks.set(idOf(dependency), { dependency, askers: [...askers, asker] });
    }
  }
  answerChecks(state, ctx);
}

/** Confirms the requested dependencies that this node has applied. The others stay in `checks`. */
function answerChecks(state: State, ctx: Context): void {
  const met = [...state.checks.entries()].filter(([, { dependency }]) => ctx.rules.hasApplied(state, dependency));
  for (const [id] of met) state.checks = state.checks.delete(id);

  for (const node of state.partitions) {
    const ids = met.filter(([, { askers }]) => askers.includes(node)).map(([id]) => id);
    if (ids.length > 0) ctx.send(node, { type: "DependenciesMet", ids });
  }
}

export function onDependenciesMet(state: State, { ids }: Of<"DependenciesMet">, _: NodeId, ctx: Context): void {
  state.confirmed = state.confirmed.setAll(ids.map((id) => [id, true] as const));
  reveal(state, ctx);
}
