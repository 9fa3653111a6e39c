/**
 * Steps of an explanation that come from what nodes reported: protocol events, log lines, and database statements.
 *
 * A `Report` is an emitted event, or a line of text if its name is "". One with a `receiver` is an HTTP message.
 * One with an `origin` was not emitted by a node, but derived from that original event by an observer.
 *
 * An *identifier* is a word such as `order-17`, and its *history* is the reports that mention it.
 */
import { mentionsIn, tokensOf, withConsequence } from "../free-text.ts";
import { describeEmitted } from "../meaning.ts";
import { endpointName } from "../names.ts";
import { shortenMiddle } from "../../text/shorten.ts";
import type { StatementRow } from "../services/statements.ts";
import { mentionsOf } from "./calls.ts";
import type { RunFacts, Step } from "./step.ts";
import type { Report, Survey } from "./survey.ts";

/** Events that get no step here: the run's timeline has a better sentence for them, or they only sample a number. */
const ROUTINE_EVENTS = /(^|\/)(election\.won|primary\.promoted|test\.\w+)$|\/entry\.committed$|\.(measured|sampled)$/;
/** An identifier that occurs more often is probably a key or a partition, whose history would explain nothing. */
const MOST_MENTIONS = 60;

export class Reports {
  readonly #survey: Survey;
  readonly #facts: RunFacts;
  readonly #endpoints: ReadonlySet<string>;

  constructor(survey: Survey, facts: RunFacts) {
    this.#survey = survey;
    this.#facts = facts;
    this.#endpoints = new Set([...survey.header.nodes, ...survey.header.clients]);
  }

  stepOf(report: Report, suffix = "", kind: Step["kind"] = "event"): Step {
    const { event, timeNs, name, data } = report;
    const mentions = name === "" ? mentionsIn(data as string) : mentionsOf(report);
    return { event, timeNs, kind, text: this.#describe(report) + suffix, mentions };
  }

  /** What happened earlier to the job, workflow or record that a report is about. */
  historyOf(report: Report): Step[] {
    // A derived event has few fields, so those of its origin count too.
    const allFields = { ...Object(report.origin?.data), ...Object(report.data) };
    const fields = Object.entries(allFields).filter(([field, value]) => this.#isIdentifier(field, value));
    const histories = fields.map(([field, value]) =>
      this.#survey.reports.filter(({ data }) => typeof data === "object" && Object(data)[field] === value),
    );

    const history = histories.filter(({ length }) => length <= MOST_MENTIONS).sort((a, b) => b.length - a.length)[0];
    const earlier = history?.filter((other) => other !== report && other.event <= report.event) ?? [];

    return this.#rarestFirst(earlier).map((other) => {
      const sameName = earlier.filter(({ name }) => name === other.name);
      if (sameName.length <= 2) return this.stepOf(other);
      return this.stepOf(other, other === sameName[0] ? ` (${sameName.length} times in all)` : " (the last time)");
    });
  }

  /** Steps for the reports up to the event `upTo` that mention an identifier among `names`, the words of a failure. */
  mentioning(names: readonly string[], upTo: number): Step[] {
    const earlier = this.#survey.reports.filter(({ event, name }) => event <= upTo && !ROUTINE_EVENTS.test(name));
    const histories = this.#identifiersIn(names).map((identifier) =>
      earlier.filter((report) => hasIdentifier(report, identifier)),
    );
    const history = histories.find(({ length }) => length > 0 && length <= MOST_MENTIONS) ?? [];
    return this.#rarestFirst(history).map((report) => this.stepOf(report));
  }

  /** The last log lines and statements before a failure. */
  lastOutput(names: readonly string[], upTo: number): Step[] {
    const { reports, statements, times } = this.#survey;
    const lines = reports.filter((report) => isLogLine(report) && report.event <= upTo).slice(-2);
    const lineSteps = this.#survey.header.protocol === "services" ? lines.map((line) => this.stepOf(line)) : [];

    // Prefer the statements that mention one of the failure's identifiers, if there are several.
    const identifiers = this.#identifiersIn(names);
    const rows = statements?.before(times[upTo] ?? Infinity, 200).rows.filter((row) => !isBoilerplate(row)) ?? [];
    const mentioning = rows.filter((row) =>
      tokensOf(`${row.statement} ${row.reply}`).some((token) => identifiers.includes(token)),
    );
    const lastRows = onTablesThatAreRead(mentioning.length > 1 ? mentioning : rows).slice(-5);
    const statementSteps = lastRows.map(({ event, timeNs, type, between, text }): Step => {
      const prefix = type === "event" ? "" : `${between}: `;
      return { event, timeNs, kind: "event", text: prefix + shortened(text) };
    });
    return [...lineSteps, ...statementSteps];
  }

  /**
   * Whether a report is worth a step. Measurements are not, and a derived event is only if a metric counts it as
   * harm.
   */
  #isNotable({ name, origin }: Report): boolean {
    const metrics = Object.values(this.#facts.metrics.declared ?? {}).filter(({ event }) => event === name);
    if (ROUTINE_EVENTS.test(name) || metrics.some(({ kind, gauge }) => kind === "gauge" || gauge !== undefined)) {
      return false;
    }
    return origin === undefined || metrics.some(({ harm }) => harm === true || harm === "tolerated");
  }

  /** At most five notable reports: lines of text first, and then the rarest events. Among equals, the latest is first. */
  #rarestFirst(reports: readonly Report[]): Report[] {
    const count = ({ name }: Report): number => this.#survey.emitted.get(name)?.length ?? 0;
    const notable = reports.filter((report) => this.#isNotable(report));

    // If an event repeats, its first and last occurrences are enough to show that.
    const firstAndLast = notable.filter((report) => {
      const sameName = notable.filter(({ name }) => name === report.name);
      return report.name === "" || report === sameName[0] || report === sameName.at(-1);
    });

    const rank = (report: Report): number => {
      if (report.name !== "") return count(report);
      // The same line from two nodes, or at two times, may show a duplicate.
      const isRepeated = notable.some((other) => other !== report && other.data === report.data);
      return isRepeated ? -2 : -1;
    };
    return firstAndLast.sort((a, b) => rank(a) - rank(b) || b.event - a.event).slice(0, 5);
  }

  /** A number in an id field, or a word with a digit that is not the name of a node or a client. */
  #isIdentifier(field: string, value: unknown): boolean {
    if (typeof value === "number") return /^(id|job|execution)$/.test(field);
    return typeof value === "string" && /^\S*\d\S*$/.test(value) && !this.#endpoints.has(value);
  }

  /**
   * The identifiers among these words. A number, a duration, a source line such as `a.ts:3` and a node's name are
   * none.
   */
  #identifiersIn(names: readonly string[]): string[] {
    const isPlain = (token: string): boolean => /^[\d.,]+([mµun]?s|%)?$|\.[cm]?[jt]s:/.test(token);
    return names.filter((token) => !isPlain(token) && this.#isIdentifier("", token));
  }

  #describe(report: Report): string {
    const { name, node, data, receiver, origin, outcome } = report;
    const { header } = this.#survey;
    const { metrics, declarations } = this.#facts;
    const { meanings = {}, timeline } = declarations;
    const nodeName = endpointName(node, header);

    if (receiver !== undefined) {
      return shortened(`${nodeName}→${endpointName(receiver, header)} HTTP ${data as string}`);
    }
    if (name === "") return `${nodeName} logs “${shortened(data as string)}”`;
    if (origin !== undefined && !Object.hasOwn(meanings, name)) return withConsequence(this.#describe(origin), name);

    const durationMetrics = Object.values(metrics.declared ?? {}).filter(
      (metric) => metric.event === name && metric.unit === "duration",
    );
    const more = outcome === undefined || "outcome" in Object(data) ? [] : [`outcome ${outcome}`];
    return describeEmitted(report, header, {
      meanings,
      timeline,
      durations: durationMetrics.map(({ field }) => field),
      more,
    });
  }
}

/** In a line of text, it must be a whole word, or a whole part of a path. In an event, it must be a field's value. */
function hasIdentifier({ name, data }: Report, identifier: string): boolean {
  if (name !== "") return Object.values(Object(data)).includes(identifier);
  const line = data as string;
  return line.includes(identifier) && tokensOf(line).some((token) => `/${token}/`.includes(`/${identifier}/`));
}

const isLogLine = ({ name, receiver }: Report): boolean => name === "" && receiver === undefined;

const tableOf = (row: StatementRow): string | undefined => /\b(?:from|update|into) (\S+)/i.exec(row.statement)?.[1];
const isSelect = ({ type, statement }: StatementRow): boolean => type === "request" && /^select/i.test(statement);

/**
 * Keeps the statements on tables that some `select` reads, because a race needs a read. If only selects would
 * remain, it keeps all statements.
 */
function onTablesThatAreRead(rows: readonly StatementRow[]): readonly StatementRow[] {
  const read = new Set(rows.filter(isSelect).map(tableOf));
  const kept = rows.filter((row) => read.has(tableOf(row)));
  return kept.every(isSelect) ? rows : kept;
}

/** A `begin` or `commit` that had no problem. */
const isBoilerplate = ({ type, statement, trouble }: StatementRow): boolean =>
  type === "request" && trouble === undefined && /^(begin|commit)\b[^(]*$/i.test(statement);

const shortened = (text: string): string => shortenMiddle(text, 80, 45);
