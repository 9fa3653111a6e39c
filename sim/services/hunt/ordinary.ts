/**
 * The ordinary faults, which services meet in production: stops, kills, pauses, deploys and so on. Early runs of a
 * hunt inject each one into each service that it suits, one after another in equal slots. Later runs mix random
 * subsets of them.
 *
 * A `Stage` has the targets, the window of the faults in milliseconds (`from`, `until`) and the random source (`dice`).
 * A service is mortal unless it is `reliable`, which means that it may not lose its memory.
 */
import { time, type Fields } from "../../campaign/swarm/data.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { DEFECTS, type ServiceConfig } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import { starts, timed, type Stage } from "./stage.ts";

/** One kind of fault, for one of a service's instances. */
export interface Ordinary {
  readonly kind: "stop" | "kill" | "killChild" | "pause" | "diskError" | "deploy" | "silentClient" | "isolate";
  readonly instances: readonly string[];
}

/** A run with more than two faults gives each this long, to outlast several calls and for the recovery. */
const SLOT_MS = 2_000;
const SHARE_OF_SLOT = { before: 0.1, fault: 0.6 };
const probabilities = { kind: 0.5, byRole: 0.6 };
const MAX_MIXED_FAULTS = 12;

/** Divides the ordinary faults among runs, with as many in each as the window has slots. One entry for each run. */
export function ordinaryRuns({ deployment, expect }: Scenario, windowMs: number): Ordinary[][] {
  const longRunning = deployment?.services.filter(({ isJob }) => !isJob) ?? [];
  const mortal = longRunning.filter(({ isReliable }) => !isReliable);
  // A program may exit when a sync fails or a child process dies, and that must not fail the run. So `diskError` and
  // `killChild` target only programs that are restarted. It may also abort, so a limit on defects rules out
  // `diskError`.
  const restarted = mortal.filter(({ kind, restart, mayFinish }) => kind === "command" && restart && !mayFinish);
  const mayAbort = !expect.some((expectation) => expectation.type === "metric" && expectation.metric === DEFECTS);
  const userServices = mortal.filter((service) => !isServer(service));
  const programs = userServices.filter(({ kind }) => kind === "command");
  // A deploy gives an instance a new address. Cluster members are spared, as they often know each other by address.
  const members = deployment?.cluster?.instances ?? [];
  const movable = userServices.filter(({ instances }) => instances.length === 1 || instances[0] !== members[0]);

  const perRun = Math.max(2, Math.floor(windowMs / SLOT_MS));
  const each = (kind: Ordinary["kind"], services: readonly ServiceConfig[]): Ordinary[] =>
    services.map(({ instances }) => ({ kind, instances }));
  // The faults of one run come from one group.
  const groups = [
    [...each("stop", mortal), ...each("pause", longRunning)],
    [...each("diskError", mayAbort ? restarted : []), ...each("killChild", restarted)],
    [...each("kill", mortal), ...each("deploy", movable), ...each("silentClient", deployment?.test ? programs : [])],
  ];

  // Inject into callers before the servers that they call. A database's outage may break a caller permanently, and
  // restarting the caller afterwards would hide that.
  const order = longRunning.toSorted(
    (a, b) => Number(isServer(a)) - Number(isServer(b)) || b.after.length - a.after.length,
  );
  const rankOf = (fault: Ordinary): number =>
    fault.kind === "pause" ? order.length : order.findIndex(({ instances }) => instances === fault.instances);
  for (const group of groups) group.sort((a, b) => rankOf(a) - rankOf(b));

  return groups.flatMap((group) =>
    Array.from({ length: Math.ceil(group.length / perRun) }, (_, run) => group.slice(run * perRun, (run + 1) * perRun)),
  );
}

/** A random instance. A cluster's member is often named by its role instead. */
function targetAmong({ dice, members, hasLeader }: Stage, instances: readonly string[]): string {
  const instance = dice.pick(instances);
  const isByRole = hasLeader && members.includes(instance) && dice.chance(probabilities.byRole);
  return isByRole ? dice.pick(["leader", "follower"]) : instance;
}

function faultOf(stage: Stage, kind: string, target: string, atMs: number, length: number): Fields[] {
  if (kind === "killChild" || kind === "silentClient") return [{ at: time(Math.floor(atMs)), [kind]: target }];
  if (kind === "deploy") return [{ at: time(Math.floor(atMs)), deploy: target, address: "new", keep: "files" }];
  if (kind !== "diskError") return timed(stage, atMs, length, { [kind]: target });
  // Keep the unwritten pages dirty. With `pages: clean`, even a program that exits at once after a failed sync can
  // later read data that its disk does not have.
  return timed(stage, atMs, length, {
    diskError: target,
    pages: "dirty",
    rate: stage.dice.pick(["20%", "50%", "100%"]),
  });
}

/** The items of `faults` for one entry of `ordinaryRuns`. */
export function ordinaryFaults(stage: Stage, run: readonly Ordinary[]): Fields[] {
  const slot = (stage.until - stage.from) / run.length;
  return run.flatMap(({ kind, instances }, turn) => {
    const atMs = stage.from + (turn + SHARE_OF_SLOT.before) * slot;
    return faultOf(stage, kind, targetAmong(stage, instances), atMs, SHARE_OF_SLOT.fault * slot);
  });
}

/** A random subset of the kinds, in any order. */
export function mixedFaults(stage: Stage, ordinary: readonly Ordinary[]): Fields[] {
  const { dice, all: instanceNames } = stage;
  const choices = [...ordinary, ...(instanceNames.length > 1 ? [{ kind: "isolate", instances: instanceNames }] : [])];
  const kinds = [...new Set(choices.map(({ kind }) => kind))].filter(() => dice.chance(probabilities.kind));
  const chosen = choices.filter(({ kind }) => kinds.length === 0 || kinds.includes(kind));
  const gap = dice.pick([500, 1_000, 2_000]);
  return starts(stage, gap, MAX_MIXED_FAULTS).flatMap((atMs) => {
    const { kind, instances } = dice.pick(chosen);
    return faultOf(stage, kind, targetAmong(stage, instances), atMs, gap * dice.between(0.2, 1.5));
  });
}
