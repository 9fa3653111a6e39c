/**
 * Shrinks a real cluster's failure to the operations that its explanation (`account`) names: the suspects. A run takes
 * CPU seconds, and any change reorders the servers' threads from there on, so removing one thing at a time works badly.
 * Instead it guesses whole small scenarios, and repeats each with other delays, because a right guess may pass
 * under one schedule.
 *
 * For a stale read among thousands of operations, the suspects are a write and the read. One guess has only those two
 * and the faults that were active, moved to the start of the run. Another replaces the faults by one isolation.
 *
 * A call with `to` is an operation for that instance. Any other is a call of the test's `client`. `search.accepts`
 * keeps a candidate as `search.data` if it fails the same way, and `acceptsOne` keeps the first that does.
 * A `Bench` has that `search`, and `observe`, which runs a scenario and lists its operations and faults.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { scripted } from "../../campaign/shrink/script.ts";
import { faultsOf, renamed, timeOf, timeText, withFaults, withScript } from "../../campaign/shrink/data.ts";
import type { Fields, ScenarioData } from "../../campaign/shrink/data.ts";
import { lastRepeats, repeatedInBurst } from "./bursts.ts";
import type { Focus } from "./focus.ts";
import { asItStruck, kindOf } from "../../campaign/shrink/kinds.ts";
import type { Observation } from "../../campaign/shrink/observe.ts";
import type { Bench } from "../../campaign/shrink/pass.ts";
import { polish } from "./polish.ts";
import { endOf, MS, roundUp, startOf, STEP_NS, callsOf } from "./service-times.ts";

type Change = (data: ScenarioData) => ScenarioData;

/** The items of a script and of `faults`, each with a plain `at`. */
interface Guess {
  readonly calls: readonly Fields[];
  readonly faults: readonly Fields[];
}

/** A fault may have caused what happens this long after its end. */
const AFTERMATH_NS = 3_000 * MS;
/** A fault may affect an operation this long after the operation's start. */
const REACH_NS = 1_000 * MS;
/** Time for an operation that precedes the faults to be replicated. */
const LEAD_NS = 500 * MS;
const MAX_SUSPECTS = 6;
/** A longer script is shrunk sooner by bisecting the run. */
const MAX_NEIGHBOURS = 48;
/** Each of these delays gives the same guess another schedule, and leaves the startup and the first leader as they were. */
const DELAYS_NS = [0, 10 * MS, 20 * MS];
const MAX_GUESSES = 9;
const POLISH_ATTEMPTS = 4;

const toMs = (ns: number): string => timeText(Math.max(0, Math.round(ns / MS)) * MS);
const moved = (items: readonly Fields[], byNs: number): Fields[] =>
  items.map((item) => ({ ...item, at: toMs(startOf(item) + byNs) }));
const lastsUntil = (fault: Fields): number => (fault["for"] === undefined ? Infinity : endOf(fault));

/** The operations that the account blames, or all that it shows if it blames fewer than two. */
function suspectsIn({ services, evidence, elections = [] }: Observation): readonly number[] {
  const calls = services?.account?.steps.filter((step) => step.type === "call");
  if (calls === undefined) return elections.length > 1 ? (evidence?.suspects ?? []) : [];
  const named = calls.filter(({ isSuspect }) => isSuspect);
  return (named.length > 1 ? named : calls).map(({ operation }) => operation);
}

class Guesses {
  /** The failing run that the guesses are derived from. */
  readonly #observed: Observation;
  /** All calls of the run, as items of a script, in the order of the observed operations. */
  readonly #script: readonly Fields[];
  /** Each occurrence of a fault, with its time and its nodes written out. */
  readonly #faults: readonly Fields[];
  /** The suspects: the items of `#script` that the explanation names. */
  readonly #suspects: readonly Fields[];

  /** `pinsOf` returns the keys (`iteration`, `random`) that make a call repeat what it did, whatever precedes it. */
  constructor(data: ScenarioData, observed: Observation, pinsOf: Focus["pinsOf"]) {
    const suspectIds = suspectsIn(observed);
    this.#observed = observed;
    this.#script = callsOf(scripted(data, observed)).map((item, nth) => {
      // `to` is the node that got the operation. It is empty for a call of the test's `client`.
      const { id, to } = observed.operations[nth] ?? {};
      const call = observed.evidence?.calls.find(({ operation }) => operation === id);
      return to === "" ? { at: item["at"], client: item["client"], ...pinsOf(call) } : item;
    });
    this.#suspects = this.#script.filter((_, nth) => suspectIds.includes(observed.operations[nth]?.id ?? -1));
    this.#faults = faultsOf(data)
      .flatMap((fault, position) =>
        (observed.faults[position] ?? []).map((occurrence) => ({
          // The fault as it occurred, with the names of its nodes in place of selectors such as `leader`.
          ...asItStruck(fault, occurrence, observed.nodes),
          at: timeText(occurrence.fromNs),
        })),
      )
      .filter((fault) => !("load" in fault))
      .sort((a, b) => startOf(a) - startOf(b));
  }

  /** The suspects and the faults, at their times. Undefined if there are no suspects, or too many. */
  inPlace(): Guess | undefined {
    const calls = this.#suspects;
    if (calls.length === 0 || calls.length > MAX_SUSPECTS) return undefined;
    return { calls: [...this.#before({ calls, faults: this.#faults }), ...calls], faults: this.#faults };
  }

  /** Every guess with only the suspects, the likeliest first. */
  likeliest(): Guess[] {
    const calls = this.#suspects;
    const inPlace = this.inPlace();
    if (inPlace === undefined) return [];

    const firstNs = startOf(calls[0]!);
    const lastNs = startOf(calls.at(-1)!);
    // The faults that overlap the suspects, if each fault lasted `afterNs` longer.
    const within = (afterNs: number): Fields[] =>
      this.#faults.filter((fault) => startOf(fault) <= lastNs + REACH_NS && lastsUntil(fault) + afterNs >= firstNs);
    const active = within(0);
    const near = within(AFTERMATH_NS);
    // Each excerpt has the suspects and some of the original faults, moved to the start of the run.
    const excerpts = [active, near].flatMap((faults) => (faults.length === 0 ? [] : this.#early({ calls, faults })));

    // An isolation in place of a fault that loses state would show another bug.
    const mayLoseState = near.some((fault) => hasEffect(kindOf(fault), "shutdown", "diskDamage"));
    const isolations = mayLoseState ? [] : [...this.#failover(), ...this.#isolation()];

    // The isolations normally come first. If exactly one fault was active, its excerpt precedes them, unless it is
    // `flaky`: which packets are lost changes with every operation that is removed.
    const isRandom = active.some((fault) => kindOf(fault) === "flaky");
    const triesOriginalFirst = !isRandom && active.length === 1;
    const ordered = triesOriginalFirst ? excerpts.toSpliced(1, 0, ...isolations) : [...isolations, ...excerpts];
    return [...new Map([...ordered, inPlace].map((guess) => [JSON.stringify(guess), guess])).values()];
  }

  /** The suspects with the other operations on their keys, first only those nearby. The faults stay where they are. */
  withNeighbours(): Guess[] {
    const script = this.#script;
    const calls = this.#suspects;
    if (!calls.some((call) => "to" in call)) return [];

    const keysOf = (call: Fields): readonly string[] => {
      // A step of a transaction is a verb, a space and a key.
      const { key = "", steps } = this.#observed.operations[script.indexOf(call)] ?? {};
      return steps?.map((step) => step.slice(step.indexOf(" ") + 1)) ?? [key];
    };
    const keys = new Set(calls.flatMap(keysOf));

    const fromNs = startOf(calls[0]!) - LEAD_NS;
    const untilNs = startOf(calls.at(-1)!);
    const earlier = script.filter((call) => startOf(call) <= untilNs && keysOf(call).some((key) => keys.has(key)));
    return [earlier.filter((call) => startOf(call) >= fromNs), earlier]
      .filter(({ length }) => length <= MAX_NEIGHBOURS)
      .map((neighbours) => ({ calls: neighbours, faults: this.#faults }));
  }

  /**
   * A call of `client` that succeeded earlier, if the guess has none before its faults. A log often must not be empty,
   * and the shrunk scenario needs such a call to pass after a fix.
   */
  #before({ calls, faults }: Guess): Fields[] {
    const firstNs = Math.min(...[...calls, ...faults].map(startOf));
    if (calls.some((call) => "to" in call || startOf(call) < Math.min(...faults.map(startOf)))) return [];
    return this.#script
      .filter((call, nth) => startOf(call) < firstNs && this.#observed.operations[nth]?.isOk)
      .slice(0, 1);
  }

  /**
   * Moves a guess to the start of the workload. Another node may lead there, so two names are swapped: if n1 was the
   * first leader and n3 led during the failure, an isolation of n3 becomes an isolation of n1.
   */
  #early(guess: Guess): Guess {
    const fromNs = Math.min(...[...guess.calls, ...guess.faults].map(startOf));
    const { elections = [] } = this.#observed;
    const firstLeader = elections[0]?.node;
    const leaderThen = elections.findLast(({ atNs }) => atNs <= fromNs)?.node;
    const swapped = (name: string): string => {
      if (name === leaderThen) return firstLeader ?? name;
      return name === firstLeader ? (leaderThen ?? name) : name;
    };

    const before = this.#before(guess).map((call) => ({ ...call, at: timeText(STEP_NS) }));
    const early = (items: readonly Fields[]): Fields[] =>
      moved(renamed(items, swapped) as Fields[], STEP_NS + before.length * LEAD_NS - fromNs);
    return { calls: [...before, ...early(guess.calls)], faults: early(guess.faults) };
  }

  /**
   * Finds the change of leader nearest to the first suspect, and replaces the faults by an isolation of the old leader.
   * The first suspect is sent to the old leader during the isolation. The others follow after time for an election.
   */
  #failover(): Guess[] {
    const [first, ...others] = this.#suspects as [Fields, ...Fields[]];
    const { elections = [] } = this.#observed;

    const distance = (index: number): number => Math.abs((elections[index]?.atNs ?? 0) - startOf(first));
    const changes = [...elections.keys()].filter(
      (index) => index > 0 && elections[index]?.node !== elections[index - 1]?.node,
    );
    const [index = 0] = changes.sort((a, b) => distance(a) - distance(b));
    const oldLeader = elections[index - 1]?.node;
    const electedNs = elections[index]?.atNs ?? 0;
    const cause = this.#faults.findLast((fault) => startOf(fault) < electedNs - REACH_NS) ?? this.#faults[0];
    if (oldLeader === undefined || cause === undefined) return [];
    if ((first["to"] ?? oldLeader) !== oldLeader) return [];

    const fromNs = startOf(cause);
    const electionNs = roundUp(Math.max(REACH_NS, electedNs - fromNs) + REACH_NS);
    const calls = [
      { ...first, at: toMs(fromNs + STEP_NS) },
      ...others.map((call, nth) => ({ ...call, at: toMs(fromNs + electionNs + nth * LEAD_NS) })),
    ];
    // Clients may learn of the new leader much later than `leader` does.
    const fault = { at: toMs(fromNs), for: timeText(2 * electionNs + others.length * LEAD_NS), isolate: oldLeader };
    return [this.#early({ calls, faults: [fault] })];
  }

  /** Replaces the faults by an isolation of the last operation's instance, so that it misses the update before that. */
  #isolation(): Guess[] {
    const calls = this.#suspects;
    const { to: reader } = calls.at(-1) as Fields;
    const write = calls.findLast(({ to }) => to !== reader);
    if (reader === undefined || write === undefined || this.#faults.length === 0) return [];

    const spaced = calls.map((call, nth) => ({ ...call, at: toMs(startOf(calls[0]!) + nth * LEAD_NS) }));
    const fromNs = startOf(spaced[calls.indexOf(write)]!) - STEP_NS;
    const fault = {
      at: timeText(Math.max(0, fromNs)),
      for: toMs(startOf(spaced.at(-1)!) + LEAD_NS - fromNs),
      isolate: reader,
    };
    return [this.#early({ calls: spaced, faults: [fault] })];
  }
}

function scenarioOf(data: ScenarioData, { calls, faults }: Guess, delayNs: number): ScenarioData {
  const script = moved(calls, delayNs);
  const { from: _, ...rest } = data.workload ?? {};
  const workload = { ...rest, script, until: timeText(roundUp(Math.max(...script.map(startOf)))) };
  return withFaults({ ...data, workload }, moved(faults, delayNs));
}

/** Ends each fault soon after the last call that it covers, which also makes later attempts cheaper. */
const shorterFaults: Change = (data) => {
  const shorter = (fault: Fields): Fields => {
    const covered = callsOf(data)
      .map(startOf)
      .filter((ns) => ns >= startOf(fault) && ns <= endOf(fault));
    const lengthNs = roundUp(Math.max(...covered) + LEAD_NS - startOf(fault));
    const isLong = covered.length > 0 && lengthNs + REACH_NS < (timeOf(fault["for"]) ?? 0);
    return isLong ? { ...fault, for: timeText(lengthNs) } : fault;
  };
  return withFaults(data, faultsOf(data).map(shorter));
};

/**
 * Tries the suspects repeated in a burst, and then only the last repeats before the failure (see `bursts.ts`). Returns
 * false if the burst does not fail the same way.
 */
async function shrinkBurst(bench: Bench, base: ScenarioData, suspects: Guess | undefined, fitted: Change) {
  const { search, observe } = bench;
  const repeated = suspects && repeatedInBurst(search.data, suspects.calls);
  if (suspects === undefined || repeated === undefined) return false;

  const guess = { ...suspects, calls: [...repeated.earlier, ...repeated.repeats] };
  if (!(await search.acceptsOne(DELAYS_NS.map((ns) => fitted(scenarioOf(base, guess, ns)))))) return false;

  const observed = observe(search.data);
  const named = observed === undefined ? [] : suspectsIn(observed);
  const failedIndex = observed?.operations.findLastIndex(({ id = -1 }) => named.includes(id)) ?? -1;
  if (failedIndex < 0) return true;

  const faults = faultsOf(search.data);
  const scripts = lastRepeats(callsOf(search.data), repeated.earlier.length, failedIndex);
  await search.acceptsOne(scripts.map((calls) => fitted(scenarioOf(base, { calls, faults }, 0))));
  return true;
}

/**
 * Tries the guesses, and then removes faults and calls from the first that fails the same way. Returns false if none
 * does. `fitted` sets a candidate's duration.
 */
export async function shrinkCluster(bench: Bench, focus: Focus, fitted: Change): Promise<boolean> {
  const { search, observe } = bench;
  const observed = observe(search.data);
  if (observed === undefined) return false;
  const guesses = new Guesses(search.data, observed, focus.pinsOf);
  const base = scripted(search.data, observed);

  const likeliest = DELAYS_NS.flatMap((ns) => guesses.likeliest().map((guess) => scenarioOf(base, guess, ns)));
  const wider = guesses.withNeighbours().map((guess) => scenarioOf(base, guess, 0));
  const isGuessed = await search.acceptsOne([...likeliest.slice(0, MAX_GUESSES), ...wider].map(fitted));
  if (!isGuessed && !(await shrinkBurst(bench, base, guesses.inPlace(), fitted))) return false;

  if (faultsOf(search.data).length > 1) await search.reduce(faultsOf, (data, rest) => fitted(withFaults(data, rest)));
  await search.accepts(fitted(shorterFaults(search.data)));
  // A script of up to three calls is left as it is, unless the failure needs no fault.
  if (callsOf(search.data).length > 3 || faultsOf(search.data).length === 0) {
    await search.reduce(callsOf, (data, rest) => (rest.length === 0 ? data : withScript(data, rest)));
  }
  // For readability, `polish` tries default settings, fewer clients, shorter pauses and round times.
  await polish(bench, fitted, POLISH_ATTEMPTS);
  return true;
}
