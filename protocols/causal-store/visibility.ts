/**
 * Decides when a write from another site (data centre) becomes visible to reads. It waits in `state.hidden` until its
 * causal dependencies are visible in this site. `state.mode` selects one of two ways to know that:
 *
 * - The stable time (GentleRain, Cure). Every node of this site has received all remote writes up to `state.stable`. A
 *   write is ready when that has reached the times in its `needs`.
 * - Dependency checks (COPS), in the mode "explicit". A write lists its dependencies in `after`. It is ready when each
 *   has been applied by its *owner*, the node of this site that stores its key.
 *
 * `state.partitions` lists the nodes of this site, one for each shard. `ctx.rules` has what a mutant may replace.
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

/** Makes a write visible, unless its key already has a newer one. */
export function show(state: State, update: Update): void {
  if (isNewer(update, state.values.get(update.key))) state.values = state.values.set(update.key, update);
}

function isReady(state: State, { needs = {}, after = [] }: Update, ctx: Context): boolean {
  for (const site in needs) {
    if (site !== state.site && (needs[site] as number) > (state.stable[site] ?? 0)) return false;
  }
  return after.every((dependency) => isMet(state, dependency, ctx));
}

/** A dependency that was written in this site is always met. Any other must have been applied by its owner. */
function isMet(state: State, dependency: Dependency, ctx: Context): boolean {
  if (siteOf(dependency.origin) === state.site) return true;
  if (ownerOf(dependency.key, state.partitions) === ctx.self) return ctx.rules.hasApplied(state, dependency);
  return state.confirmed.has(idOf(dependency));
}

/** Shows every hidden write that is ready. It repeats, because showing one write can make another ready. */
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

  // With dependency checks, other nodes rely on this node's confirmation, so the writes must be on disk before it is
  // sent. With a stable time no sync is needed, because the same writes become visible again after a restart.
  if (state.hidden.size === hiddenBefore || state.mode !== "explicit") return;
  ctx.persist();
  answerChecks(state, ctx);
}

// The stable time

/**
 * The times up to which this node has received all writes. `heard` has one for each remote site. The mode "vector"
 * keeps them apart, and otherwise their minimum applies to all sites.
 */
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

/** Advances the stable time to `known` for each remote site where that is later, and shows what becomes ready. */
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
