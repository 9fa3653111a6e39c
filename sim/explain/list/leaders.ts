/**
 * The timeline's items for elections, step-downs, and terms that no node wins. They come from the conventional events,
 * such as `election.started`, so a protocol need not declare them. Without those events, they come from the nodes'
 * `role`.
 *
 * Each part of a system, such as a shard, has its own elections, and the protocol itself is the part "". Items are kept
 * by period, and each period's items are folded together. Period 0 is the time before the first fault, and each fault
 * starts the next.
 */
import { groupBy } from "../../data/group-by.ts";
import { addTo, getOrAdd } from "../../data/maps.ts";
import { maxOf } from "../../data/sum.ts";
import { ELECTED, partOf, PROMOTED, withinPart } from "../../record/leaders.ts";
import { formatInstant } from "../../text/times.ts";
import { byCount, countOf } from "../../text/units.ts";
import type { Annotation, TraceEvent } from "../../trace/event.ts";
import { isObserved } from "../../trace/service-names.ts";
import { timelineText, type Timeline } from "../meaning.ts";
import { endpointName, roleName, termName, type Names } from "../names.ts";
import { listOf } from "../value.ts";
import { leaderSteps, MOST_ALIKE } from "./folds.ts";
import type { Moment } from "./moment.ts";
import { StepDowns } from "./step-downs.ts";

const STARTED = "election.started";
const LEADERSHIP_EVENTS = new Set([STARTED, ELECTED, PROMOTED, "leader.stepped-down", "primary.stepped-down"]);

export const isOfLeaders = (event: string): boolean => LEADERSHIP_EVENTS.has(withinPart(event));

interface Term {
  /** The first event in this term, and its time and period. */
  readonly event: number;
  readonly timeNs: number;
  readonly period: number;
  readonly candidates: number[];
  /** The time of the term's last event. A partitioned node may reach the term much later than the first. */
  lastNs: number;
  isWon: boolean;
}

/** The elections of one part. */
interface PartHistory {
  readonly itemsByPeriod: Map<number, Moment[]>;
  /** By the term's number, in order of their start. */
  readonly terms: Map<unknown, Term>;
  /** Set only if it came before the first fault. */
  firstElection?: Moment;
}

export class LeaderSteps {
  /** Every item, without folding. Undefined unless the constructor's `keepsUnfolded` is set. */
  unfolded: Moment[] | undefined;
  readonly stepDowns: StepDowns;
  /** By part: its latest leader. The protocol itself is left out. */
  readonly ofParts = new Map<string, string>();
  /** The events that began the terms in which the vote was split. Only a run's result has them. */
  splitVotes: ReadonlySet<number> = new Set();

  readonly #names: Names;
  readonly #timeline: Timeline;
  readonly #parts = new Map<string, PartHistory>();
  /** Until the protocol emits a won election, the leader is inferred from the roles that its nodes show. */
  #emitsElections = false;
  #hasItemsFromRoles = false;

  constructor(names: Names, timeline: Timeline, keepsUnfolded: boolean, hasDetails: boolean) {
    this.#names = names;
    this.#timeline = timeline;
    this.stepDowns = new StepDowns(names, hasDetails);
    this.unfolded = keepsUnfolded ? [] : undefined;
  }

  /** Takes an emitted event. If that is a step-down which deserves an item, it adds one and returns true. */
  stepDown(event: TraceEvent, period: number): boolean {
    const causeClause = this.stepDowns.event(event);
    if (causeClause === undefined) return false;

    const { name, data, node, id, time } = event;
    const leader = endpointName(node, this.#names);
    const predicate = isObserved(data) ? "is no longer seen to lead" : "steps down";
    const sentence = timelineText(this.#timeline, name, data, leader) ?? `${leader} ${predicate}`;
    this.#addItem({ timeNs: time, event: id, kind: "node", effect: "stepDown", text: sentence + causeClause }, period);
    return true;
  }

  /** Takes any other emitted event. */
  emit(event: TraceEvent, period: number): void {
    const type = withinPart(event.name);
    if (type === STARTED || type === ELECTED) this.#recordTerm(event, type === ELECTED, period);

    // If the protocol words the event itself, `DeclaredSteps` adds its item.
    if (Object.hasOwn(this.#timeline, event.name)) return;
    if (type === ELECTED) this.#onElected(event, period);
    else if (type === PROMOTED) this.#onPromoted(event, period);
  }

  #recordTerm({ name, data, node, id, time }: TraceEvent, isWon: boolean, period: number): void {
    const termNumber: unknown = Object(data).term;
    if (termNumber === undefined) return;

    const { terms } = this.#historyOf(partOf(name));
    const term = getOrAdd(terms, termNumber, () => ({
      event: id,
      timeNs: time,
      period,
      candidates: [],
      lastNs: time,
      isWon: false,
    }));
    term.candidates.push(node);
    term.lastNs = time;
    if (isWon) term.isWon = true;
  }

  #onElected({ name, data, node, id, time }: TraceEvent, period: number): void {
    const part = partOf(name) || undefined;
    if (name === ELECTED && !this.#emitsElections) {
      this.#emitsElections = true;
      if (this.#hasItemsFromRoles) this.#discardItemsFromRoles();
    }

    const leader = endpointName(node, this.#names);
    const text = isObserved(data) ? `${leader} is seen to lead` : this.#electionText(leader, Object(data).term, part);
    this.#addElection(leader, { timeNs: time, event: id, kind: "leader", effect: "election", part, text }, period);
  }

  #onPromoted({ name, data, node, id, time }: TraceEvent, period: number): void {
    const part = partOf(name) || undefined;
    // In traces of earlier versions the controller emits a promotion, and names the promoted node in `primary`.
    const { primary } = Object(data);
    const leader = typeof primary === "string" ? primary : endpointName(node, this.#names);

    const text = part ? `${leader} is promoted to primary of ${part}` : `${leader} is promoted to primary`;
    this.#addElection(leader, { timeNs: time, event: id, kind: "leader", effect: "election", part, text }, period);
  }

  /** Takes a change to a node's state. */
  change({ change, node, event }: Extract<Annotation, { type: "change" }>, timeNs: number, period: number): void {
    this.stepDowns.change(event, change);

    const { role } = change;
    const becomesLeader = role?.type === "set" && role.value === "leader";
    if (this.#emitsElections || !becomesLeader) return;

    this.#hasItemsFromRoles = true;
    const leader = endpointName(node, this.#names);
    const text = `${leader} becomes leader`;
    this.#addElection(leader, { timeNs, event, kind: "leader", effect: "election", text }, period);
  }

  /** Removes the protocol's own items so far. Those of other parts stay. */
  #discardItemsFromRoles(): void {
    const { terms } = this.#historyOf("");
    this.#parts.set("", { itemsByPeriod: new Map(), terms });
    this.unfolded = this.unfolded?.filter(({ part }) => part !== undefined);
  }

  #electionText(leader: string, term: number | undefined, part: string | undefined): string {
    const names = this.#names;
    const inTerm = term === undefined ? "" : ` in ${termName(names)} ${term}`;
    if (part) return `${leader} is elected leader of the ${part} group${inTerm}`;

    // Roles other than Raft's may rotate without a vote.
    const verb = names.drawn?.roleNames === undefined ? "is elected" : "becomes";
    return `${leader} ${verb} ${roleName("leader", names)}${inTerm}`;
  }

  #addElection(leader: string, item: Moment, period: number): void {
    if (period === 0) this.#historyOf(item.part).firstElection ??= item;
    if (item.part !== undefined) this.ofParts.set(item.part, leader);
    this.#addItem(item, period);
  }

  #addItem(item: Moment, period: number): void {
    const { itemsByPeriod } = this.#historyOf(item.part);
    addTo(itemsByPeriod, period, item);
    this.unfolded?.push(item);
  }

  #historyOf(part = ""): PartHistory {
    return getOrAdd(this.#parts, part, () => ({ itemsByPeriod: new Map(), terms: new Map() }));
  }

  /** The folded items. */
  steps(isSmallRun: boolean, isRoutine: (election: Moment) => boolean, violationNs?: number): Moment[] {
    const steps: Moment[] = [];
    for (const [part, history] of this.#parts) {
      for (const [period, items] of history.itemsByPeriod) {
        const folded = leaderSteps(items, violationNs);
        // A single election before the faults is usually a detail. That of a part appears only in a small run.
        const isPlainStartUp = period === 0 && folded.length <= 1;
        for (const item of folded) {
          if (!isPlainStartUp) steps.push(item);
          else if (part === "") steps.push({ ...item, isDetail: isRoutine(item) });
          else if (isSmallRun) steps.push({ ...item, isDetail: true });
        }
      }
      steps.push(...this.#failedElections(part, history));
    }
    return steps;
  }

  /** One item for each period with terms that no node won. */
  #failedElections(part: string, { terms, firstElection }: PartHistory): Moment[] {
    // The newest term may still be won, and failures during the start-up are normal.
    const decided = [...terms.values()].slice(0, -1);
    const startUpEnd = firstElection?.event ?? -1;
    const failed = decided.filter(({ isWon, event }) => !isWon && event > startUpEnd);

    return Array.from(groupBy(failed, ({ period }) => period).values(), (periodTerms) => {
      const { event, timeNs } = periodTerms[0]!;
      return { event, timeNs, kind: "node", text: this.#failedElectionsText(part, periodTerms) };
    });
  }

  #failedElectionsText(part: string, terms: readonly Term[]): string {
    const nodes = [...new Set(terms.flatMap(({ candidates }) => candidates))].sort((a, b) => a - b);
    const names = nodes.map((node) => endpointName(node, this.#names));
    const candidates = names.length > MOST_ALIKE ? countOf(names.length, "node") : listOf(names);

    const inGroup = part === "" ? "" : ` in the ${part} group`;
    const elections = (terms.length === 1 ? "an election" : countOf(terms.length, "election")) + inGroup;
    const splitCount = terms.filter(({ event }) => this.splitVotes.has(event)).length;

    // The time span covers every candidacy that is counted. One split vote is one moment.
    const end = formatInstant(maxOf(terms, ({ lastNs }) => lastNs, 0));
    const isOneMoment = terms.length === 1 && (splitCount === 1 || end === formatInstant(terms[0]!.timeNs));
    const until = isOneMoment ? "" : `, until ${end}`;

    if (splitCount === terms.length) return `${candidates} split the vote in ${elections}${until}`;

    const splits = splitCount > 0 ? ` (${countOf(splitCount, "split vote")})` : "";
    // Several candidates may stand in one term, and the metric `elections.started` counts each.
    const startCount = terms.flatMap((term) => term.candidates).length;
    const inTerms = `${countOf(startCount, "election")}${inGroup} in ${countOf(terms.length, termName(this.#names))}`;
    const started = terms.length > 1 && startCount > terms.length ? inTerms : elections;
    return `${candidates} ${byCount(names.length, "starts", "start")} ${started} that no node wins${splits}${until}`;
  }
}
