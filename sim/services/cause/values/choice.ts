/**
 * Chooses among the matches that an experiment supports. Moving a fault removes all its effects, harmless or not, so a
 * rerun that passes may support several. The choice therefore also compares the assertion's reads with those of a
 * passing run, and takes the likeliest match that can explain the wrong values. A rival is a second match that does
 * so too.
 *
 * For example, a crash causes both a retry and a partial write, and postponing it makes the test pass. The balance is
 * too high by one deposit. A repeated deposit fits that ("yes") and a lost one does not ("no"), so the retry is chosen.
 *
 * A match is a set of steps that meets the conditions of a bug pattern. A trial is a rerun without those conditions. A
 * producer is a write that produced a wrong value. A finding is the chosen match, with its experiment if it has one.
 */
import type { Exchange } from "../../../explain/data/exchange.ts";
import { omitsProducer, producersOf } from "../contradictions.ts";
import { firstOfEachName, Trials, type Finding, type Rerun } from "../data/experiments.ts";
import { Focus } from "../data/focus.ts";
import { matchesIn } from "../data/patterns/index.ts";
import type { Match } from "../data/patterns/match.ts";
import type { Recording } from "../data/recorder.ts";
import { isComparable, lastCheckOf, wrongValuesOf } from "./compare.ts";
import { FAMILIES, fitOf, type Fit } from "./fit.ts";
import type { WrongValue } from "./results.ts";

export interface Choice {
  readonly finding?: Finding | undefined;
  /** Another match that fits as well as that of `finding`. */
  readonly rival?: Match;
  readonly wrong: readonly WrongValue[];
}

interface Fitted {
  readonly match: Match;
  /** One for each wrong value. */
  readonly fits: readonly Fit[];
}

/** The recording of a rerun without faults, if that passes. */
type FaultFree = () => Recording | undefined;

/** How many matches of one pattern are compared with the values. */
const MAX_MATCHES = 200;

/** Whether its steps have the very effect that some wrong value shows. */
const isExact = ({ fits }: Fitted): boolean => fits.includes("yes");

/** For each pattern, the likeliest match that the values do not contradict. */
function fitting(matches: readonly Match[], wrong: readonly WrongValue[]): Fitted[] {
  const producers = wrong.map(producersOf);
  const best = firstOfEachName(matches).flatMap(({ name }) => {
    const possible = matches
      .filter((match) => match.name === name)
      .slice(0, MAX_MATCHES)
      .map((match) => ({ match, fits: wrong.map((value) => fitOf(match, value)) }))
      .filter(({ match, fits }) =>
        producers.some((writes, index) => fits[index] !== "no" && !omitsProducer(match, writes)),
      );
    return possible.find(isExact) ?? possible[0] ?? [];
  });
  return best.sort((a, b) => matches.indexOf(a.match) - matches.indexOf(b.match));
}

/**
 * Whether `second` is a separate explanation, and not the same steps under another name or a consequence of `first`.
 * It is if it explains a value that `first` cannot. Otherwise it must fit some value exactly, and share no step.
 */
function isRival(first: Fitted, second: Fitted): boolean {
  // How the first fits the values that the second explains.
  const firstFits = first.fits.filter((_, index) => second.fits[index] === "yes");
  if (firstFits.includes("no")) return true;

  const family = FAMILIES[first.match.name];
  const otherFamily = FAMILIES[second.match.name];
  const steps = Object.values(first.match.roles);
  const sharesStep = Object.values(second.match.roles).some((step) => steps.includes(step));
  if (!isExact(second) || sharesStep) return false;
  if (family === otherFamily) return family === "race" && firstFits.includes("maybe");

  const sharesWork = second.match.works.some((work) => first.match.works.includes(work));
  return !sharesWork || (family === "race" && otherFamily !== "repeat");
}

/** Identifies a match across runs. */
const textOf = ({ name, roles }: Match): string =>
  JSON.stringify([
    name,
    Object.values<Exchange>(roles)
      .map(({ text }) => text)
      .sort(),
  ]);

/**
 * Whether the passing run has the same match. A trial that runs two requests in sequence may pass only because it moved
 * one away from a fault. So a race that also occurs in a passing run is taken to be harmless.
 */
function occursIn(passed: Recording | undefined, match: Match): boolean {
  const atNs = passed && lastCheckOf(passed)?.start.timeNs;
  if (passed === undefined || atNs === undefined) return false;
  const focus = new Focus(passed, { name: "check", node: "", atNs, message: "" });
  return matchesIn(focus).some((other) => textOf(other) === textOf(match));
}

/** No pattern is named, but the steps of a match may still be the best to show. */
function withoutPattern(matches: readonly Match[], trials: Trials, wrong: readonly WrongValue[]): Choice {
  const possible = wrong.length === 0 ? firstOfEachName(matches) : fitting(matches, wrong).map(({ match }) => match);
  return { finding: trials.firstOpen(possible), wrong };
}

/** Returns the match to show, if any, and the wrong values. It makes the reruns that this takes. */
export function chooseMatch(focus: Focus, rerun: Rerun | undefined, faultFree: FaultFree): Choice {
  const matches = matchesIn(focus);
  const trials = new Trials(matches, focus, rerun);
  const likeliest = trials.firstPassed(firstOfEachName(matches));
  if (likeliest === undefined) {
    const unexplained = isComparable(focus) ? wrongValuesOf(focus, faultFree()) : [];
    return withoutPattern(matches, trials, unexplained);
  }

  // A fault that was only moved may have hit other calls, so a run without any is the better baseline.
  const { recording } = likeliest;
  const wrong = recording && isComparable(focus) ? wrongValuesOf(focus, faultFree() ?? recording) : [];
  // `controlled` runs a control, and keeps the experiment in the finding only if the control still fails.
  if (wrong.length === 0) return { finding: trials.controlled(likeliest), wrong };

  trials.allowMore();
  const isHarmless = (candidate: Fitted): boolean =>
    FAMILIES[candidate.match.name] === "race" && occursIn(faultFree(), candidate.match);
  const isSupported = (candidate: Fitted): boolean =>
    trials.firstPassed([candidate.match]) !== undefined && !isHarmless(candidate);
  const candidates = fitting(matches, wrong);
  const first = candidates.find(isSupported);
  const trial = first && trials.firstPassed([first.match]);
  if (first === undefined || trial === undefined) return withoutPattern(matches, trials, wrong);

  const lessLikely = candidates.slice(candidates.indexOf(first) + 1);
  const rival = lessLikely.find((candidate) => isRival(first, candidate) && isSupported(candidate));

  // A wrong value that `first` cannot explain may be what failed the test. It is tolerated if another match explains
  // it, and the test still failed in a rerun without that match.
  const isTolerated = (index: number): boolean =>
    candidates.some(({ match, fits }) => fits[index] === "yes" && trials.isRefuted(match));
  const isPartial = first.fits.some((fit, index) => fit === "no" && !isTolerated(index));
  const leavesValueUnexplained = isPartial && rival === undefined;
  if (leavesValueUnexplained && trial.experiment.type !== "sequence") return { wrong };

  const finding = trials.controlled(trial);
  return { finding, ...(rival && finding.experiment && { rival: rival.match }), wrong };
}
