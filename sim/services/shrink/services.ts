/**
 * Shrinks a scenario with `services`. Its runs are slow, so it first guesses which calls and faults matter from what
 * the failing run recorded (`cluster.ts`, `focus.ts`). It prefers reductions ("cuts") that leave the rest of a run as
 * it was, such as an earlier end. The services are never changed. The test's `check` keeps all its time, because any
 * test can fail if it has too little.
 *
 * `shrinkServices` has the order of the passes. A failure to recover has its own (`shrinkStall`). Any other tries
 * `shrinkCluster`, then `searchForCalls`, and ends with `keepEvidence`.
 *
 * - `search.data` is the smallest failing scenario so far. `search.accepts` replaces it by a candidate that fails the
 *   same way, and `acceptsOne` by the first that does. `observe` runs a scenario, and returns its calls and faults.
 * - The quiet time lasts from the end of the workload and the faults (`settledNs`) to the end of the run.
 * - An operation whose `to` is empty is a call of the test's `client`. Any other went to that instance of a cluster.
 * - A call's "pins" are the keys in a script, such as `iteration`, that make it do the same once others are removed.
 * - `roundUp` returns the next higher multiple of `STEP_NS` (100 ms). `roundUp(t - 1)` leaves a multiple unchanged.
 */
import { hasOtherMessage } from "../../campaign/shrink/message.ts";
import type { Shrinking } from "../../campaign/shrink/shrink.ts";
import { observationIn } from "../../campaign/shrink/trial.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { isLevel } from "../../scenario/format/index.ts";
import { commandsOf } from "../../scenario/services/test-commands.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import { scenarioFrom } from "../../campaign/shrink/candidate.ts";
import { shrinkCluster } from "./cluster.ts";
import { fewerClients, scripted } from "../../campaign/shrink/script.ts";
import { faultsOf, scriptOf, timeOf, timeText, without, withFaults, withScript } from "../../campaign/shrink/data.ts";
import type { Fields, ScenarioData } from "../../campaign/shrink/data.ts";
import type { Registry } from "../../scenario/load.ts";
import { EvidenceRecorder } from "./evidence.ts";
import { Focus, hasPins } from "./focus.ts";
import { fewerKinds } from "./groups.ts";
import {
  explicitFaults,
  fewerVictims,
  plainerLists,
  plainerWaits,
  singleStrikes,
} from "../../campaign/shrink/kinds.ts";
import { withinDeclaration, withTransport } from "../../campaign/shrink/declared.ts";
import { withSettingsKept } from "../../campaign/shrink/gate/settings.ts";
import type { Observation } from "../../campaign/shrink/observe.ts";
import type { Bench, Pass } from "../../campaign/shrink/pass.ts";
import { asKill, polish } from "./polish.ts";
import { isSameFailure, type Limit } from "../../campaign/shrink/search.ts";
import {
  durationOf,
  endOf,
  latestOf,
  MS,
  roundUp,
  settledNs,
  startOf,
  STEP_NS,
  untilOf,
  windowOf,
} from "./service-times.ts";
import { inOrder, rounderTimes, shorterPauses } from "../../campaign/shrink/times.ts";
import { keysDroppedBy } from "../../scenario/derived.ts";

/** The events of all attempts together. One run of a real cluster has tens of thousands. */
const maxServicesEvents = ({ operations }: Observation): number =>
  operations.some(({ to }) => to !== "") ? 1_000_000 : 500_000;
/** With this few calls, other seeds are cheap enough to try. */
const FEW_CALLS = 12;

/** A script of up to this many calls counts as narrowed down by `Focus`. A longer one needs all the general passes. */
const MAX_FOCUSED = 48;

/** A call that `keepEvidence` adds comes this long after the last fault, or else this long before everything. */
const RECOVERY_NS = 3_000 * MS;
const LEAD_NS = 1_000 * MS;

/** The same scenario with its duration and the workload's end written out, which later cuts must not change by default. */
function withExplicitTimes(data: ScenarioData, protocols: Registry): ScenarioData {
  const { world, deployment } = scenarioFrom(data, protocols);
  const { duration, workload } = world;
  if (data["test"] === undefined) return { ...data, duration: timeText(duration) };
  // A script replaces the rate, which let a client's commands overlap.
  const test = commandsOf(deployment)?.overlap === true ? { ...(data["test"] as Fields), overlap: true } : data["test"];
  return {
    ...data,
    test,
    duration: timeText(duration),
    workload: { ...data.workload, until: timeText(workload.until) },
  };
}

/** The reductions that shorten a run. Each keeps the quiet time at its end. */
class Cuts {
  readonly #bench: Bench;
  /** The time between the end of the workload and the faults, and the end of the run. */
  readonly #quietNs: number;

  constructor(bench: Bench, quietNs: number) {
    this.#bench = bench;
    this.#quietNs = quietNs;
  }

  /** Ends the run when the quiet time has passed. */
  fitted(data: ScenarioData): ScenarioData {
    return { ...data, duration: timeText(Math.max(STEP_NS, settledNs(data) + this.#quietNs)) };
  }

  /** Without the calls and faults that start at `endNs` or later. Up to then the run is unchanged. */
  before(data: ScenarioData, endNs: number): ScenarioData {
    const faults = faultsOf(data).filter((fault) => startOf(fault) < endNs);
    const cut = withFaults(
      data,
      faults.map((fault) => withWindowUntil(fault, endNs)),
    );
    if (data["test"] === undefined) return { ...cut, duration: timeText(Math.max(endNs, ...faults.map(endOf)) + MS) };
    const script = scriptOf(data)?.filter(({ at }) => (timeOf(at) ?? 0) < endNs);
    const until = timeText(Math.min(endNs, untilOf(data)));
    return this.fitted({ ...cut, workload: { ...data.workload, until, ...(script && { script }) } });
  }

  /**
   * Bisects for the earliest end that still fails. With `slack`, it stops once only so many calls are in doubt. By
   * default it goes on until the end is known to within `STEP_NS`.
   */
  async truncate(slack = -1): Promise<void> {
    const { search, observe } = this.#bench;
    const { failedNs = Infinity, evidence } = observe(search.data) ?? {};
    const middleOf = (from: number, until: number): number => roundUp((from + until) / 2 - STEP_NS);

    let low = 0;
    let high = roundUp(Math.min(failedNs, settledNs(search.data)));
    const inDoubt = (): number => evidence?.calls.filter(({ fromNs }) => fromNs >= low && fromNs < high).length ?? 0;
    const isUseful = slack < 0 || high < settledNs(search.data);
    if (isUseful && !(await search.accepts(this.before(search.data, high)))) high = roundUp(settledNs(search.data));

    while (high - low > STEP_NS && inDoubt() > slack && !search.isOver) {
      const middle = middleOf(low, high);
      search.prefetch(() => [middle, middleOf(middle, high)].map((endNs) => this.before(search.data, endNs)));
      if (await search.accepts(this.before(search.data, middle))) high = middle;
      else low = middle;
    }
  }

  /** Rounds the end of the workload and that of the run up to multiples of `STEP_NS`. */
  async rounderEnd(): Promise<void> {
    const { search } = this.#bench;
    if (search.data["test"] === undefined) return;
    const until = timeText(roundUp(untilOf(search.data) - 1));
    const data = this.fitted({ ...search.data, workload: { ...search.data.workload, until } });
    await search.accepts({ ...data, duration: timeText(roundUp(durationOf(data) - 1)) });
  }

  async fewerFaults(): Promise<void> {
    await this.#bench.search.reduce(faultsOf, (data, rest) => this.#refitted(withFaults(data, rest)));
  }

  #refitted(data: ScenarioData): ScenarioData {
    return data["test"] === undefined ? data : this.fitted(data);
  }

  /** Shortens each fault. It never removes `for`, because no system outlasts a permanent fault. */
  async shorterFaults(): Promise<void> {
    const { search } = this.#bench;
    for (let position = 0; position < faultsOf(search.data).length; position += 1) {
      const lasting = (lengthNs: number): ScenarioData => {
        const faults = faultsOf(search.data);
        return this.#refitted(
          withFaults(search.data, faults.with(position, { ...faults[position], for: timeText(lengthNs) })),
        );
      };
      const lengthNs = timeOf(faultsOf(search.data)[position]?.["for"]) ?? 0;
      await search.acceptsOne(
        [10, 100, 500, 1_000, 2_000].filter((ms) => ms * MS < lengthNs).map((ms) => lasting(ms * MS)),
      );
    }
  }

  /** Drops `nth` and `between` from each fault that waits for an event. The first occurrence usually does as well. */
  async firstOccurrences(): Promise<void> {
    const { search } = this.#bench;
    for (let position = 0; position < faultsOf(search.data).length; position += 1) {
      const fault = faultsOf(search.data)[position] as Fields;
      if (fault["when"] === undefined) continue;
      const plain = faultsOf(search.data).with(position, without(fault, "nth", "between"));
      await search.accepts(this.#refitted(withFaults(search.data, plain)));
    }
  }
}

/** Ends the fault's `between` window, so that it starts no later than `endNs`. */
function withWindowUntil(fault: Fields, endNs: number): Fields {
  const [from, until] = windowOf(fault);
  const lastNs = endNs + latestOf(fault["after"]) + latestOf(fault["for"]);
  return (timeOf(until) ?? 0) > lastNs ? { ...fault, between: [from, timeText(lastNs)] } : fault;
}

/** Replaces the generated workload by a script of the calls that it made. */
async function asCalls({ search, observe }: Bench, focus: Focus): Promise<void> {
  const seen = observe(search.data);
  if (seen === undefined || scriptOf(search.data) !== undefined || search.data["test"] === undefined) return;
  const calls = (delayNs: number): ScenarioData => {
    const data = scripted(search.data, seen, delayNs);
    if (seen.operations.some(({ to }) => to !== "")) return data;
    const script = (scriptOf(data) ?? []).map(({ at, client }, nth) => ({
      at,
      client,
      ...focus.pinsOf(seen.evidence?.calls[nth]),
    }));
    return withScript(data, script);
  };
  // The second candidate starts every call 1 ns later.
  await search.acceptsOne([calls(0), calls(1)]);
}

/** With one latency for all messages, removing a call does not change how long the others take. */
const steadyNetwork: Pass = async ({ search }) => {
  const plain = without(search.data, "network", "clocks", "cpu", "disk");
  if (scriptOf(search.data) !== undefined) await search.accepts({ ...plain, network: { latency: "1ms" } });
};

/** After truncation, the calls that matter are usually the last ones. */
const fewerCalls: Pass = async ({ search, seeds }) => {
  const callsOf = (data: ScenarioData): readonly Fields[] => scriptOf(data) ?? [];
  const counts = [1, 2, 4, 8].filter((count) => 2 * count <= callsOf(search.data).length);
  await search.acceptsOne(
    counts.map((count) => withScript(search.data, callsOf(search.data).slice(-count))),
    1,
  );
  await search.reduce(callsOf, withScript, callsOf(search.data).length <= FEW_CALLS ? seeds : 0);
};

const plainerShutdowns: Pass = async ({ search }) => {
  for (let position = 0; position < faultsOf(search.data).length; position += 1) {
    const faults = faultsOf(search.data);
    await search.accepts(withFaults(search.data, faults.with(position, asKill(faults[position] as Fields))));
  }
};

const defaultNetwork: Pass = async ({ search }) => {
  await search.accepts(without(search.data, "network"));
};

/** Whether a candidate leaves `check` as much time as the original did. */
function leavesTimeForCheck(original: ScenarioData): (candidate: ScenarioData) => boolean {
  const quietNs = durationOf(original) - settledNs(original);
  return (candidate) => durationOf(candidate) - settledNs(candidate) >= quietNs;
}

/** Converts an observation to the scenario's own times. A slow `setup` postpones everything in a run by `delayNs`. */
function withoutDelay(seen: Observation | undefined): Observation | undefined {
  if (seen === undefined) return undefined;
  const delayNs = seen.services?.delayNs ?? 0;
  const faults = seen.faults.map((occurrences) =>
    occurrences.map((fault) => ({
      ...fault,
      fromNs: fault.fromNs - delayNs,
      untilNs: fault.untilNs && fault.untilNs - delayNs,
    })),
  );
  const operations = seen.operations.map((operation) => ({ ...operation, atNs: operation.atNs - delayNs }));
  const elections = seen.elections?.map((election) => ({ ...election, atNs: election.atNs - delayNs })) ?? [];
  return { ...seen, failedNs: seen.failedNs - delayNs, faults, operations, elections };
}

/**
 * Makes sure that the shrunk scenario can pass once the bug is fixed. For that it needs one call that no fault can make
 * fail, so `call` is added if there is none. It also needs the original quiet time for `check`, which `cuts` restores.
 */
async function keepEvidence({ search, observe }: Bench, cuts: Cuts, call: Fields): Promise<void> {
  if (search.data["test"] === undefined) return;
  const script = scriptOf(search.data);
  const seen = observe(search.data);

  // Final reads count as fault-free calls, but a run in which only they succeed has no verdict.
  const lacksCall = seen?.services?.faultFreeCalls === 0 || seen?.operations.every(({ isOk }) => !isOk);
  if (script !== undefined && lacksCall) {
    const atNs = roundUp(settledNs(search.data)) + RECOVERY_NS;
    const clients = Math.max(1, Number(search.data.workload?.["clients"] ?? 1));
    const workload = { ...search.data.workload, clients, until: timeText(atNs + STEP_NS) };
    const last = Math.max(...script.map(({ iteration = -1 }) => Number(iteration)));
    const added = { ...call, ...(last >= 0 && { iteration: last + 1 }) };
    const later = withScript({ ...search.data, workload }, [...script, { at: timeText(atNs), ...added }]);
    // If a later call hides the failure, an earlier one may not.
    await search.acceptsOne([cuts.fitted(later), cuts.fitted(withEarlierCall(search.data, clients, added))]);
  }

  const fitted = cuts.fitted(search.data);
  if (durationOf(fitted) > durationOf(search.data)) await search.accepts(fitted);
}

/** A call of `client`, or an update of a key that the workload does not use. Undefined if the run had no calls. */
function harmlessCall(operations: Observation["operations"]): Fields | undefined {
  const { f, steps, to } = operations.find((operation) => !isReadOnly(operation.f)) ?? operations[0] ?? {};
  if (f === undefined) return undefined;
  return { client: "c1", ...(to !== "" && { [f]: steps?.map((step) => step.replace(/ .*/, " k0")) ?? "k0", to }) };
}

/** Moves everything later by `LEAD_NS`, and puts the call `first` at the start. */
function withEarlierCall(data: ScenarioData, clients: number, first: Fields): ScenarioData {
  const later = (time: unknown): string => timeText((timeOf(time) ?? 0) + LEAD_NS);
  const faults = faultsOf(data).map((fault) => {
    if (fault["at"] !== undefined) return { ...fault, at: later(fault["at"]) };
    const window = fault["between"] === undefined ? [0, timeText(settledNs(data))] : windowOf(fault);
    return { ...fault, between: window.map(later) };
  });

  const script = (scriptOf(data) ?? []).map((call) => ({ ...call, at: later(call["at"]) }));
  const workload = { ...data.workload, clients, until: later(data.workload?.["until"]) };
  return withScript(withFaults({ ...data, workload }, faults), [
    { at: timeText(timeOf(data.workload?.["from"]) ?? 0), ...first },
    ...script,
  ]);
}

/** The general search, for a failure that `shrinkCluster` cannot guess. `timed` observes in the scenario's times. */
async function searchForCalls(bench: Bench, timed: Bench, cuts: Cuts, focus: Focus): Promise<void> {
  const { search } = bench;
  // Hide the occurrences of each fault that waits for an event (`when`), so that no pass replaces it by a fixed time.
  // The event says more about the bug than a time does.
  const observe: Bench["observe"] = (data) => {
    const seen = timed.observe(data);
    return (
      seen && {
        ...seen,
        faults: seen.faults.map((occurrences, position) => (faultsOf(data)[position]?.["when"] ? [] : occurrences)),
      }
    );
  };
  const run = async (...passes: readonly Pass[]): Promise<void> => {
    for (const pass of passes) if (!search.isOver) await pass({ ...bench, observe, seeds: 2 });
  };

  const truncate: Pass = () => cuts.truncate();
  const fewerFaults: Pass = () => cuts.fewerFaults();
  const polished: Pass = (passBench) => polish(passBench, (data) => cuts.fitted(data));
  const script: Pass = (passBench) => asCalls(passBench, focus);
  // An empty script stays, so that `keepEvidence` can add its call.
  const clients: Pass = async (passBench) =>
    hasPins(search.data) || scriptOf(search.data)?.length === 0 ? undefined : fewerClients(passBench);

  const hasCalls = (bench.observe(search.data)?.evidence?.calls.length ?? 0) > 0;
  const isGuessed = (await focus.onStuckJob()) || (hasCalls && (await focus.onSuspects()));
  if (hasCalls && !isGuessed) {
    await run(
      () => focus.onStoryFaults(),
      () => cuts.truncate(2),
      () => focus.onLastCalls(),
      script,
    );
  }

  const isFocused = hasCalls && (scriptOf(search.data)?.length ?? Infinity) <= MAX_FOCUSED;
  if (isFocused) return run(() => focus.reduce(), fewerVictims, polished);

  await run(fewerFaults, () => cuts.firstOccurrences(), truncate, singleStrikes, explicitFaults, fewerFaults, script);
  await run(steadyNetwork, fewerCalls, fewerFaults, plainerShutdowns, fewerVictims, plainerWaits);
  // The passes below take several runs for each call.
  if (search.isSlow && (scriptOf(search.data)?.length ?? 0) > FEW_CALLS) return run(polished);
  await run(() => cuts.shorterFaults(), fewerCalls, clients, shorterPauses, truncate);
  await run(defaultNetwork, rounderTimes, () => cuts.rounderEnd(), inOrder, plainerLists);
}

/** For a failure to recover. The workload only ends sooner, because the calls that test the recovery take its pace. */
async function shrinkStall(bench: Bench, cuts: Cuts): Promise<void> {
  const { search } = bench;
  const timed: Bench = { ...bench, observe: (data) => withoutDelay(bench.observe(data)), seeds: 1 };
  const earlierEnd: Pass = async () => {
    const stalledNs = timed.observe(search.data)?.failedNs ?? Infinity;
    if (stalledNs < untilOf(search.data)) await search.accepts(cuts.before(search.data, roundUp(stalledNs) + LEAD_NS));
  };
  const fewerFaults: Pass = () => cuts.fewerFaults();
  const passes = [earlierEnd, fewerFaults, singleStrikes, explicitFaults, fewerFaults, plainerShutdowns, fewerVictims];
  for (const pass of [...passes, () => cuts.shorterFaults(), earlierEnd, rounderTimes, inOrder, plainerLists]) {
    if (!search.isOver) await pass(timed);
  }
}

/** The calls that wait for a recovery would only lengthen any other failure. */
function withoutRecovery(data: ScenarioData): ScenarioData {
  const expect = without((data["expect"] ?? {}) as Fields, RECOVERS);
  return Object.keys(expect).length === 0 ? without(data, "expect") : { ...data, expect };
}

const withoutReports = (data: ScenarioData): ScenarioData => without(data, ...keysDroppedBy("shrunk"));

/** Without what rarely matters to the failure of this name. */
function withoutExtras(data: ScenarioData, failed: string): ScenarioData {
  const isRecoveryExtra = failed !== RECOVERS && RECOVERS in Object(data["expect"]);
  return withoutReports(isRecoveryExtra ? withoutRecovery(data) : data);
}

/** `failed` is the name of the expectation. Returns the limit that ended the search, if one did. */
async function shrinkServices(bench: Bench, failed: string): Promise<Limit | undefined> {
  const { search } = bench;
  const quietNs = Math.max(0, durationOf(search.data) - settledNs(search.data));
  // For a failure that does not need the end of the run, 5 s of quiet time suffice.
  const shortCuts = new Cuts(bench, Math.min(quietNs, 5_000 * MS));
  await fewerKinds(bench);
  if (failed === RECOVERS) {
    await search.accepts(withoutReports(search.data));
    await shrinkStall(bench, new Cuts(bench, quietNs));
    return search.limit;
  }

  // Whether the failure needs the whole quiet time. For a consistency level, a trial with a shorter one decides.
  // Of the other expectations, the listed ones do not need it.
  const needsEnd = isLevel(failed)
    ? !(await search.accepts(shortCuts.fitted(search.data)))
    : !["setup", "client", "always", "agree", "raft", "state"].includes(failed);
  const cuts = needsEnd ? new Cuts(bench, quietNs) : shortCuts;
  const call = harmlessCall(bench.observe(search.data)?.operations ?? []);
  const timed: Bench = { ...bench, observe: (data) => withoutDelay(bench.observe(data)) };
  const fitted = (data: ScenarioData): ScenarioData => cuts.fitted(data);
  const focus = new Focus(timed, fitted);

  await search.accepts(withoutReports(search.data));
  if (!(await shrinkCluster(timed, focus, fitted))) await searchForCalls(bench, timed, cuts, focus);

  // An action that mattered only through its timing may be needless now that there are fewer calls.
  if (!search.isOver && faultsOf(search.data).some((fault) => "action" in fault)) await cuts.fewerFaults();

  const { limit } = search;
  // `share` is the fraction of the event budget that may be spent. `keepEvidence` must run even if none is left.
  search.share = Infinity;
  if (call !== undefined && failed !== "setup") await keepEvidence(bench, new Cuts(bench, quietNs), call);
  return limit;
}

export const servicesShrinking: Shrinking = {
  usesTrials: true,
  describe(data, { name, message }, seen) {
    return { ...data, description: `A shrunk scenario in which ${name} fails: ${seen?.message ?? message}` };
  },
  observer(scenario) {
    const recorder =
      scenario.deployment?.test && !scenario.world.workload.servers ? new EvidenceRecorder(scenario) : undefined;
    const sinks = recorder?.sinks ?? [];
    return { sinks, finish: (...ended) => ({ services: ended[1].services, evidence: recorder?.finish(...ended) }) };
  },
  /** The run that observes the failure also makes the first cut, which nearly always succeeds. */
  async firstLook(data, attempt, { target, protocols }) {
    const observeRun = async (original: ScenarioData) => {
      const outcome = await attempt(original, { invariant: target.name });
      return { original, found: observationIn(outcome), outcome };
    };
    const complete = withExplicitTimes(data, protocols);
    const first = await observeRun(withoutExtras(complete, target.name));
    const isChanged = first.outcome.failures.some(
      (failure) => isSameFailure(failure, target) && hasOtherMessage(failure, target),
    );
    const isComplete = JSON.stringify(first.original) === JSON.stringify(complete);
    return (first.found !== undefined && !isChanged) || isComplete ? first : observeRun(complete);
  },
  gate({ original, scenario }, { stated }) {
    const withGentlerSettings = withSettingsKept(original, scenario, stated?.data);
    const ifDeclared = withinDeclaration(original, scenario.protocol);
    return (candidate) => ifDeclared(withGentlerSettings(withTransport(candidate, scenario)));
  },
  keepsEnd: (original, { target }) =>
    ["check", "converged", "writes.lost"].includes(target.name) ? [leavesTimeForCheck(original)] : [],
  mostEvents: maxServicesEvents,
  async runPasses(bench, { target }, guard) {
    const limit = await shrinkServices(bench, target.name);
    // If the result is still large, shrink again, and this time accept failures that have a different message.
    if (!guard.relax()) return limit;
    bench.search.reconsider();
    bench.search.share = 1;
    return shrinkServices(bench, target.name);
  },
};
