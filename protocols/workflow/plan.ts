/**
 * The user's workflow with its defaults filled in, and the part that each node plays. A step is an activity (work that
 * a worker runs and retries), a sleep, or a wait for a signal. A compensation is an activity that undoes a step.
 */
import { isBelow, ms, seconds, type NodeId } from "../../sim/protocol.ts";
import type { ActivityOptions, FailurePolicy, Options, RetryPolicy, StepOptions } from "./options.ts";

export type ActivityPlan = Omit<ActivityOptions, "retry"> & { readonly retry: RetryPolicy };

export interface StepPlan extends Pick<StepOptions, "sleep" | "signal" | "change"> {
  readonly name: string;
  readonly after: readonly string[];
  readonly onFailure: FailurePolicy;
  /** When its compensation runs: once it has completed, or once it has been scheduled. */
  readonly undo: "never" | "completed" | "scheduled";
}

export interface Plan {
  readonly steps: readonly StepPlan[];
  /** By name: a step's own, and `undo-NAME` for its compensation. */
  readonly activities: { readonly [name: string]: ActivityPlan };
}

export const DEFAULT_DURATION = ms(100);
const MAXIMUM_INTERVAL_FACTOR = 100;

export const undoOf = (step: string): string => `undo-${step}`;

export const isActivity = ({ sleep, signal }: Pick<StepOptions, "sleep" | "signal">): boolean =>
  sleep === undefined && signal === undefined;

function activityPlan({ retry = {}, ...given }: ActivityOptions): ActivityPlan {
  const { initialInterval = seconds(1), backoffCoefficient = 2, maximumAttempts = 0 } = retry;
  const { maximumInterval = MAXIMUM_INTERVAL_FACTOR * initialInterval } = retry;
  return { ...given, retry: { initialInterval, backoffCoefficient, maximumInterval, maximumAttempts } };
}

/** A compensation does not inherit the step's failure rates or its retry limit. */
export function compensationOf(step: StepOptions): ActivityOptions | undefined {
  if (!step.compensation) return undefined;
  const { failureRate: _rate, nonRetryableRate: _fatal, retry: _retry, scheduleToStart: _wait, ...inherited } = step;
  return { ...inherited, ...(step.compensation !== true && step.compensation) };
}

export function planOf({ steps, onFailure }: Options): Plan {
  const entries = Object.entries(steps);
  const defaultPolicy =
    onFailure ?? (entries.some(([, { compensation }]) => compensation) ? "compensate" : "dead-letter");
  const activities: { [name: string]: ActivityPlan } = {};
  const planned = entries.map(([name, step], position): StepPlan => {
    const { after = entries.slice(0, position).map(([earlier]) => earlier), compensation } = step;
    const undoing = compensationOf(step);
    if (isActivity(step)) activities[name] = activityPlan(step);
    if (undoing !== undefined) activities[undoOf(name)] = activityPlan(undoing);
    const evenIfFailed = typeof compensation === "object" && compensation.evenIfFailed === true;
    const undoWhen = evenIfFailed ? "scheduled" : "completed";
    const undo = undoing === undefined ? "never" : undoWhen;
    return { ...step, name, after, onFailure: step.onFailure ?? defaultPolicy, undo };
  });
  return { steps: planned, activities };
}

/** The node `payment`, or the instances `payment-1`, `payment-2`, … */
export const instancesOf = (service: string, nodes: readonly NodeId[]): NodeId[] =>
  nodes.filter(
    (node) => node === service || (node.startsWith(`${service}-`) && /^\d+$/.test(node.slice(service.length + 1))),
  );

export type Role = "server" | "worker" | "service";

/** The server is the node of that name, or else the first. Nodes that steps name are services, and the rest are workers. */
export function rolesOf(
  { activities }: Plan,
  nodes: readonly NodeId[],
): { readonly [Each in Role]: readonly NodeId[] } {
  const named = Object.values(activities).flatMap(({ service }) =>
    service === undefined ? [] : instancesOf(service, nodes),
  );
  const others = nodes.filter((node) => !named.includes(node));
  const server = instancesOf("server", others)[0] ?? others[0];
  return {
    server: server === undefined ? [] : [server],
    worker: others.filter((node) => node !== server),
    service: nodes.filter((node) => named.includes(node)),
  };
}

interface Picker {
  pick<Item>(list: readonly Item[]): Item;
}

const THOUSAND = Array.from({ length: 1000 }, (_, index) => index);

/**
 * Picks one of several mutually exclusive events, and returns its index, or -1 for none. With 0.1 and 0.2, it returns
 * 0 in 10% of the calls, 1 in 20%, and -1 in the rest.
 */
export function whichHappens(ctx: Picker, ...probabilities: number[]): number {
  const millionths = ctx.pick(THOUSAND) * 1000 + ctx.pick(THOUSAND);
  let from = 0;
  return probabilities.findIndex((probability) => {
    const until = from + probability * 1_000_000;
    // An earlier event may have ruled out the start of this millionth.
    const excluded = Math.max(0, from - millionths);
    from = until;
    return isBelow(ctx, millionths, millionths + (until - millionths - excluded) / (1 - excluded));
  });
}

export const happens = (ctx: Picker, probability: number): boolean => whichHappens(ctx, probability) === 0;

/** Resending slows down by a tenth each time, so that an outage of days costs few messages. */
export const slower = (delay: number): number => Math.min(seconds(60), Math.ceil(delay * 1.1));
