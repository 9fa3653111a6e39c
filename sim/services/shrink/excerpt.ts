/**
 * Builds excerpts: scenarios with only some calls of a failing run, and the faults that affected them. Without the
 * other calls, connections are cold and latencies differ, so a fault at a fixed time misses. It is tied to the
 * statement that it affected instead: `at: 3.2s` becomes a `when` for that statement, with `nth` recounted among
 * the remaining calls.
 *
 * The target `emitter` is the instance at which a fault's `when` occurs. The suspects are the calls that explain the
 * failure. A request's `operation` is the call that caused it, or -1 for background work. A request's `step` is the
 * point at which a fault starts, such as when it is `sent` or `received`. The entry point is `of`.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { ms } from "../../kernel/time.ts";
import type { RequestRecord, RequestStep } from "../../runtime/process.ts";
import { anyStep } from "../../scenario/services/steps.ts";
import { parseTrigger, RECOVERY, triggerText } from "../../scenario/services/triggers.ts";
import { faultsOf, timeText, without, withFaults, type Fields, type ScenarioData } from "../../campaign/shrink/data.ts";
import type { Call, Emission, Evidence } from "./evidence.ts";
import { latestOf } from "./service-times.ts";
import { asItStruck, kindOf } from "../../campaign/shrink/kinds.ts";
import type { Observation, ObservedFault } from "../../campaign/shrink/observe.ts";

/** One occurrence of a fault. */
interface Occurrence extends ObservedFault {
  /** The fault's index in the scenario's `faults`. */
  readonly position: number;
  readonly fault: Fields;
  readonly endNs: number;
}

/** A fault of the excerpt. If it has `when`, it waits for that event from the start of `call`. */
interface Planned {
  readonly atNs: number;
  readonly fields: Fields;
  readonly call?: Call | undefined;
}

export interface Choice {
  readonly calls: readonly Call[];
  /**
   * With `tied`, each fault waits for the statement that it affected, where possible. With `timed`, a fault keeps its
   * fixed time, or the event that it waited for.
   */
  readonly faults: "none" | "tied" | "timed";
  /** How long after a call has ended a fault may still affect its work. */
  readonly reachNs?: number;
}

/** An excerpt's first call or fault comes at most this long after its start. */
const LEAD_NS = ms(100);
/** A statement may come this much later in the excerpt. */
const SLACK_NS = ms(1_500);
/** The bounds on the length of a partition that `#delay` creates. */
const DELAY_NS = { min: ms(250), max: ms(10_000) };

const roundedUp = (ns: number, unit: number): number => Math.ceil(ns / unit) * unit;
const stopsProcess = (kind: string): boolean => kind === "pause" || kind === "stop" || hasEffect(kind, "shutdown");

export class Excerpts {
  readonly #data: ScenarioData;
  readonly #seen: Observation;
  readonly #evidence: Evidence;
  readonly #occurrences: readonly Occurrence[];

  /** The times in `seen` are the scenario's. */
  constructor(data: ScenarioData, seen: Observation, evidence: Evidence) {
    this.#data = data;
    this.#seen = seen;
    this.#evidence = evidence;
    this.#occurrences = faultsOf(data)
      .flatMap((fault, position) =>
        (seen.faults[position] ?? []).map((observed) => {
          const endNs = observed.untilNs ?? (fault["for"] === undefined ? Infinity : observed.fromNs);
          return { ...observed, position, fault, endNs };
        }),
      )
      .sort((a, b) => a.id - b.id);
  }

  /**
   * The excerpt for a choice, moved to the start of the run. Its `duration` is left to the caller. `pinsOf` gives the
   * keys that make a call repeat its iteration and its random values.
   */
  of({ calls, faults, reachNs = 0 }: Choice, pinsOf: (call: Call) => Fields): ScenarioData {
    const relevant = faults === "none" ? [] : this.#occurrencesOn(calls, reachNs, faults === "timed");
    const planned =
      faults === "tied" ? this.#tied(relevant, calls) : relevant.map((occurrence) => this.#asItWas(occurrence, calls));

    const firstNs = Math.min(...calls.map(({ fromNs }) => fromNs), ...planned.map(({ atNs }) => atNs));
    const shiftNs = Math.max(0, firstNs - LEAD_NS);
    const time = (ns: number): string => timeText(Math.max(0, ns - shiftNs));
    const script = calls.map((call) => ({ at: time(call.fromNs), client: call.client, ...pinsOf(call) }));

    const items = planned.map(({ atNs, fields, call }) => {
      if (fields["when"] === undefined) return { at: time(atNs), ...fields };
      const lengthNs = latestOf(fields["after"]) + latestOf(fields["for"]);
      const between = [
        time(call?.fromNs ?? firstNs),
        timeText(roundedUp(atNs - shiftNs + lengthNs + SLACK_NS, LEAD_NS)),
      ];
      return { when: fields["when"], ...(fields["nth"] !== undefined && { nth: fields["nth"] }), between, ...fields };
    });

    const lastNs = Math.max(...calls.map(({ fromNs }) => fromNs), shiftNs) - shiftNs;
    const rest = without(this.#data.workload ?? {}, "rate", "think", "bursts", "arrivals", "from");
    const workload = { ...rest, until: timeText(roundedUp(lastNs + 1, LEAD_NS)), script };
    return withFaults({ ...this.#data, workload }, items);
  }

  /**
   * The faults that overlap the calls. `isWide` adds all that may have erased what the suspects wrote, however much
   * later.
   */
  #occurrencesOn(calls: readonly Call[], reachNs: number, isWide: boolean): Occurrence[] {
    const { suspects, faults } = this.#evidence;
    const hasSuspect = calls.some(({ operation }) => suspects.includes(operation));
    return this.#occurrences.filter(({ id, fromNs, endNs }) => {
      if (hasSuspect && isWide && faults.includes(id)) return true;
      return calls.some((call) => fromNs <= call.untilNs + reachNs && endNs >= call.fromNs);
    });
  }

  /** The call with this operation, or else the last that had started by then. */
  #callAt(calls: readonly Call[], atNs: number, operation = -1): Call | undefined {
    return calls.find((call) => call.operation === operation) ?? calls.findLast(({ fromNs }) => fromNs <= atNs);
  }

  /**
   * A fault that waits for the statement of `request`. `nth` counts only the kept calls' requests, from the start
   * of its own call: if that call sent the same UPDATE once before, the fault waits for the second.
   */
  #at(request: RequestRecord, step: RequestStep, calls: readonly Call[], fields: Fields, statement?: string): Planned {
    statement ??= request.statements[0] as string;
    const call = this.#callAt(calls, request.sentNs, request.operation);
    const earlier = this.#evidence.requests
      .slice(0, this.#evidence.requests.indexOf(request))
      .filter(({ operation, sentNs, statements }) => {
        const isCounted = sentNs >= (call?.fromNs ?? Infinity) && statements.includes(statement);
        return isCounted && calls.some((kept) => kept.operation === operation);
      });
    const when = triggerText({ step, type: request.type, statement });
    return { atNs: request.sentNs, call, fields: { when, ...nthField(earlier.length + 1), ...fields } };
  }

  /** A fault that waited for an event still does, and any other keeps its time. */
  #asItWas(occurrence: Occurrence, calls: readonly Call[]): Planned {
    const { fault, position, fromNs: atNs } = occurrence;
    const rest = without(fault, "at", "when", "nth", "between");
    const request = this.#evidence.requests.find(({ faults }) => faults?.some((started) => started.fault === position));
    const { step = "sent", statement } = request?.faults?.find((started) => started.fault === position) ?? {};
    const call = this.#callAt(calls, atNs);

    // It waited for a step of a recovery, or for a statement. `recoveryRank` numbers the first writes after a restart.
    if (fault["when"] === anyStep.recovery) {
      return { atNs, call, fields: { when: fault["when"], ...nthField(Number(fault["nth"] ?? 1)), ...rest } };
    }
    if (request !== undefined && parseTrigger(String(fault["when"]))?.type === RECOVERY) {
      return { atNs, call, fields: { when: fault["when"], ...nthField(request.recoveryRank ?? 1), ...rest } };
    }
    if (request !== undefined) return this.#at(request, step, calls, this.#withPeer(rest, request, step), statement);

    // It waited for another event, or else it keeps its time. `asItStruck` replaces selectors by the nodes' names.
    const { event: when = fault["when"], atNs: lastNs = atNs } = this.#stepBehind(occurrence) ?? {};
    const emissions = this.#evidence.emissions.filter((emission) => emission.event === when && emission.atNs <= lastNs);
    if (emissions.length === 0) return { atNs, fields: without(asItStruck(fault, occurrence, this.#seen.nodes), "at") };

    const emitter = this.#callAt(calls, atNs, emissions.at(-1)?.operation);
    const counted = emissions.filter(
      ({ operation, atNs: ns }) =>
        ns >= (emitter?.fromNs ?? atNs) && calls.some((kept) => kept.operation === operation),
    );
    return { atNs, call: emitter, fields: { when, ...nthField(counted.length), ...rest } };
  }

  /** The log line, sync or rename that started a fault. */
  #stepBehind({ position }: Occurrence): Emission | undefined {
    return this.#evidence.emissions.find(({ faults }) => faults?.includes(position));
  }

  /** A partition at a request needs to separate only the two ends of that request. */
  #withPeer(fields: Fields, { from, to }: RequestRecord, step: RequestStep): Fields {
    const peer = step === "received" ? from : to;
    if (Object(fields["block"]).from !== "emitter") return fields;
    return { ...fields, block: { from: "emitter", to: this.#evidence.services[peer] ?? peer } };
  }

  /** Keeps only the faults that visibly affected the calls' requests, each as the simplest fault with that effect. */
  #tied(occurrences: readonly Occurrence[], calls: readonly Call[]): Planned[] {
    const fromNs = calls[0]?.fromNs ?? 0;
    const isOfCalls = ({ operation }: RequestRecord): boolean => calls.some((call) => call.operation === operation);
    const requests = this.#evidence.requests.filter(
      (request) => isOfCalls(request) || (request.operation < 0 && request.sentNs >= fromNs),
    );
    const explained = new Set<RequestRecord>();
    const planned = occurrences.flatMap((occurrence): Planned[] => {
      const trigger = requests.find(({ faults }) => faults?.some(({ fault }) => fault === occurrence.position));
      if (trigger !== undefined) {
        explained.add(trigger);
        return [this.#asItWas(occurrence, calls)];
      }

      const kind = kindOf(occurrence.fault);
      if (kind === "stall" || this.#stepBehind(occurrence) !== undefined) return [this.#asItWas(occurrence, calls)];
      const isRecovery = parseTrigger(String(occurrence.fault["when"]))?.type === RECOVERY;
      if (isRecovery) return [this.#asItWas(occurrence, calls)];
      if (!stopsProcess(kind)) return [];

      // A fault that stopped a process is tied to the last request that the process had sent.
      const before = requests.filter(({ sentNs }) => sentNs <= occurrence.fromNs);
      const sent = before.findLast(({ from }) => occurrence.nodes.includes(from));
      const served = before.findLast(({ to }) => occurrence.nodes.includes(to));
      if (sent === undefined || kind === "stop") return served || sent ? [this.#asItWas(occurrence, calls)] : [];
      explained.add(sent);
      const lasts = occurrence.untilNs && { for: timeText(roundedUp(occurrence.untilNs - occurrence.fromNs, ms(10))) };
      return [this.#at(sent, "sent", calls, { ...lasts, [kind]: "emitter" })];
    });

    const delayed = requests.filter(
      (request) => isOfCalls(request) && request.delayNs !== undefined && !explained.has(request),
    );
    return [...planned, ...delayed.flatMap((request) => this.#delay(request, occurrences, calls))].sort(
      (a, b) => a.atNs - b.atNs,
    );
  }

  /** One partition or `hold` that delays a request or its reply as the faults at that time did. */
  #delay(request: RequestRecord, occurrences: readonly Occurrence[], calls: readonly Call[]): Planned[] {
    const { sentNs, delayNs = 0, isBefore } = request;
    const active = occurrences.filter(({ fromNs, endNs }) => fromNs <= sentNs + LEAD_NS && endNs >= sentNs);
    const ofNetwork = active.filter(({ fault, nodes }) => !stopsProcess(kindOf(fault)) || nodes.includes(request.to));
    if (ofNetwork.length === 0) return [];

    const lastNs = Math.max(
      ...occurrences.filter(({ fromNs }) => fromNs <= sentNs + delayNs).map(({ endNs }) => endNs),
    );
    const lengthNs = Math.min(DELAY_NS.max, Math.max(DELAY_NS.min, Math.min(delayNs - LEAD_NS, lastNs - sentNs)));
    // `isBefore`: the request itself was delayed, and not only its reply.
    const step = isBefore === true ? "sent" : "received";
    const isHeld = ofNetwork.every(({ fault }) => kindOf(fault) === "hold");
    const delay = isHeld ? { hold: "emitter" } : { block: { from: "emitter" } };
    const fields = { for: timeText(roundedUp(lengthNs, ms(50))), ...delay };
    return [this.#at(request, step, calls, this.#withPeer(fields, request, step))];
  }
}

const nthField = (nth: number): Fields => (nth > 1 ? { nth } : {});
