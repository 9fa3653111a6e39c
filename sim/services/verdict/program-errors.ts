/**
 * Groups the errors inside a run's programs by their place in the code, and decides which of them are defects. A
 * defect is an error that no fault excuses: a signal, a sanitizer's report, an assertion, a panic or a dead thread
 * at any time, and an error of the kind `bug` while no fault is active. `awaitsDependency` is the exception.
 */
import { sumBy } from "../../data/sum.ts";
import { countOf, formatInstant } from "../../explain/index.ts";
import { seconds } from "../../kernel/time.ts";
import { errorText, type ProgramErrorKind } from "../../runtime/program-error.ts";
import type { ExpectationResult, UncheckedHarm } from "../../result/result.ts";
import { DEFECTS } from "../../scenario/services/config.ts";
import type { ProgramErrorResult } from "../../result/services.ts";
import type { NoteOf, ServicesFacts } from "./facts.ts";
import { withoutIds } from "./test-calls.ts";

/** No fault excuses these. `thread` means that a thread died. */
const ALWAYS_DEFECTS: readonly ProgramErrorKind[] = ["signal", "sanitizer", "assertion", "panic", "thread"];

/** An error explains an exit that follows within this time. */
const EXIT_DELAY_NS = seconds(2);

/**
 * Whether the program only exited because a dependency was not up yet. Some programs do that through an assertion,
 * but none does it through a signal or a sanitizer's report.
 */
function awaitsDependency({ node, kind, sinceNs }: NoteOf<"error">, facts: ServicesFacts): boolean {
  // `wasTooEarly`: in the previous second, a machine that was still starting refused this node's connection.
  if (kind === "signal" || kind === "sanitizer" || !facts.traffic.wasTooEarly(node, sinceNs)) return false;
  const exits = facts.notesOf("exit").filter((exit) => exit.node === node);
  return exits.some(({ atNs }) => sinceNs <= atNs && atNs <= sinceNs + EXIT_DELAY_NS);
}

function isDefect(error: NoteOf<"error">, facts: ServicesFacts): boolean {
  const isUnprovokedBug = error.kind === "bug" && facts.calls.isCalmAt(error.sinceNs);
  return (ALWAYS_DEFECTS.includes(error.kind) || isUnprovokedBug) && !awaitsDependency(error, facts);
}

/** The same in every run that has this error. */
export const errorKey = ({ service, kind, place, message }: ProgramErrorResult): string =>
  `${service} ${kind} ${place === undefined ? withoutIds(message) : `${place} ${message.split(/[\s:]/)[0]}`}`;

/** Defects come first, and otherwise the earliest. */
export function programErrorsOf(facts: ServicesFacts): ProgramErrorResult[] {
  const { notes, serviceOf } = facts;
  const groups = new Map<string, ProgramErrorResult>();
  const exits = notes.filter((note) => note.type === "exit");
  for (const note of notes) {
    if (note.type !== "error") continue;
    const { node, kind, message, stack, place, event, sinceNs: atNs } = note;
    const service = serviceOf(node)?.name;
    if (service === undefined) continue;

    const defects = Number(isDefect(note, facts));
    // Whether the instance also exited at this place in the code.
    const isExit = place !== undefined && exits.some((exit) => exit.node === node && exit.place === place);
    const error = {
      service,
      node,
      atNs,
      event,
      kind,
      message,
      stack,
      ...(place && { place }),
      count: 1,
      defects,
      isExit,
    };

    // A group is shown by its first defect, or else by its first error.
    const known = groups.get(errorKey(error)) ?? { ...error, count: 0, defects: 0 };
    const shown = known.defects === 0 && defects > 0 ? error : known;
    groups.set(errorKey(error), { ...shown, count: known.count + 1, defects: known.defects + defects });
  }

  const rank = ({ defects, kind }: ProgramErrorResult): number => {
    if (defects > 0) return 0;
    return kind === "bug" ? 1 : 2;
  };
  return [...groups.values()].sort((a, b) => rank(a) - rank(b) || a.atNs - b.atNs);
}

export const defectsIn = (errors: readonly ProgramErrorResult[]): number => sumBy(errors, ({ defects }) => defects);

export function programErrorText(error: ProgramErrorResult): string {
  const { node, kind } = error;
  if (kind === "signal" || kind === "killed") return `on ${node}, ${errorText(error)}`;
  return `${kind === "thread" ? `a thread of ${node} died of` : `${node} logged`} ${errorText(error)}`;
}

/** The finding for a run that has defects, but no expectation on them. It names the first, and counts the others. */
export function uncheckedDefects(errors: readonly ProgramErrorResult[]): UncheckedHarm[] {
  // Skip an uncaught exception that ended its instance, because that is reported as a crash.
  const [first, ...others] = errors.filter(({ defects, kind, isExit }) => defects > 0 && !(isExit && kind === "bug"));
  const more = others.length === 0 ? "" : `, and there were defects in ${countOf(others.length, "other place")}`;
  return first === undefined ? [] : [{ name: DEFECTS, text: programErrorText(first) + more }];
}

/**
 * If `result` is a failed limit on defects, adds the first defect to it. A hunt uses that defect's place in the code to
 * distinguish failures.
 */
export function withFirstDefect(result: ExpectationResult, [first]: readonly ProgramErrorResult[]): ExpectationResult {
  if (result.name !== DEFECTS || result.verdict !== "fail" || !first?.defects) return result;
  const { event, atNs, place, service, kind } = first;
  const detail = `${result.detail} At ${formatInstant(atNs)}, ${programErrorText(first)}.`;
  return { ...result, detail, event, atNs, ...(place === undefined ? { symptom: `${service} ${kind}` } : { place }) };
}

/** A defect that precedes every fault fails the run. A limit on defects replaces this rule. */
export function judgeEarlyDefects({ scenario, errors, calls }: ServicesFacts): ExpectationResult[] {
  const hasLimit = scenario.expect.some((limit) => limit.type === "metric" && limit.metric === DEFECTS);
  const [first] = errors;
  if (hasLimit || first === undefined || first.defects === 0 || first.atNs >= calls.firstFaultNs) return [];

  const failure = withFirstDefect({ name: DEFECTS, verdict: "fail", detail: "A defect preceded every fault." }, errors);
  return [{ ...failure, detail: `${failure.detail} To accept defects, put a limit on \`${DEFECTS}\` in \`expect\`.` }];
}
