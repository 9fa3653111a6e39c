/**
 * Shrinks a test's calls by evidence: before any search, it tries the calls that the failed assertion is about. Each
 * `on…` method builds candidates from one kind of evidence, and the search keeps the first that still fails the
 * same way. A call's pins are its `iteration` and `random` values, which make it do in the candidate what it did in
 * the run.
 *
 * - suspects: the calls that explain the failure. `touching` lists all calls that wrote what the assertion read. Both
 *   are lists of `operation` numbers.
 * - story: the explanation of the failure, with the requests and faults that it shows.
 * - excerpt: a scenario with only some of the calls. With `tied`, a fault is triggered by the statement that it
 *   interrupted, where possible. With `timed`, a fault that had a fixed time still has one. `reachNs` is how long
 *   after a call's end a fault may still affect its work.
 * - episode: one call with one fault at one of its statements.
 *
 * `observe` runs a scenario, and returns undefined if it does not fail. `search.accepts` runs a candidate, and keeps
 * it if it still fails.
 *
 * `search.data` is the smallest failing scenario so far. A method that returns a boolean says whether it replaced that.
 */
import { faultsOf, timeOf, timeText, without, withFaults, withScript } from "../../campaign/shrink/data.ts";
import type { Fields, ScenarioData } from "../../campaign/shrink/data.ts";
import { episodesOf, withEpisodes, type Episode } from "./episodes.ts";
import type { Call, Evidence } from "./evidence.ts";
import { Excerpts, type Choice } from "./excerpt.ts";
import type { Bench } from "../../campaign/shrink/pass.ts";
import { MS, roundUp, STEP_NS, callsOf } from "./service-times.ts";
import { stuckCandidates, withStoryFaults } from "./story.ts";

/** A job or a retry that a call has started may go on for this long. */
const REACH_NS = { near: 1_000 * MS, far: 5_000 * MS };
/** More calls than this are not worth an attempt before the run has been truncated. */
const MAX_SUSPECTS = 32;
const RACING_CALLS = 12;
/** A script with more calls gets a second guess before it is shrunk piece by piece. */
const FEW_CALLS = 4;
/** These are added to the scenario's seed. */
const OTHER_SEEDS = [1, 2];
/** How many of the last calls `onLastCalls` tries. */
const LAST_CALLS = [1, 3, 8, 24];

const callsWith = ({ calls }: Evidence, operations: readonly number[]): Call[] =>
  calls.filter(({ operation }) => operations.includes(operation));
const suspectsOnly = (evidence: Evidence): Choice[] => [
  { calls: callsWith(evidence, evidence.suspects), faults: "tied" },
];

export const hasPins = (data: ScenarioData): boolean => callsOf(data).some((call) => "iteration" in call);

/** Without faults, and with the calls `gapNs` apart. With equal latencies, calls that start together run in lockstep. */
function spaced(data: ScenarioData, gapNs: number): ScenarioData {
  const script = callsOf(data).map((call, nth) => ({ ...call, at: timeText(STEP_NS + nth * gapNs) }));
  const until = timeText(roundUp(timeOf(script.at(-1)?.at) ?? 0));
  const network = { ...(data["network"] as Fields | undefined), latency: "1ms" };
  return { ...without(data, "faults"), network, workload: { ...data.workload, until, script } };
}

export class Focus {
  readonly #bench: Bench;
  readonly #fitted: (data: ScenarioData) => ScenarioData;
  /** False for a test that fails merely because iterations are missing. */
  #mayPinIterations = true;
  #hasCheckedPins = false;

  /** `fitted` sets a candidate's duration. */
  constructor(bench: Bench, fitted: (data: ScenarioData) => ScenarioData) {
    this.#bench = bench;
    this.#fitted = fitted;
  }

  /** The keys of a script that make a call do what it did, whatever came before it. */
  readonly pinsOf = (call: Call | undefined): Fields => ({
    ...(call?.iteration !== undefined && this.#mayPinIterations && { iteration: call.iteration }),
    ...(call?.random !== undefined && { random: call.random.map((value) => Math.floor(value * 1e4) / 1e4) }),
  });

  /** Tries the calls and faults in the story of a stuck job. */
  async onStuckJob(): Promise<boolean> {
    const { search, observe } = this.#bench;
    const { data } = search;
    const seen = observe(data);
    if (seen?.evidence === undefined) return false;

    const candidates = (): ScenarioData[] => stuckCandidates(data, seen, seen.evidence!, this.pinsOf).map(this.#fitted);
    await this.#checkPins(candidates());
    return search.acceptsOne(candidates());
  }

  /** If the story's calls do not suffice, its faults still may. */
  async onStoryFaults(): Promise<void> {
    const { search, observe } = this.#bench;
    const seen = observe(search.data);
    if (seen?.evidence === undefined) return;
    const candidate = withStoryFaults(search.data, seen, seen.evidence);
    const { length } = faultsOf(candidate);
    if (length > 0 && 2 * length <= faultsOf(search.data).length) await search.accepts(this.#fitted(candidate));
  }

  /** Tries the calls that explain the failure, then each kind of interruption, then all that wrote the same data. */
  async onSuspects(): Promise<boolean> {
    if ((await this.#tries(suspectsOnly, true)) || (await this.#onRace()) || (await this.#onEpisodes())) return true;
    return this.#tries((evidence) => {
      const suspects = callsWith(evidence, evidence.suspects);
      const writers = callsWith(evidence, evidence.touching);
      return [
        { calls: suspects, faults: "tied", reachNs: REACH_NS.near },
        { calls: suspects, faults: "timed", reachNs: REACH_NS.far },
        { calls: writers, faults: "timed", reachNs: REACH_NS.near },
      ];
    });
  }

  /** The calls around the suspects, all at once and without faults. Such a run shows more clearly which of them race. */
  async #onRace(): Promise<boolean> {
    const { search, observe } = this.#bench;
    const seen = observe(search.data);
    const { calls = [], suspects = [] } = seen?.evidence ?? {};
    if (seen?.evidence === undefined || calls.length <= suspects.length) return false;

    const first = Math.max(0, calls.findIndex(({ operation }) => suspects.includes(operation)) - RACING_CALLS / 2);
    const choice = { calls: calls.slice(first, first + RACING_CALLS), faults: "none" } as const;
    const excerpt = (): ScenarioData => new Excerpts(search.data, seen, seen.evidence!).of(choice, this.pinsOf);

    await this.#checkPins([excerpt()]);
    if (!(await search.accepts(this.#fitted(spaced(excerpt(), 0))))) return false;
    await this.#tries(suspectsOnly, true);
    return true;
  }

  /** If all episodes together fail, it bisects for the one that does. */
  async #onEpisodes(): Promise<boolean> {
    const { search, observe } = this.#bench;
    const { data } = search;
    const seen = observe(data);
    let episodes = seen?.evidence === undefined ? [] : episodesOf(data, seen, seen.evidence);
    const scenarioOf = (chosen: readonly Episode[]): ScenarioData =>
      this.#fitted(withEpisodes(data, chosen, this.pinsOf));
    if (episodes.length === 0) return false;
    await this.#checkPins([scenarioOf(episodes)]);
    if (!(await search.accepts(scenarioOf(episodes)))) return false;

    while (episodes.length > 1) {
      const half = Math.floor(episodes.length / 2);
      const halves = [episodes.slice(0, half), episodes.slice(half)];
      const candidates = halves.map(scenarioOf);
      if (!(await search.acceptsOne(candidates))) break;
      episodes = halves[candidates.indexOf(search.data)] as Episode[];
    }
    return true;
  }

  /** Tries the last few calls with the suspects. Once the run is truncated right after the damage, those caused it. */
  async onLastCalls(): Promise<void> {
    await this.#tries(({ calls, suspects }) =>
      LAST_CALLS.flatMap((count): Choice[] => {
        const last = calls.filter((call, nth) => nth >= calls.length - count || suspects.includes(call.operation));
        return [
          { calls: last, faults: "tied", reachNs: REACH_NS.near },
          { calls: last, faults: "timed", reachNs: REACH_NS.far },
        ];
      }),
    );
  }

  /** Tries an excerpt for each choice. With `mayRace`, the first choice's calls are first tried all at once. */
  async #tries(choicesIn: (evidence: Evidence) => readonly Choice[], mayRace = false): Promise<boolean> {
    const { search, observe } = this.#bench;
    const seen = observe(search.data);
    if (seen?.evidence === undefined) return false;

    const excerpts = new Excerpts(search.data, seen, seen.evidence);
    const choices = choicesIn(seen.evidence).filter(({ calls }) => calls.length > 0 && calls.length <= MAX_SUSPECTS);
    const candidates = (): ScenarioData[] => {
      const scenarios = choices.map((choice) => excerpts.of(choice, this.pinsOf));
      const races = scenarios
        .slice(0, 1)
        .flatMap((scenario) => (mayRace && callsOf(scenario).length > 1 ? [spaced(scenario, 0)] : []));
      return [...races, ...scenarios].map(this.#fitted);
    };

    await this.#checkPins(candidates());
    return search.acceptsOne(candidates());
  }

  /**
   * Decides once whether iterations may be pinned. If the first candidate's calls also fail one after another and
   * without faults, the test may only be missing the other iterations, and pins would give a false failure.
   */
  async #checkPins(candidates: readonly ScenarioData[]): Promise<void> {
    const { search } = this.#bench;
    const [first] = candidates;
    if (first === undefined || this.#hasCheckedPins) return;
    if (!hasPins(first) || faultsOf(search.data).length === 0) return;

    const control = this.#fitted(spaced(first, REACH_NS.near));
    search.prefetch(() => [control, ...candidates]);
    this.#hasCheckedPins = true;
    this.#mayPinIterations = !(await search.wouldAccept(control));
  }

  /**
   * Tries the suspects alone: first at their original times, then as an excerpt with other seeds. Delta debugging does
   * badly on a race, because each removal of a call reorders a real program's threads, and the race disappears.
   */
  async #onSuspectsAgain(): Promise<void> {
    const { search, observe } = this.#bench;
    const { data } = search;
    const seen = observe(data);
    if (seen?.evidence === undefined || callsOf(data).length <= FEW_CALLS) return;

    const { calls, suspects, touching: writers } = seen.evidence;
    const isProperSubset = ({ length }: readonly unknown[]): boolean => length > 0 && length < callsOf(data).length;
    const inPlace = [suspects, [...suspects, ...writers]]
      .map((operations) => callsOf(data).filter((_, nth) => operations.includes(calls[nth]?.operation ?? -1)))
      .filter(isProperSubset)
      .map((script) => withScript(data, script));

    const excerpts = suspectsOnly(seen.evidence)
      .filter((choice) => isProperSubset(choice.calls))
      .map((choice) => new Excerpts(data, seen, seen.evidence!).of(choice, this.pinsOf))
      .flatMap((excerpt) => (callsOf(excerpt).length > 1 ? [spaced(excerpt, 0), excerpt] : [excerpt]));
    const reseeded = OTHER_SEEDS.flatMap((by) =>
      excerpts.map((excerpt) => ({ ...excerpt, seed: Number(excerpt["seed"] ?? 1) + by })),
    );
    await search.acceptsOne([...inPlace.slice(0, 1), ...reseeded.map(this.#fitted), ...inPlace.slice(1)]);
  }

  /**
   * Removes the calls and faults that the failure does not need. If the faults only make calls overlap, the calls
   * start together instead.
   */
  async reduce(): Promise<void> {
    const { search, observe } = this.#bench;
    const fewerCalls = (): Promise<void> =>
      search.reduce(callsOf, (data, rest) => (rest.length === 0 ? data : withScript(data, rest)));
    const fewerFaults = async (): Promise<void> => {
      // A fault with no occurrences in the run never started.
      const started = faultsOf(search.data).filter(
        (_, position) => observe(search.data)?.faults[position]?.length !== 0,
      );
      if (started.length < faultsOf(search.data).length) await search.accepts(withFaults(search.data, started));
      await search.reduce(faultsOf, (data, rest) => this.#fitted(withFaults(data, rest)));
    };
    const withoutFaults = async (): Promise<boolean> => {
      if (faultsOf(search.data).length === 0 || callsOf(search.data).length <= 1) return false;
      return search.accepts(this.#fitted(spaced(search.data, 0)));
    };

    await this.#onSuspectsAgain();
    // Many calls take many runs, so the faults come first, in case time runs out.
    if (callsOf(search.data).length > RACING_CALLS) await fewerFaults();
    const hasManyCalls = callsOf(search.data).length > 2;
    await fewerCalls();
    const before = faultsOf(search.data).length;
    if (!(await withoutFaults())) await fewerFaults();
    if (hasManyCalls && faultsOf(search.data).length < before) await fewerCalls();
  }
}
