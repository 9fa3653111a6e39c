/** The verdict on a run of services, from what its processes and its test reported. */
import { byCount, countOf, formatCount, formatInstant, listOf } from "../explain/index.ts";
import type { MetricValues } from "../metrics/index.ts";
import type { TestStage } from "../runtime/process.ts";
import type { ExpectationResult } from "../scenario/outcome/result.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { plainText } from "../scenario/services/describe.ts";
import type { LogLine, ServicesResult, TestFailure } from "../scenario/services/result.ts";
import { SOMETIMES, type Annotation, type TraceEvent, type TraceSink } from "../trace/event.ts";
import { outsiders } from "../world/endpoints.ts";
import type { TimedNote } from "../world/node/supervisor.ts";

type NoteOf<Type extends TimedNote["type"]> = Extract<TimedNote, { readonly type: Type }>;
type Failed = NoteOf<"failed">;

const LOG_LINES = 10;
const MAX_LINE_LENGTH = 300;
const MAX_WARNINGS = 3;

/** The first frame outside packages, as `file:line`. */
function placeIn(stack: string): string | undefined {
  const places = [...stack.matchAll(/^ *at (?:.*? \()?(.+?:\d+):\d+\)?$/gm)].map((match) => match[1] as string);
  return places.find((place) => !place.includes("node_modules/")) ?? places[0];
}

/** An error on one line, with its place. */
function summaryOf({ message, stack }: { readonly message: string; readonly stack: string }): string {
  const text = plainText(message).replace(/\s+/g, " ").trim();
  const place = placeIn(stack);
  return `${text.length > MAX_LINE_LENGTH ? `${text.slice(0, MAX_LINE_LENGTH)}…` : text}${place ? ` (${place})` : ""}`;
}

export function missingHandlers(notes: readonly TimedNote[]): string[] {
  const unserved = notes.filter((note) => note.type === "unserved");
  return [...new Set(unserved.map(({ operation }) => operation))].map((operation) => {
    const nodes = unserved.filter((note) => note.operation === operation).map(({ node }) => node);
    const have = byCount(nodes.length, "has", "have");
    const cure = "Clients choose among all nodes; for programs that differ, use `services`";
    return `${listOf(nodes)} ${have} no handler for \`${operation}\`, so its requests there got no reply. ${cure}`;
  });
}

/** What a hunt counts across its runs, although it fails none of them. */
export function findingsOf({ exits, unsettled }: ServicesResult): string[] {
  const crashes = exits
    .filter(({ isCrash }) => isCrash)
    .map((exit) => {
      const message = exit.message.replace(/\d[\d.:]*/g, (number) =>
        exit.message.includes(`code ${number}`) ? number : "N",
      );
      return `${exit.node.replace(/-\d+$/, "")} ${summaryOf({ ...exit, message })}`;
    });
  return [...new Set([...crashes, ...unsettled.map((place) => `a promise created at ${place} never settled`)])];
}

export class ServicesJudge implements TraceSink {
  readonly takesAnnotations = "lines";
  readonly #scenario: Scenario;
  readonly #names: readonly string[];
  readonly #allNotes: () => readonly TimedNote[];
  /** Older lines are dropped, except those that precede a failure. */
  #lines: LogLine[] = [];
  readonly #linesBefore = new Map<TimedNote, readonly LogLine[]>();
  #seenNotes = 0;
  #nowNs = 0;
  #isComplete = true;
  /** No call of `client` succeeded, so an ordinary error in `check` shows nothing new. */
  #wasUnreachable = false;

  constructor(scenario: Scenario, notes: () => readonly TimedNote[]) {
    this.#scenario = scenario;
    this.#names = [...scenario.world.nodes, ...outsiders(scenario.world)];
    this.#allNotes = notes;
  }

  event({ time }: TraceEvent): void {
    if (time > this.#nowNs) this.#keepLines();
    this.#nowNs = time;
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "log" || annotation.level === SOMETIMES) return;
    const node = this.#names[annotation.node] as string;
    this.#lines.push({ node, atNs: this.#nowNs, text: plainText(annotation.text.slice(0, MAX_LINE_LENGTH)) });
    if (this.#lines.length > 2 * LOG_LINES) this.#lines = this.#lines.slice(-LOG_LINES);
  }

  #keepLines(): void {
    const notes = this.#allNotes();
    for (; this.#seenNotes < notes.length; this.#seenNotes += 1) {
      const note = notes[this.#seenNotes] as TimedNote;
      if (note.type === "failed") this.#linesBefore.set(note, this.#lines.slice(-LOG_LINES));
    }
  }

  #notes<Type extends TimedNote["type"]>(type: Type): NoteOf<Type>[] {
    return this.#allNotes().filter((note): note is NoteOf<Type> => note.type === type);
  }

  get crashes(): number {
    return this.#notes("exit").filter(({ isCrash }) => isCrash).length;
  }

  /** The attempts of `check` that returned or threw. */
  get #checks(): (Failed | NoteOf<"passed">)[] {
    return this.#allNotes().flatMap((note) =>
      (note.type === "passed" || note.type === "failed") && note.stage === "check" ? [note] : [],
    );
  }

  #failure(stage: Failed["stage"]): Failed | undefined {
    if (stage !== "check") return this.#notes("failed").find((note) => note.stage === stage);
    const last = this.#checks.at(-1);
    return last?.type === "failed" && this.#isComplete ? last : undefined;
  }

  /** `own` are the results of the scenario's `expect`. Services have no invariants, so a pass of those is left out. */
  expectations(own: readonly ExpectationResult[], metrics: MetricValues, isComplete: boolean): ExpectationResult[] {
    this.#isComplete = isComplete;
    this.#wasUnreachable = (metrics["operations.invoked"] ?? 0) > 0 && metrics["operations.ok"] === 0;
    const test = this.#judgeTest(metrics["operations.invoked"] ?? 0, metrics["operations.ok"] ?? 0);
    return [...test, ...own.filter(({ name, verdict }) => name !== "invariants" || verdict === "fail")];
  }

  #judgeTest(invoked: number, succeeded: number): ExpectationResult[] {
    const always = this.#judgeAlways();
    if (this.#scenario.deployment?.test === undefined) {
      const detail = "The scenario has no `test` and no `expect`, so nothing was checked.";
      const isChecked = always.length > 0 || this.#scenario.expect.some(({ type }) => type !== "invariants");
      return isChecked ? always : [{ name: "test", verdict: "unknown", detail }];
    }
    const stages = this.#notes("loaded")[0]?.stages ?? [];
    if (!this.#notes("passed").some(({ stage }) => stage === "setup")) return [this.#judgeSetup(), ...always];
    const hasClient = stages.includes("client") || this.#failure("client") !== undefined;
    return [
      ...(hasClient ? [this.#judgeClient(invoked, succeeded)] : []),
      ...(stages.includes("check") ? [this.#judgeCheck()] : []),
      ...always,
    ];
  }

  #failed(note: Failed, context: string): ExpectationResult {
    const { stage: name, event, atNs } = note;
    return { name, verdict: "fail", detail: `${summaryOf(note)}, ${context}.`, event, atNs };
  }

  #unfinished(stage: TestStage): NoteOf<"unfinished"> | undefined {
    return this.#notes("unfinished").find((note) => note.stage === stage);
  }

  #judgeSetup(): ExpectationResult {
    const failure = this.#failure("setup") ?? this.#failure("client");
    if (failure !== undefined) return this.#failed(failure, "before any fault");
    const problem = this.#unfinished("setup") === undefined ? "never started" : "never returned";
    return { name: "setup", verdict: "unknown", detail: `It ${problem}, so no client ran and no fault started.` };
  }

  #judgeClient(invoked: number, succeeded: number): ExpectationResult {
    const name = "client";
    const failure = this.#failure(name);
    if (failure !== undefined) {
      const who = failure.call === undefined ? "" : `in ${failure.call} of ${failure.node} `;
      return this.#failed(failure, `${who}at ${formatInstant(failure.atNs)}`);
    }
    const calls = `${formatCount(succeeded)} of ${countOf(invoked, "call")} succeeded`;
    if (succeeded > 0) return { name, verdict: "pass", detail: `${calls}, and no assertion failed.` };
    const [error] = this.#errors();
    const why = error === undefined ? "" : ` ${countOf(error.count, "call")} threw ${error.message}.`;
    return { name, verdict: "unknown", detail: invoked === 0 ? "It was never called." : `${calls}.${why}` };
  }

  #judgeCheck(): ExpectationResult {
    const name = "check";
    const checks = this.#checks;
    const last = checks.at(-1);
    const attempts = checks.length === 1 ? "its only attempt" : `the last of ${formatCount(checks.length)} attempts`;
    if (!this.#isComplete && last?.type !== "passed")
      return { name, verdict: "unknown", detail: "The run ended early, before it had passed." };
    if (last?.type === "failed") {
      const isOpen = this.#wasUnreachable && !/^\w*AssertionError/.test(last.message);
      return { ...this.#failed(last, `in ${attempts}`), verdict: isOpen ? "unknown" : "fail" };
    }
    if (last !== undefined) {
      const attempt = checks.length === 1 ? "" : `, in attempt ${formatCount(checks.length)}`;
      return { name, verdict: "pass", detail: `It passed at ${formatInstant(last.atNs)}${attempt}.` };
    }
    const { reason } = this.#unfinished(name) ?? {};
    const detail = reason === undefined ? "It never returned." : `It never started: ${reason}. Increase \`duration\`.`;
    return { name, verdict: "unknown", detail };
  }

  #judgeAlways(): ExpectationResult[] {
    const failure = this.#failure("always");
    if (failure !== undefined) return [this.#failed(failure, `on ${failure.node} at ${formatInstant(failure.atNs)}`)];
    const count = this.#notes("evaluated").reduce((sum, note) => sum + note.count, 0);
    return count === 0 ? [] : [{ name: "always", verdict: "pass", detail: `It held in ${countOf(count, "call")}.` }];
  }

  #errors(): ServicesResult["errors"] {
    const counts = new Map<string, number>();
    for (const note of this.#notes("error").filter(({ isUncaught }) => !isUncaught))
      counts.set(summaryOf(note), (counts.get(summaryOf(note)) ?? 0) + 1);
    return [...counts].map(([message, count]) => ({ message, count })).sort((a, b) => b.count - a.count);
  }

  warnings(): string[] {
    const [crash] = this.#notes("exit").filter(({ isCrash }) => isCrash);
    const uncaught = this.#notes("error").filter(({ isUncaught }) => isUncaught);
    const hung = this.#unfinished("client")?.count ?? 0;
    const unsettled = this.#notes("unsettled").map(
      ({ count, place, node, sinceNs }) =>
        `${countOf(count, "promise")} created at ${place} never settled (on ${node}, since ${formatInstant(sinceNs)})`,
    );
    const unready = this.#notes("unready");
    const late = listOf(unready.map(({ node }) => node));
    const state = `${byCount(unready.length, "was", "were")} still down or not listening`;
    return [
      ...unready
        .slice(0, 1)
        .map(({ atNs }) => `${late} ${state} at ${formatInstant(atNs)}, so the test stopped waiting`),
      ...(crash === undefined
        ? []
        : [`${countOf(this.crashes, "process crash")}; first, ${crash.node} ${summaryOf(crash)}`]),
      ...uncaught
        .slice(0, 1)
        .map((one) => `the test did not catch ${countOf(uncaught.length, "error")}; first, ${summaryOf(one)}`),
      ...(hung === 0 ? [] : [`${countOf(hung, "call")} of \`client\` never returned`]),
      ...unsettled.slice(0, MAX_WARNINGS),
    ];
  }

  result(): ServicesResult {
    this.#keepLines();
    const failed = (["setup", "client", "check", "always"] as const).flatMap((stage) => this.#failure(stage) ?? []);
    const failureOf = (note: Failed): TestFailure => {
      const { stage: name, node, atNs, message, stack } = note;
      return { name, node, atNs, message, stack, logs: this.#linesBefore.get(note) ?? [] };
    };
    return {
      folder: this.#scenario.deployment?.folder ?? ".",
      unsettled: [...new Set(this.#notes("unsettled").map(({ place }) => place))],
      exits: this.#notes("exit").map(({ node, atNs, message, stack, isCrash }) => ({
        node,
        atNs,
        message,
        stack,
        isCrash,
      })),
      failures: failed.map(failureOf),
      errors: this.#errors(),
    };
  }
}
