/**
 * Finds parts of a system that are idle because they are broken, and not because they have no work. A rerun decides:
 *
 * 1. A worker sends nothing to its database after a fault. It is broken if it keeps sending in a rerun without faults.
 * 2. No client has connected to an instance. It is broken if calls fail in a rerun that sends them all there.
 *
 * `abandonedServices` makes the first check, and `brokenSpares` the second. Both are for a run that passed, and their
 * findings (`UncheckedHarm`) are reported beside the pass. A link is the traffic from one machine to another, and
 * `settledNs` is when everything should have recovered from the last fault.
 */
import { formatInstant } from "../../explain/index.ts";
import { ms } from "../../kernel/time.ts";
import { observeSubject } from "../../observe/checks/subject.ts";
import { advanceToEnd, withoutFaults } from "../../run/rerun.ts";
import { rerun, type Run } from "../../run/run.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import type { ServicesFacts } from "./facts.ts";
import { mayFollow } from "./failing-requests.ts";
import type { ServicesJudge } from "./judge.ts";
import { MIN_FAILURES } from "./test-calls.ts";
import type { Link } from "./traffic.ts";
import { WAIT } from "./waits.ts";
import { OBSERVERS } from "../../observe/index.ts";
import type { RunOptions } from "../../run/options.ts";

/** The rerun is sampled at this interval. All traffic on a link within one interval counts as one use. */
const TICK_NS = ms(200);
/** How many unused instances are tested. Each costs a run. */
const MAX_INSTANCES = 3;

/** Reruns a scenario without its expectations. `watch` advances the run, and reads its facts. */
function watchRerun<Seen>(original: Run, scenario: Scenario, watch: (run: Run, facts: ServicesFacts) => Seen): Seen {
  const options: RunOptions = {
    purpose: "search",
    isSearching: true,
    programs: { snapshots: original.world.supervisor.programs?.snapshots },
  };
  const unchecked = { ...scenario, expect: [], sometimes: undefined, monitoring: undefined, stop: undefined };
  return rerun(unchecked, OBSERVERS, options, (run) =>
    watch(run, (run.observer(observeSubject).judge as ServicesJudge).facts),
  ).seen;
}

/** A worker, or all instances of another service, and a service that they connect to. */
type Dependency = { readonly name: string; readonly clients: readonly string[]; readonly server: string };

function lastUseNs({ clients, server }: Dependency, { traffic, serviceOf }: ServicesFacts): number {
  const isOfDependency = ({ from, to }: Link): boolean => clients.includes(from) && serviceOf(to)?.name === server;
  return Math.max(0, ...traffic.links.filter(isOfDependency).map(({ lastNs }) => lastNs));
}

/**
 * The dependencies whose traffic stopped around the faults. The last use must lie between `WAIT.hangNs` (2 s) before
 * the first fault and `limitNs`. Jobs, built-in servers (`isServer`) and services with an instance that is still down
 * at the end are not considered as clients.
 */
function silentDependencies(facts: ServicesFacts): Dependency[] {
  const { traffic, serviceOf, calls, services, settledNs } = facts;
  const opened = traffic.links.filter(({ openedNs }) => openedNs !== Infinity);
  return services.flatMap((service) => {
    const { name, instances } = service;
    if (service.isJob || isServer(service)) return [];
    if (facts.downAt(Infinity).some(({ node }) => instances.includes(node))) return [];

    const serversBefore = (ns: number): Set<string> => {
      const links = opened.filter(({ from, openedNs }) => serviceOf(from) === service && openedNs < ns);
      return new Set(links.flatMap(({ to }) => serviceOf(to)?.name || []));
    };
    const servers = serversBefore(calls.firstFaultNs);
    // After the first fault, the service connected to a service that it had not used before: a failover.
    if (serversBefore(Infinity).size > servers.size) return [];
    // Ignore a service that also connects to this one. They are peers, which talk to whichever of them leads.
    for (const { from, to } of opened) if (serviceOf(to) === service) servers.delete(serviceOf(from)?.name ?? "");

    // A worker only opens connections, and accepts none. Each is also checked alone, but only up to the end of the
    // last fault: once it has reconnected, it may rightly be silent while another worker has the job or the lock.
    const workers = instances.filter((instance) => traffic.isOnlyClient(instance));
    const groups = [
      { name, clients: instances, limitNs: settledNs },
      ...workers.map((worker) => ({ name: worker, clients: [worker], limitNs: calls.lastFaultEndNs })),
    ];
    const dependencies = [...servers].flatMap((server) => groups.map((group) => ({ ...group, server })));
    return dependencies.filter((dependency) => {
      const lastNs = lastUseNs(dependency, facts);
      // A single worker is suspected only if a fault hit the service that it depends on.
      const isAffected =
        dependency.name === name ||
        facts.faults.some(({ nodes }) => nodes.some((node) => serviceOf(node)?.name === dependency.server));
      return isAffected && calls.firstFaultNs - WAIT.hangNs <= lastNs && lastNs < dependency.limitNs;
    });
  });
}

/** A worker that never reconnects, or a fallback that is never left. Without the faults, the traffic goes on. */
export function abandonedServices(original: Run, facts: ServicesFacts): UncheckedHarm[] {
  const { calls, settledNs } = facts;
  const settledSuccesses = calls.faultFree.filter(({ outcome, fromNs }) => outcome === "ok" && fromNs >= settledNs);
  const silent = settledSuccesses.length < MIN_FAILURES ? [] : silentDependencies(facts);
  if (silent.length === 0) return [];

  const found = watchRerun(original, withoutFaults(original.scenario), (run, faultFree) => {
    // A periodic job goes on after `check` has passed, and may have run only a few times by then.
    run.world.supervisor.isSearching = false;
    const uses = new Map<Dependency, number>();
    for (let ns = settledNs; ns < facts.lifetimes.nowNs && run.advance(Infinity, ns); ns += TICK_NS) {
      for (const dependency of silent.filter((each) => lastUseNs(each, faultFree) > ns - TICK_NS)) {
        const count = (uses.get(dependency) ?? 0) + 1;
        uses.set(dependency, count);
        if (count === Math.min(WAIT.calls, settledSuccesses.length)) return dependency;
      }
    }
    return undefined;
  });

  if (found === undefined) return [];
  const since = `${found.name} has sent nothing to ${found.server} since ${formatInstant(lastUseNs(found, facts))}`;
  return [{ name: "connections", text: `${since}, although it keeps doing so without the faults` }];
}

/** The listening instances that have accepted no connection since their last boot, while a sibling instance has. */
function unusedInstances(facts: ServicesFacts): string[] {
  const { traffic, lifetimes, services } = facts;
  const closed = facts.notesOf("notListening").map(({ node }) => node);
  const isUsed = (node: string): boolean =>
    traffic.links.some(
      ({ to, acceptedNs = -1 }) => to === node && acceptedNs >= lifetimes.upSinceNs(traffic.names.indexOf(node)),
    );
  return services
    .flatMap((service) => (!isServer(service) && service.instances.some(isUsed) ? service.instances : []))
    .filter((node) => !isUsed(node) && !closed.includes(node));
}

/**
 * Clients keep their connections, so they may never reach an instance. A rerun resolves the service's name to only that
 * instance, to see whether it works.
 */
export function brokenSpares(original: Run, facts: ServicesFacts): UncheckedHarm[] {
  const { scenario } = original;
  const isBroken = (onlyInstance: string): boolean => {
    const world = { ...scenario.world, options: { ...scenario.world.options, onlyInstance } };
    const redirected = watchRerun(original, { ...scenario, world }, (run, rerunFacts) => {
      advanceToEnd(run, Infinity);
      return rerunFacts;
    });

    const last = redirected.requests.findLast(({ to }) => to === onlyInstance);
    if (last === undefined) return false;
    // A reply without an HTTP status counts as a possible refusal, and a missing reply does not.
    const status = last.status ?? (last.isAnswered ? 503 : 0);
    const mayBeRefusal = status >= 300 && status !== 500;
    // A follower in a replicated service rightly refuses or redirects requests.
    if (mayBeRefusal && mayFollow(onlyInstance, redirected)) return false;

    const calls = redirected.calls.all.filter(
      (call) => call.fromNs >= facts.settledNs && !redirected.calls.isTooYoung(call),
    );
    return (
      redirected.failure("setup") !== undefined ||
      (calls.length >= MIN_FAILURES && calls.every(({ outcome }) => outcome !== "ok"))
    );
  };

  const isServing = facts.calls.stall === undefined && facts.calls.all.length > 0 && facts.settledNs !== Infinity;
  const node = isServing ? unusedInstances(facts).slice(0, MAX_INSTANCES).find(isBroken) : undefined;
  const text = `nothing connected to ${node} after its last start, and the calls fail in a rerun that sends them there`;
  return node === undefined ? [] : [{ name: "instances", text }];
}
