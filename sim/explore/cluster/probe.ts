/**
 * Repeats a step under other conditions, to find out whether it depends on something that the search does not
 * model. `Processes` calls `check` once for each new step. There are three such things:
 *
 * - The identity of objects. The search merges equal objects, so `a === b` may be true here and false in the
 *   simulator. The step is repeated with equal objects kept apart, and with the module's constants in place of
 *   equal values.
 * - Data outside the state, such as a variable of the module. It shows if a plain repetition has another result.
 * - The clock, which is always 0 in the search. A step that reads it is repeated at later times.
 *
 * A dependence on identity is recorded in `doubts`. The other two end the exploration with an error.
 */
import type { State } from "../../runtime/snapshot.ts";
import { ExploreError } from "../refusal.ts";
import type { Setup } from "../setup.ts";
import { outsideState } from "./audit.ts";
import type { Tables } from "./processes.ts";
import type { Effects, LocalInput, ProcessState } from "./step-host.ts";
import { separatedStart, startWithConstants, type Start } from "./variants.ts";

/**
 * A step that reads the clock is repeated at other times, from 2 ms to 12 days, to see whether the reading matters. They
 * are not round, so that they differ from 0 modulo any likely period.
 */
const LATER_NS = [
  1_037_493_817_265_413, 2_345_671, 37_654_323, 317_283_949, 1_728_394_507, 13_579_246_801, 197_530_864_219,
];
/** The first 300 steps that read the clock are repeated at all of those times, and later ones only at the first. */
const THOROUGH = 300;

/** One run of a step. `state` is undefined if it threw. */
export interface Trial {
  readonly effects: Effects;
  readonly state: ProcessState | undefined;
}

/** A step that has been run once, without throwing. */
export interface Step extends Start {
  readonly endpoint: number;
  /** Runs it with the same picks, by default at time 0 and with the search's own copy of the protocol. */
  run(start: Start, now?: number, setup?: Setup): Trial;
  /** Names what differs from the first run. */
  differenceOf(trial: Trial): string | undefined;
}

export function describeStep({ topology }: Setup, endpoint: number, input: LocalInput): string {
  const name = topology.nameOf(endpoint);
  if (input.type === "message") return `${name} receives ${input.name}`;
  if (input.type === "timer") return `${name}'s timer ${input.name} fires`;
  if (input.type === "operation") return `${name} invokes ${input.operation.f}`;
  return input.type === "sync" ? `${name} completes a sync` : `${name} boots`;
}

export class Probe {
  /** How many steps read the clock. */
  clockReadings = 0;
  readonly #setup: Setup;
  readonly #tables: Tables;
  /** The fields of the state that have been seen to hold a constant of the protocol's module. */
  readonly #holders = new Set<string>();

  constructor(setup: Setup, tables: Tables) {
    this.#setup = setup;
    this.#tables = tables;
  }

  /**
   * Throws an ExploreError if the step depends on the clock or on data outside the state. Returns the variant of its start
   * with which it has another result, if it depends on the identity of objects.
   */
  check(step: Step, first: Trial): Start | undefined {
    const when = `when ${describeStep(this.#setup, step.endpoint, step.input)}`;
    const differenceWith = (...args: Parameters<Step["run"]>): string | undefined => {
      const what = step.differenceOf(step.run(...args));
      return what && `${when}, ${what}`;
    };
    const variant = this.#otherResult(step, first, when);
    if (variant !== undefined) {
      const repeated = differenceWith(step);
      if (repeated !== undefined) throw outsideState(this.#setup, repeated);
      this.#tables.doubts.identity ??= `${when}, ${variant.what}`;
    }
    // The audit repeats the step later, with another copy of the protocol.
    this.#tables.audit.add(when, (setup) => differenceWith(step, 0, setup));
    if (first.effects.readsClock) this.#checkClock((now) => differenceWith(step, now));
    return variant?.start;
  }

  /** A start that differs only in the identity of objects and gives another result, with what differs. */
  #otherResult(step: Step, first: Trial, when: string): { start: Start; what: string } | undefined {
    const { constants, interner } = this.#tables;
    const apart = separatedStart(step);
    const second = step.run(apart);
    const difference = step.differenceOf(second);
    if (difference !== undefined) return { start: apart, what: difference };
    this.#learnConstants(first, second, when);
    const start = startWithConstants(step, constants, this.#holders);
    if (start === undefined) return undefined;
    const what = step.differenceOf(step.run(start));
    const { fields } = start.state;
    // A handler that modifies a module's constant in place keeps data outside its state.
    const modified = [...this.#holders].find(
      (field) => interner.idOf(fields[field]) !== interner.idOf(step.state.fields[field]),
    );
    if (modified !== undefined) throw outsideState(this.#setup, `${when}, its \`${modified}\``);
    return what === undefined ? undefined : { start, what };
  }

  /**
   * An object that two separate runs of a step both contain was created by neither, so it is a constant of the
   * module.
   */
  #learnConstants(first: Trial, second: Trial, when: string): void {
    const { constants } = this.#tables;
    const firstState = first.state as ProcessState;
    const secondState = second.state as ProcessState;
    if (firstState.fields === secondState.fields && isModifiable(firstState.fields)) {
      throw outsideState(this.#setup, `${when}, the object that \`boot\` returns`);
    }
    for (const [field, value] of Object.entries(firstState.fields)) {
      if (constants.learn(value, secondState.fields[field])) this.#holders.add(field);
    }
    constants.learn([firstState.held, first.effects.bodies], [secondState.held, second.effects.bodies]);
  }

  #checkClock(differenceAt: (now: number) => string | undefined): void {
    const { scenario, allowsClocks } = this.#setup;
    this.clockReadings += 1;
    for (const now of allowsClocks ? [] : LATER_NS.slice(0, this.clockReadings <= THOROUGH ? undefined : 1)) {
      const later = differenceAt(now);
      if (later !== undefined) {
        throw new ExploreError(
          `${scenario.protocolName} depends on clocks, which explore does not model: ${later} depends on ctx.now`,
          "`splitbrain hunt` tests it with skewed clocks. To explore only the schedules in which every clock stays at 0, add --clocks stopped.",
        );
      }
    }
  }
}

const isModifiable = (fields: State): boolean => !Object.isFrozen(fields) && Object.keys(fields).length > 0;
