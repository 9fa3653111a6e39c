/**
 * Finds log repairs for a run's timeline: a node handles a message, and replaces entries of its log with entries of
 * another term. It needs entries with a `term`, `view` or `epoch`.
 *
 * The logs are followed through the trace's `change` annotations. A change of type `log` keeps the first `from`
 * entries and appends `entries`, and one of type `set` replaces the whole field.
 */
import { countOf, formatCount } from "../../text/units.ts";
import type { Annotation, TraceEvent, TraceSink } from "../../trace/event.ts";
import { endpointName, termName, type Names } from "../names.ts";
import type { Moment } from "./moment.ts";

const MOST_REPAIRS = 3;

function termOf(entry: unknown): number | undefined {
  const { term, view, epoch } = Object(entry);
  return [term, view, epoch].find((value) => typeof value === "number");
}

export class LogRepairs implements TraceSink {
  readonly #names: Names;
  /** By node and field: the term of each entry. */
  readonly #logs = new Map<string, (number | undefined)[]>();
  readonly #steps: Moment[] = [];
  /** The latest delivery of a message. */
  readonly #delivery = { event: -1, timeNs: 0, from: -1, type: "" };

  constructor(names: Names) {
    this.#names = names;
  }

  event({ kind, id, time, peer, name }: TraceEvent): void {
    if (kind === "deliver") Object.assign(this.#delivery, { event: id, timeNs: time, from: peer, type: name });
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "change") return;
    for (const [field, change] of Object.entries(annotation.change)) {
      if (change.type === "set") this.#logs.delete(`${annotation.node} ${field}`);
      if (change.type !== "log") continue;

      const log = this.#logs.get(`${annotation.node} ${field}`) ?? [];
      const terms = change.entries.map(termOf);
      // An entry that keeps its term was updated in place.
      const dropped = log.slice(change.from).filter((term, index) => term !== undefined && term !== terms[index]);
      // A log that only became shorter may have lost its end in a crash.
      const hasConflict = terms.some(
        (term, index) => term !== undefined && term !== (log[change.from + index] ?? term),
      );

      log.length = change.from;
      for (const term of terms) log.push(term);
      this.#logs.set(`${annotation.node} ${field}`, log);
      if (hasConflict && annotation.event === this.#delivery.event) this.#note(annotation.node, dropped, change.from);
    }
  }

  #note(node: number, terms: readonly unknown[], keptEntries: number): void {
    const { event, timeNs, from, type } = this.#delivery;
    const names = this.#names;
    const entries = terms.length === 1 ? "1 log entry" : `${formatCount(terms.length)} log entries`;
    const term = new Set(terms).size === 1 ? ` of ${termName(names)} ${terms[0]}` : "";
    const text = `${endpointName(node, names)} replaces ${entries}${term} on ${type} from ${endpointName(from, names)}`;
    this.#steps.push({
      event,
      timeNs,
      kind: "node",
      text,
      details: [`it keeps its log up to index ${keptEntries}`],
      isDetail: true,
    });
  }

  /**
   * Steps for the first few repairs, except those at the times `reportedNs`, which the protocol reports itself.
   * `keptAll`: it is known that no acknowledged write was lost.
   */
  stepsBesides(reportedNs: readonly number[], keptAll: boolean): Moment[] {
    const unreported = this.#steps.filter(({ timeNs }) => !reportedNs.includes(timeNs));
    return unreported.slice(0, MOST_REPAIRS).map((step, index) => {
      const isLastShown = index === MOST_REPAIRS - 1 && unreported.length > MOST_REPAIRS;
      const rest = isLastShown ? ` (and ${countOf(unreported.length - MOST_REPAIRS, "later repair")})` : "";
      return { ...step, text: step.text + rest + (keptAll && index === 0 ? "; no acknowledged write is lost" : "") };
    });
  }
}
