/**
 * Decides which bounds to search, one set after another. A bound limits how many operations, timeouts, crashes and so
 * on one schedule may have. They come from one of three places:
 *
 * - *stated* in the scenario or by a flag: one search, in which they override the protocol's first set;
 * - *declared* by the protocol: one search for each of its sets;
 * - *automatic*, if there are neither: one bound at a time is raised, for as long as the search stays small.
 *
 * The caller searches `first`, and then each result of `next` until that is undefined. If an automatic search grows
 * too large, it calls `giveUp`. For example, automatic bounds start with 1 operation, then add a timeout, then an
 * operation.
 */
import type { Bounds } from "../protocol.ts";
import { boundSummaries, MAX_BOUND } from "../scenario/format/explore.ts";
import { ExploreError } from "./refusal.ts";
import type { Setup } from "./setup.ts";

export const boundNames = Object.keys(boundSummaries) as (keyof Bounds)[];

const NONE: Bounds = { operations: 0, timeouts: 0, crashes: 0, drops: 0, duplicates: 0, retries: 0 };
const DEFAULT_OPERATIONS = 2;

/** The order in which automatic bounds are raised by one. */
const RAISES: readonly (keyof Bounds)[] = [
  "timeouts",
  "operations",
  "crashes",
  "timeouts",
  "drops",
  "operations",
  "retries",
  "duplicates",
  "timeouts",
  "crashes",
  "timeouts",
];

export class BoundsPlan {
  /** True if neither the scenario nor the protocol gives a bound. */
  readonly isAutomatic: boolean;
  readonly first: Bounds;
  /** The declared bounds that are still to be searched. */
  readonly #declared: Bounds[];
  /** The automatic raises that are still to be tried, and the last one that was. */
  #pendingRaises: readonly (keyof Bounds)[] = [];
  #lastRaise: keyof Bounds | undefined;

  constructor({ scenario, workload, topology, stuck }: Setup) {
    // `stuck` is set in a search for stuck states. It ignores declared bounds: they are sized for the state-space
    // reductions, most of which that search cannot use.
    const declaration = stuck === undefined ? scenario.protocol.explore?.bounds : undefined;
    const declared = [declaration || []].flat().map((bounds) => checkedBounds(bounds, scenario.protocolName));
    // A scripted workload fixes the number of operations.
    const scripted = workload.script && { operations: Math.min(MAX_BOUND, workload.script.length) };
    const stated = boundNames.flatMap((name) =>
      scenario.explore?.[name] === undefined ? [] : [[name, scenario.explore[name]] as const],
    );
    this.isAutomatic = stated.length + declared.length === 0;

    const withDefaults = (bounds: Partial<Bounds> | undefined): Bounds => ({
      ...NONE,
      operations: this.isAutomatic ? 1 : DEFAULT_OPERATIONS,
      ...bounds,
      ...scripted,
      ...Object.fromEntries(stated),
      ...(workload.clients === 0 && { operations: 0 }),
    });
    this.first = withDefaults(declared[0]);
    this.#declared = stated.length === 0 ? declared.slice(1).map(withDefaults) : [];

    const canRaise = (name: keyof Bounds): boolean => {
      if (name === "operations") return workload.clients > 0 && scripted === undefined;
      if (name === "retries") return workload.clients > 0 && !topology.hasPrograms;
      return true;
    };
    if (this.isAutomatic) this.#pendingRaises = RAISES.filter(canRaise);
  }

  /**
   * Called when the search of `bounds` grew too large. The bound that was raised last is not raised again.
   *
   * Many bugs need one more operation or timeout, but no fault. So if one of those was raised, this returns smaller
   * bounds to try instead: 2 operations, 2 timeouts and 1 crash become 2 operations and 2 timeouts. After a raise of
   * operations the timeouts go too, unless `operationsNeedTimeouts`. Undefined if nothing other than drops would be
   * removed.
   */
  giveUp(bounds: Bounds, operationsNeedTimeouts: boolean): Bounds | undefined {
    const raised = this.#lastRaise;
    this.#pendingRaises = this.#pendingRaises.filter((name) => name !== raised);
    if (raised !== "operations" && raised !== "timeouts") return undefined;

    const timeouts = raised === "timeouts" || operationsNeedTimeouts ? bounds.timeouts : 0;
    const smaller = { ...NONE, operations: bounds.operations, timeouts };
    const isWorthSearching = boundNames.some((name) => name !== "drops" && smaller[name] < bounds[name]);
    return isWorthSearching ? smaller : undefined;
  }

  /** The bounds to try after `finished`, the largest so far. */
  next(finished: Bounds): Bounds | undefined {
    if (!this.isAutomatic) return this.#declared.shift();

    const [name, ...rest] = this.#pendingRaises;
    this.#lastRaise = name;
    this.#pendingRaises = rest;
    return name && { ...finished, [name]: finished[name] + 1 };
  }
}

/** Validates a protocol's declared bounds, since JavaScript modules are not type-checked. */
function checkedBounds(bounds: Partial<Bounds>, protocol: string): Partial<Bounds> {
  for (const [name, value] of Object.entries(bounds ?? {})) {
    if (!Object.hasOwn(boundSummaries, name)) {
      throw new ExploreError(
        `${protocol} declares the unknown bound \`${name}\``,
        `The bounds are ${boundNames.join(", ")}.`,
      );
    }
    if (!Number.isInteger(value) || value < 0 || value > MAX_BOUND) {
      throw new ExploreError(`${protocol}: explore.bounds.${name} must be a whole number from 0 to ${MAX_BOUND}`);
    }
  }
  return bounds;
}
