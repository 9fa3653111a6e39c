/**
 * Decides whether a suspect (check/progress-suspects.ts) is a stall. In a copy of the run, its client sends the
 * operation again and again, and follows redirects. It is a stall if none of those completes by the deadline.
 *
 * A copy from the end of the run is cheap, and shows a stall that lasts. An earlier moment takes a second run up to it.
 */
import {
  attemptsToRepeat,
  isLate,
  isOfClients,
  isUndecided,
  showsStall,
  type Suspect,
} from "../../../check/progress-suspects.ts";
import type { Attempt } from "../../../check/progress-waits.ts";
import type { AnyProtocol, Value } from "../../../protocol.ts";
import { bareRun, type Run } from "../../../run/run.ts";
import { ownOperationsOf } from "../../../runtime/program.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { Insistence } from "../../../world/config.ts";
import type { World } from "../../../world/world.ts";
import { canCopy, Continuation, inSlices, type Sliced } from "../../checks/rules/continuation.ts";

/** How many operations the client sends within one deadline. On sound links, loss cannot hit them all. */
const ATTEMPTS = 20;
/** So many could overload a slow system, so a second copy tries only this many. */
const FEW_ATTEMPTS = 4;

/** A copy is "undecided" if it ran out of steps, or a handler threw. */
export type Recovery = "recovered" | "stalled" | "undecided";

export interface StallSearch {
  /** `insistence` is absent if the history had to decide. */
  readonly stall?: { readonly suspect: Suspect; readonly insistence?: Insistence };
  readonly undecided?: Suspect;
  /** The clients that got a response in a copy. */
  readonly served?: Set<number>;
}

export function searchHistory(suspects: readonly Suspect[]): StallSearch {
  const suspect = suspects.find(showsStall);
  return suspect === undefined ? { undecided: suspects.find(isUndecided) } : { stall: { suspect } };
}

/** Only its program can start an operation such as a consumer's poll, and a client that is down starts none. */
export const canRepeat = (world: World, { f, client }: Attempt): boolean =>
  ownOperationsOf(world.protocol)?.includes(f) !== true && world.isUp(client);

export function* searchCopies(run: Run, suspects: readonly Suspect[]): Sliced<StallSearch> {
  if (suspects.length === 0 || !canCopy(run)) return searchHistory(suspects);

  const served = new Set<number>();
  const undecided = new Set<Suspect>();
  /** Many subjects wait for the same operation. */
  const tried = new Set<string>();
  function* stallOf(world: World, suspect: Suspect, attempt: Attempt): Sliced<StallSearch["stall"]> {
    const insistence = insistenceOn(world, suspect, attempt, Math.max(world.now, suspect.fromNs));
    const trial = `${attempt.event} ${insistence.at}`;
    if (tried.has(trial)) return undefined;
    tried.add(trial);

    let recovery = canRepeat(world, attempt) ? yield* insist(world, suspect, insistence) : "undecided";
    if (recovery === "stalled" && !showsStall(suspect)) {
      recovery = yield* insist(world, suspect, { ...insistence, ...paceOf(FEW_ATTEMPTS, suspect.period.withinNs) });
    }
    if (recovery === "recovered") served.add(attempt.client);
    if (recovery === "undecided") undecided.add(suspect);
    return recovery === "stalled" ? { suspect, insistence } : undefined;
  }

  for (const suspect of suspects.filter(({ isOpen }) => isOpen)) {
    const stall = yield* stallOf(run.world, suspect, suspect.attempts[0]!);
    if (stall !== undefined) return { stall };
  }

  const moments = suspects
    .filter(isLate)
    .flatMap((suspect) => attemptsToRepeat(suspect).map((attempt) => ({ suspect, attempt })))
    .sort((a, b) => a.attempt.startNs - b.attempt.startNs);
  let again: Run | undefined;
  for (const { suspect, attempt } of moments) {
    const rerun = (again ??= bareRun(run));
    yield* inSlices(
      (maxSteps) => rerun.advance(maxSteps, attempt.startNs) && rerun.world.nextEventAt <= attempt.startNs,
    );
    const stall = yield* stallOf(rerun.world, suspect, attempt);
    if (stall !== undefined) return { stall };
  }
  return { ...searchHistory([...undecided]), served };
}

/** The client stays with the attempt's node, unless a redirect or one of its own retries takes it elsewhere. */
export function insistenceOn({ nodes }: World, { period }: Suspect, attempt: Attempt, at: number): Insistence {
  const { client, f, key, value, node } = attempt;
  const to = period.servesEveryKey ? node : undefined;
  return { at, ...paceOf(ATTEMPTS, period.withinNs), client: client - nodes.length, f, key, value: value as Value, to };
}

export const paceOf = (times: number, overNs: number) => ({ every: Math.ceil(overNs / times), times });

/** Runs a copy of `start`, with its workload and its active faults, until one of the repeated operations completes. */
export function* insist(start: World, suspect: Suspect, insistence: Insistence): Sliced<Recovery> {
  const { at, every, times } = insistence;
  const client = start.clients[insistence.client]!.index;
  const repeated = new Set<number>();
  let hasResponse = false;
  const responses = {
    takesRoutine: false,
    event(event: TraceEvent): void {
      const { kind, node, time, operation } = event;
      if (kind === "invoke" && node === client && time >= at && (time - at) % every === 0) repeated.add(operation);
      else if (repeated.has(operation)) hasResponse ||= isResponse(event, suspect, start.protocol);
    },
  };

  const continuation = new Continuation(start, { sinks: [responses], watches: false });
  continuation.admitWorkload();
  continuation.addStepsBeforeFailure();
  continuation.world.planInsistence(insistence);
  const overtimeNs = at + every * times - start.now;
  yield* inSlices((maxSteps) => continuation.advance(maxSteps, overtimeNs, () => hasResponse));

  if (hasResponse) return "recovered";
  return continuation.isOutOfSteps || continuation.hasThrown ? "undecided" : "stalled";
}

function isResponse({ kind, reason }: TraceEvent, suspect: Suspect, { refusals = {} }: AnyProtocol): boolean {
  if (kind !== "fail") return kind === "ok";
  // An error may be the right reply to this one operation, if others of its kind have worked.
  if (!isOfClients(suspect) || (suspect.hasKindWorked && !suspect.wasTriedWhenDue)) return true;
  if (reason === "mismatch") return true;
  return Object.hasOwn(refusals, reason) && !suspect.attempts.some(({ metOutage }) => metOutage);
}
