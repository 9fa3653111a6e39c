/**
 * The timeline's items for the events that a protocol emits. An event gets an item if
 *
 * 1. the protocol's `timeline` has a sentence for it;
 * 2. or one of the protocol's metrics declares it harmful, such as a job that ran twice;
 * 3. or the protocol has no `timeline`, and the event first occurs after a fault.
 *
 * Repeats of one event are folded by an `EventSeries`, of which there is one for each period. Period 0 is the time
 * before the first fault, and each fault starts the next. A "detail" is an item that the default report leaves out.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { EventMetric, Observer } from "../../metrics/declared.ts";
import type { MetricsConfig } from "../../metrics/index.ts";
import { partOf } from "../../record/leaders.ts";
import { countOf } from "../../text/units.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { withConsequence } from "../free-text.ts";
import { describeEmitted, timelineText, type Meanings, type Timeline } from "../meaning.ts";
import { endpointName, type Names } from "../names.ts";
import { listOf } from "../value.ts";
import { EventSeries, MOST_ALIKE } from "./folds.ts";
import { isOfLeaders } from "./leaders.ts";
import { COLLECTED_MOMENTS, type Moment } from "./moment.ts";

/** What the list needs of a protocol. All of it is optional, because a trace may come without its protocol. */
export interface Declarations extends Pick<MetricsConfig, "declared" | "refusals" | "ownOperations"> {
  readonly timeline?: Timeline | undefined;
  readonly meanings?: Meanings | undefined;
  /** The protocol declares no `timeline`, so its events get a step if they first occur after a fault. */
  readonly showsNewEvents?: boolean;
  /** It is a counter that may apply one update twice. */
  readonly mayOvercount?: boolean;
  /** Its accepted work is accounted for, so a false detection is not its outcome. */
  readonly hasWork?: boolean;
}

type Emitted = Pick<TraceEvent, "id" | "time" | "node" | "name" | "data">;

/** The severity of a harmful event's item. */
const HARMFUL = 1;
/** A live session keeps so many series in each map. */
const MAX_LIVE_SERIES = COLLECTED_MOMENTS / 4;

/** By the event of a failure detector's decision: the field that names the member. */
export function detectionsOf({ declared = {}, timeline = {}, hasWork }: Declarations): Map<string, string> {
  const memberFields = new Map<string, string>();
  if (hasWork) return memberFields;

  for (const { event, detects } of Object.values(declared)) {
    if (detects !== undefined && timeline[event]?.kind === "decision") memberFields.set(event, detects);
  }
  return memberFields;
}

export class DeclaredSteps {
  // `RunSteps` sets these four.

  /** The current period. */
  period = 0;
  /** A live session also starts a period for its details at each operation. Otherwise this stays 0. */
  detailPeriod = 0;
  takesDetails = true;
  /** Events that the timeline calls `routine` are then no details, and do not fold into one item. */
  showsRoutine = false;

  /**
   * The items of elections and decisions, without folding. Undefined unless the constructor's `keepsUnfolded` is set.
   */
  readonly unfoldedDecisions: Moment[] | undefined;

  readonly #names: Names;
  readonly #timeline: Timeline;
  readonly #declarations: Declarations;
  readonly #harmfulEvents: ReadonlySet<string>;
  /** The events that never count as new: periodic measurements, and those that occurred before the first fault. */
  readonly #knownEvents: Set<string>;
  /** The result of `detectionsOf`. */
  readonly #memberFields: ReadonlyMap<string, string>;
  /** The observers that derive harmful events. Each gets its memory when it is first called. */
  readonly #observers: ReadonlySet<Observer>;
  readonly #observerMemories = new Map<Observer, unknown>();
  /** By name: the nodes and clients whose processes are alive. */
  readonly #aliveEndpoints = new Map<string, "running" | "only paused">();

  /** By period and event. */
  readonly #series = new Map<string, EventSeries>();
  /** The same for the events that only a small run shows. */
  readonly #detailSeries = new Map<string, EventSeries>();
  /** The events of one instant that share an item, by their sentence without the values of `groupBy`. */
  readonly #groups = new Map<string, { readonly item: Moment; readonly values: string[] }>();
  #groupsTimeNs = 0;

  constructor(names: Names, declarations: Declarations, keepsUnfolded: boolean) {
    this.#names = names;
    this.#declarations = declarations;
    this.#timeline = declarations.timeline ?? {};
    this.unfoldedDecisions = keepsUnfolded ? [] : undefined;
    this.#memberFields = detectionsOf(declarations);

    const metrics = Object.values(declarations.declared ?? {});
    const harmMetrics = metrics.filter(countsHarmfulEvents);
    this.#harmfulEvents = new Set(harmMetrics.map(({ event }) => event));
    this.#observers = new Set(harmMetrics.flatMap(({ derivedBy }) => derivedBy ?? []));
    this.#knownEvents = new Set(metrics.filter(isGauge).map(({ event }) => event));
  }

  /** A node or client has booted, paused, resumed or crashed. */
  follow(event: TraceEvent): void {
    const name = endpointName(event.node, this.#names);
    if (event.kind === "crash") {
      this.#aliveEndpoints.delete(name);
      this.#runObservers(event);
    } else {
      this.#aliveEndpoints.set(name, event.kind === "pause" ? "only paused" : "running");
    }
  }

  emit(event: TraceEvent): void {
    const { name } = event;
    this.#runObservers(event);

    if (Object.hasOwn(this.#timeline, name)) this.#addFromTimeline(event);
    else if (this.#harmfulEvents.has(name)) this.addOnce(event, name, () => this.#describe(event), HARMFUL);
    else if (this.#declarations.showsNewEvents) this.#addIfNew(event);
  }

  #addIfNew(event: TraceEvent): void {
    const { name } = event;
    if (this.#knownEvents.has(name)) return;

    const isNoteworthy = this.period > 0 && partOf(name) === "" && !isOfLeaders(name);
    if (isNoteworthy) this.addOnce(event, name, () => this.#describe(event));
    else this.#knownEvents.add(name);
  }

  /** Gives an event one item for each period, with a count. Only the first occurrence is worded. */
  addOnce({ id, time }: Pick<Emitted, "id" | "time">, name: string, describe: () => string, severity?: number): void {
    const key = `${this.period} ${name}`;
    const text = this.#series.has(key) ? "" : describe();
    const item: Moment = { timeNs: time, event: id, kind: "node", text, severity };
    this.#findOrAddSeries(this.#series, key, true).add(item, "", "");
  }

  #describe(event: Emitted): string {
    const meanings = this.#declarations.meanings ?? {};
    return describeEmitted(event, this.#names, { meanings, timeline: this.#timeline });
  }

  // Events that have a sentence in the protocol's `timeline`.

  #addFromTimeline(event: Emitted): void {
    const { id, time, node, name, data } = event;
    const { kind: effect, groupBy, detail, routine } = this.#timeline[name]!;
    const isHarm = this.#harmfulEvents.has(name);
    const isDetail = detail === true && !isHarm;
    const isRoutine = routine === true && !isHarm && !this.showsRoutine;
    if (isDetail && !this.takesDetails) return;

    const source = endpointName(node, this.#names);
    const sentence = timelineText(this.#timeline, name, data, source);
    if (sentence === undefined) return;

    const falseAlarm = this.#falseAlarmClause(event);
    const item: Moment = {
      timeNs: time,
      event: id,
      kind: effect === "election" || effect === "decision" ? "leader" : "node",
      effect,
      text: sentence + falseAlarm,
      isDetail: isDetail || isRoutine,
      severity: isHarm || falseAlarm !== "" ? HARMFUL : undefined,
    };
    if (groupBy !== undefined && this.#mergeIntoGroup(item, event, groupBy)) return;
    if (item.kind === "leader") this.unfoldedDecisions?.push(item);

    const key = `${this.period} ${isDetail ? this.detailPeriod : ""} ${name}`;
    const series = this.#findOrAddSeries(isDetail ? this.#detailSeries : this.#series, key, isRoutine);
    const textWithoutSource = timelineText(this.#timeline, name, data, "") + falseAlarm;
    series.add(item, textWithoutSource, source);
  }

  /**
   * Events of one instant that differ only in `field` share the first one's item, whose sentence then lists all their
   * values. Returns false for that first event.
   */
  #mergeIntoGroup(item: Moment, { name, node, data }: Emitted, field: string): boolean {
    if (item.timeNs !== this.#groupsTimeNs) this.#groups.clear();
    this.#groupsTimeNs = item.timeNs;

    const source = endpointName(node, this.#names);
    const sentenceWith = (fieldText: string): string | undefined =>
      timelineText(this.#timeline, name, { ...Object(data), [field]: fieldText }, source);
    const key = sentenceWith("") ?? "";
    const value = String(Object(data)[field]);

    const group = this.#groups.get(key);
    if (group === undefined) {
      this.#groups.set(key, { item, values: [value] });
      return false;
    }

    const { values } = group;
    values.push(value);
    const shown = values.length > MOST_ALIKE ? [values[0]!, countOf(values.length - 1, `other ${field}`)] : values;
    Object.assign(group.item, { text: sentenceWith(listOf(shown)) ?? key });
    return true;
  }

  /** The clause for a failure detector's decision about a member that is alive. Otherwise it is empty. */
  #falseAlarmClause({ name, data }: Emitted): string {
    const field = this.#memberFields.get(name);
    if (field === undefined) return "";

    const member = String(Object(data)[field]);
    const status = this.#aliveEndpoints.get(member);
    return status === undefined ? "" : `, although ${member} is ${status}`;
  }

  // Events that observers derive.

  #runObservers(event: TraceEvent): void {
    try {
      for (const observer of this.#observers) this.#runObserver(observer, event);
    } catch {
      // The run's report warns of an observer that throws.
    }
  }

  /** `event` is an emitted event or a crash. */
  #runObserver(observer: Observer, event: TraceEvent): void {
    const { kind, name, data, time, node } = event;
    if (kind === "emit" && !Object.hasOwn(observer.onEvent, name)) return;

    const memory = getOrAdd(this.#observerMemories, observer, () => observer.begin());
    const emit = (derivedName: string, fields?: unknown): void => this.#addDerived(derivedName, fields, event);
    const observation = { timeNs: time, source: node, emit };

    if (kind === "crash") observer.onCrash?.(memory, observation);
    else observer.onEvent[name]?.(memory, data, observation);
  }

  #addDerived(name: string, data: unknown, origin: TraceEvent): void {
    if (!this.#harmfulEvents.has(name)) return;
    const derived = { id: origin.id, time: origin.time, node: origin.node, name, data };
    if (Object.hasOwn(this.#timeline, name)) return this.#addFromTimeline(derived);

    // Without a declared meaning, it is worded as a consequence of the emitted event.
    const standsAlone = origin.kind !== "emit" || Object.hasOwn(this.#declarations.meanings ?? {}, name);
    const describe = (): string =>
      standsAlone ? this.#describe(derived) : withConsequence(this.#describe(origin), name);
    this.addOnce(derived, name, describe, HARMFUL);
  }

  // Folding.

  #findOrAddSeries(seriesByKey: Map<string, EventSeries>, key: string, foldsIntoOne: boolean): EventSeries {
    if (!seriesByKey.has(key)) seriesByKey.set(key, new EventSeries(foldsIntoOne));

    // Only a live session has so many, and it shows its latest items.
    const isLive = this.detailPeriod > 0;
    if (isLive && seriesByKey.size > MAX_LIVE_SERIES) {
      const [oldestKey] = seriesByKey.keys();
      seriesByKey.delete(oldestKey!);
    }
    return seriesByKey.get(key)!;
  }

  /** The folded items. */
  steps(hasFewOperations: boolean): Moment[] {
    const detailSeries = this.takesDetails ? this.#detailSeries.values() : [];
    const items = [...this.#series.values(), ...detailSeries].flatMap((series) => series.steps(hasFewOperations));

    // The sentence of a derived harm includes that of its origin, so a detail for the same event would repeat it.
    const eventsWithHarm = new Set(items.filter(({ severity }) => severity).map(({ event }) => event));
    return items.filter(({ isDetail, event }) => !(isDetail && eventsWithHarm.has(event)));
  }
}

const countsHarmfulEvents = ({ harm, field, kind = "count" }: EventMetric): boolean =>
  harm === true && !field && kind === "count";

const isGauge = ({ kind, gauge }: EventMetric): boolean => kind === "gauge" || gauge !== undefined;
