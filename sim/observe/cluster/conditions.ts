/**
 * Records the states of the cluster that no operation's outcome shows: unfinished joins, live nodes that are considered
 * dead, too few in-sync replicas, split votes, and sides of a partition that no client used. `record/conditions.ts`
 * describes each. The *founders* are the nodes that were replicas at the start.
 */
import { heldDeadClause, unfinishedChangeClause } from "../../explain/facts/cluster.ts";
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { unfinishedChanges, type Conditions } from "../../record/conditions.ts";
import type { RunResult } from "../../result/result.ts";
import { promisesIn } from "../../scenario/contract/guarantees.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { InSyncWatch } from "./conditions/in-sync.ts";
import { formerReplicas, heldDeadIn, membersOf } from "./conditions/members.ts";
import { SplitVoteWatch } from "./conditions/split-votes.ts";
import { UnusedSideWatch } from "./conditions/unused-sides.ts";
import { replicaNames } from "../replicas/node-views.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

export function observeConditions(run: Run): Observer | undefined {
  const { options, scenario } = run;
  // Real processes and services do not show their state.
  if (options.host !== undefined || scenario.protocol.instances !== undefined) return undefined;
  let watches: readonly [InSyncWatch, SplitVoteWatch, UnusedSideWatch] | undefined;
  let founders: readonly string[] = [];
  let conditions: Conditions = {};
  // This runs for every event. Each watch has its own call, which the engine can then inline.
  const onEvent = (event: TraceEvent): void => {
    watches?.[0].event(event);
    watches?.[1].event(event);
    watches?.[2].event(event);
  };
  return {
    sinks: [{ takesAnnotations: false, event: onEvent }],
    start() {
      const { world } = run;
      const { faults } = run.observer(observeMetrics).fold.clients.record;
      watches = [new InSyncWatch(world), new SplitVoteWatch(world), new UnusedSideWatch(world, faults)];
      founders = replicaNames(world);
    },
    end() {
      const { world } = run;
      const [inSync, votes, sides] = watches!;
      const members = membersOf(world);
      const { leaders } = run.observer(observeMetrics).fold.clients.record;
      const heldDead = heldDeadIn(members, world);
      const lists = {
        members: members.filter(({ type }) => type !== "heldDead"),
        formerReplicas: formerReplicas(world, founders, members),
        syncShortfalls: inSync.finish(),
        unusedSides: leaders.length > 0 ? [] : withoutMachine(() => sides.finish()),
        splitVotes: votes.finish(),
      };
      const found = Object.entries(lists).filter(([, list]) => list.length > 0);
      conditions = { ...Object.fromEntries(found), ...(heldDead && { heldDead }) };
    },
    report: () => (Object.keys(conditions).length === 0 ? {} : { conditions }),
    remarks: (result) => harmIn(conditions, result, run),
  };
}

/**
 * Remarks on problems of membership that a passing run would otherwise hide. A protocol that guarantees convergence has
 * its own remark on members that disagree.
 */
function harmIn(conditions: Conditions, { verdict, expectations }: RunResult, { scenario }: Run): Remark[] {
  if (verdict !== "pass" || expectations.some(({ name, harm }) => harm || name.startsWith("members."))) return [];
  const changes = unfinishedChanges(conditions).map((unfinished) =>
    remark("harm.members", unfinished.change, unfinishedChangeClause(unfinished)),
  );
  const count = conditions.heldDead?.nodes.length ?? 0;
  const isCovered = expectations.some(({ name }) => name === "converged") || promisesIn(scenario)["converged"];
  return count === 0 || isCovered
    ? changes
    : [remark("harm.members", "converged", heldDeadClause({ count })), ...changes];
}
