/**
 * Finds the *gaps* of an exhaustive search: a timer that never fired, no message that arrived, or no two operations
 * that were in progress at the same time. A search with a gap has checked too little, so its verdict is unknown. If
 * the user's own settings cause the gap, it passes with a warning.
 *
 * The search is limited by *bounds*, such as `timeouts: 2`, and may be repeated with different ones. Each of
 * `searches` is one such pass, and its `reached` says what occurred in any of its states.
 */
import { listOf } from "../explain/index.ts";
import type { Bounds } from "../protocol.ts";
import { programOf } from "../runtime/program.ts";
import type { RoundSummary } from "./result.ts";
import type { Setup } from "./setup.ts";

export interface Gap {
  /** Completes the sentence "The verdict is unknown because …". */
  readonly text: string;
  /** The user's own setting causes it, so a warning is enough. */
  readonly isChosen: boolean;
}

export function gapsOf(setup: Setup, searches: readonly RoundSummary[]): Gap[] {
  const timers = unfiredTimers(setup, searches);
  return [timers, noMessages(setup, searches, timers), noConcurrentOperations(setup, searches)].filter(
    (gap) => gap !== undefined,
  );
}

/** Whether the bound was set explicitly: by a flag, in the scenario or in the protocol's own declaration. */
function isStated({ scenario }: Setup, bound: keyof Bounds): boolean {
  const declared = [scenario.protocol.explore?.bounds ?? []].flat();
  return [scenario.explore, ...declared].some((bounds) => bounds?.[bound] !== undefined);
}

const highest = (searches: readonly RoundSummary[], bound: keyof Bounds): number =>
  Math.max(...searches.map(({ bounds }) => bounds[bound]));

function unfiredTimers(setup: Setup, searches: readonly RoundSummary[]): Gap | undefined {
  const fired = searches.flatMap(({ reached }) => reached.timersFired);
  const blockedByBounds = new Set(searches.flatMap(({ reached }) => reached.timersHeld));
  const unfired = [...blockedByBounds].filter((name) => !fired.includes(name));
  if (unfired.length === 0) return undefined;

  const names = listOf(unfired.map((name) => `\`${name}\``));
  const subject = unfired.length === 1 ? `the timer ${names} was` : `the timers ${names} were`;
  return {
    text: `${subject} set but could never fire within these bounds; try --timeouts ${highest(searches, "timeouts") + 1}`,
    isChosen: isStated(setup, "timeouts"),
  };
}

/** `timers` is the gap of unfired timers. If the user chose that, it also explains why no message was sent. */
function noMessages(setup: Setup, searches: readonly RoundSummary[], timers: Gap | undefined): Gap | undefined {
  const { protocol, nodeCount } = setup.topology;
  const programs = [protocol, programOf(protocol), ...Object.values(protocol.parts ?? {})];
  const hasHandlers = programs.some((program) => Object.keys(program?.onMessage ?? {}).length > 0);
  if (!hasHandlers || searches.some(({ reached }) => reached.messages.length > 0)) return undefined;

  const hasNoOperations = servesOperations(setup) && highest(searches, "operations") === 0;
  return {
    text: "no message arrived within these bounds, so no `onMessage` handler was checked",
    isChosen: timers?.isChosen === true || hasNoOperations || nodeCount === 1,
  };
}

const servesOperations = ({ topology: { protocol }, workload }: Setup): boolean =>
  workload.clients > 0 || Object.keys(protocol.onRequest).length > 0;

function noConcurrentOperations(setup: Setup, searches: readonly RoundSummary[]): Gap | undefined {
  if (!servesOperations(setup) || searches.some(({ reached }) => reached.concurrency > 1)) return undefined;

  const { clients, script } = setup.workload;
  const isSerial = clients < 2 || script !== undefined;
  const hasTooFewOperations = highest(searches, "operations") < 2;

  let advice = "";
  if (isSerial) advice = "; that takes two clients";
  else if (hasTooFewOperations) advice = "; try --operations 2";
  return {
    text: `no two operations overlapped within these bounds, so races between clients were not checked${advice}`,
    isChosen: isSerial || (hasTooFewOperations && isStated(setup, "operations")),
  };
}
