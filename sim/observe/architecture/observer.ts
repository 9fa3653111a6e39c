/**
 * Observes an architecture, which is a design of services and stores. It adds three things to a run's result:
 *
 * - the errors that handlers threw, with their counts;
 * - remarks on *doubts*: code that is probably a mistake, such as a very short sleep;
 * - the *story* of a violation: the steps of the requests that led to it.
 *
 * It also exposes the object that evaluates the architecture's checks (`follows`, `eventually` and `assert`). That
 * object is named `follows`, after the first of them.
 */
import type { ChangeStory } from "../../explain/changes.ts";
import { remark } from "../../explain/remarks/remark.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { architectureOf, isShortSleep } from "../../runtime/architecture.ts";
import type { ExpectationResult, HandlerErrors } from "../../result/result.ts";
import type { CallStarted, HandlerDoubt } from "../../trace/architecture.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { ChangeJournal } from "./change-journal.ts";
import { ArchitectureChecks } from "./architecture-checks.ts";
import { FullScans } from "./full-scans.ts";
import type { Run } from "../../run/run.ts";
import { observeHistory } from "../checks/history.ts";
import type { Observer } from "../../run/observer.ts";

/** Limits the distinct errors that are counted. An error's text may contain a key, so there can be many. */
const MAX_ERRORS = 20;
/** The most requests that a story takes from a counterexample, or adds to those of a failed assertion. */
const MAX_RELATED = 3;

export function observeArchitecture(run: Run): (Observer & { readonly follows: ArchitectureChecks }) | undefined {
  const facts = architectureOf(run.scenario.protocol);
  if (facts === undefined) return undefined;

  const follows = new ArchitectureChecks(run.scenario);
  const hasChecks = follows.evidence().length > 0 || run.scenario.expect.some(({ type }) => type === "consistency");
  const { purpose, keepsAccount } = run.options;
  // A search does not record stories, unless its caller asks for that with `keepsAccount`.
  const needsStory = hasChecks && (purpose !== "search" || keepsAccount === true);
  // The journal records the steps of each request, from which a story is built.
  const journal = needsStory ? new ChangeJournal(facts) : undefined;

  const errors = new Map<string, HandlerErrors>();
  const sleeps = new Map<string, HandlerDoubt>();
  const scans = new FullScans();

  /** Records the first suspiciously short sleep of each handler. */
  function noteSleep(call: CallStarted): void {
    if (!isShortSleep(call)) return;
    // A task is one execution of a handler, and `open` has those that are running or queued.
    const input = follows.open.get(call.task)?.input;
    if (input === undefined) return;

    const handler = `${input.service}.${input.handler}`;
    if (sleeps.has(handler)) return;
    sleeps.set(handler, {
      type: "shortSleep",
      handler,
      name: String(call.value),
      place: facts!.placeOfShortSleep(handler),
    });
  }

  function onEvent(event: TraceEvent): void {
    journal?.event(event);
    follows.event(event);
    if (event.kind !== "emit") return;

    scans.event(event, follows);
    if (event.name === "call.started") noteSleep(event.data as CallStarted);
    if (event.name !== "handler.failed") return;

    const { service, handler, error } = event.data as HandlerErrors;
    const name = `${service}.${handler} ${error}`;
    const count = (errors.get(name)?.count ?? 0) + 1;
    if (count > 1 || errors.size < MAX_ERRORS) errors.set(name, { service, handler, error, count });
  }

  return {
    // The sink needs neither annotations nor routine events, such as disk syncs.
    sinks: [{ event: onEvent, takesAnnotations: false, takesRoutine: false }],
    follows,
    remarks: () => [
      ...facts.doubts().map((doubt) => remark("handler.doubt", `${doubt.handler} ${doubt.name}`, doubt)),
      ...[...sleeps, ...scans.doubts].map(([handler, doubt]) => remark("handler.doubt", handler, doubt)),
    ],
    report({ expectations }) {
      const changeStory = journal && storyOf(run, journal, expectations);
      const handlerErrors = [...errors.values()].sort((a, b) => b.count - a.count);
      return { ...(changeStory && { changeStory }), ...(errors.size > 0 && { handlerErrors }) };
    },
  };
}

/**
 * The steps that led to the first violation of an architecture's check. If there is none, the steps that led to a
 * violation of a consistency level. A `cause` is the number by which the journal identifies a request.
 */
function storyOf(run: Run, journal: ChangeJournal, results: readonly ExpectationResult[]): ChangeStory | undefined {
  function story(
    check: string,
    keys: readonly string[],
    causes: readonly number[],
    until = Infinity,
  ): ChangeStory | undefined {
    const steps = withoutMachine(() => journal.storyOf(causes, keys, run.scenario.world.nodes, until));
    return steps && { check, key: keys[0]!, ...steps };
  }

  const violation = run.world.watch.violations.find(({ followed }) => followed !== undefined);
  const { invariant = "", followed, event } = violation ?? {};
  if (followed !== undefined) {
    // `followed` names the keys and the requests that the violation is about.
    const { key, keys = [key], causes, isAssertion } = followed;
    const listsKeys = followed.keys !== undefined;
    const writers = listsKeys || isAssertion ? journal.writersOf(keys, event!) : [];
    // An assertion often fails because an earlier request left its work half done.
    const related = isAssertion ? writers.filter(({ isBroken }) => isBroken).slice(-MAX_RELATED) : writers;
    // The requests whose scans went past the key's row.
    const passingScans = listsKeys && !isAssertion ? journal.skippersOf(key) : [];
    const involved = new Set([...causes, ...related.map(({ cause }) => cause), ...passingScans]);
    return story(invariant, keys, [...involved], event);
  }

  const levels = run.scenario.expect.flatMap((check) => (check.type === "consistency" ? [check.level] : []));
  const violatedLevel = results.find(({ name, key }) => key !== undefined && levels.includes(name));
  if (violatedLevel === undefined) return undefined;

  const invocations = run.observer(observeHistory).counterexample(violatedLevel.name);
  const causes = invocations.toSorted((a, b) => a - b).flatMap((invocation) => journal.causeOf(invocation) ?? []);
  return story(violatedLevel.name, [violatedLevel.key!], causes.slice(-MAX_RELATED), violatedLevel.event);
}
