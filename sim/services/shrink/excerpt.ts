/**
 * A scenario with only some calls of a failing run, and the faults that met them. Without the other calls, connections
 * are cold and latencies differ, so a fault at a fixed time misses. It is tied to the statement that it met instead.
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
interface Strike extends ObservedFault {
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
  /** `tied`: to statements, where possible. `timed`: only those that waited for an event are. */
  readonly faults: "none" | "tied" | "timed";
  /** How long after a call has ended a fault may still affect its work. */
  readonly reachNs?: number;
}

const LEAD_NS = ms(100);
/** A statement may come this much later in the excerpt. */
const SLACK_NS = ms(1_500);
const DELAY_NS = { min: ms(250), max: ms(10_000) };

const roundedUp = (ns: number, unit: number): number => Math.ceil(ns / unit) * unit;
const stopsProcess = (kind: string): boolean => kind === "pause" || kind === "stop" || hasEffect(kind, "shutdown");

export class Excerpts {
  readonly #data: ScenarioData;
  readonly #seen: Observation;
  readonly #evidence: Evidence;
  readonly #strikes: readonly Strike[];

  /** The times in `seen` are the scenario's. */
  constructor(data: ScenarioData, seen: Observation, evidence: Evidence) {
    [this.#data, this.#seen, this.#evidence] = [data, seen, evidence];
    this.#strikes = faultsOf(data)
      .flatMap((fault, position) =>
        (seen.faults[position] ?? []).map((one) => {
          const endNs = one.untilNs ?? (fault["for"] === undefined ? Infinity : one.fromNs);
          return { ...one, position, fault, endNs };
        }),
      )
      .sort((a, b) => a.id - b.id);
  }

  /** Its `duration` is left to the caller. */
  of({ calls, faults, reachNs = 0 }: Choice, pinsOf: (call: Call) => Fields): ScenarioData {
    const met = faults === "none" ? [] : this.#strikesOn(calls, reachNs, faults === "timed");
    const planned = faults === "tied" ? this.#tied(met, calls) : met.map((one) => this.#asItWas(one, calls));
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

  /** `isWide`: with all that may have erased what the suspects wrote, however much later. */
  #strikesOn(calls: readonly Call[], reachNs: number, isWide: boolean): Strike[] {
    const { suspects, faults } = this.#evidence;
    const hasSuspect = calls.some(({ operation }) => suspects.includes(operation));
    return this.#strikes.filter(
      ({ id, fromNs, endNs }) =>
        (hasSuspect && isWide && faults.includes(id)) ||
        calls.some((call) => fromNs <= call.untilNs + reachNs && endNs >= call.fromNs),
    );
  }

  /** The last of the calls that had started by then. */
  #callAt(calls: readonly Call[], atNs: number, operation = -1): Call | undefined {
    return calls.find((one) => one.operation === operation) ?? calls.findLast(({ fromNs }) => fromNs <= atNs);
  }

  /** Waits for the occurrence of a statement that `request` would be if only `calls` were made. */
  #at(request: RequestRecord, step: RequestStep, calls: readonly Call[], fields: Fields, statement?: string): Planned {
    statement ??= request.statements[0] as string;
    const call = this.#callAt(calls, request.sentNs, request.operation);
    const earlier = this.#evidence.requests
      .slice(0, this.#evidence.requests.indexOf(request))
      .filter(
        ({ operation, sentNs, statements }) =>
          sentNs >= (call?.fromNs ?? Infinity) &&
          statements.includes(statement) &&
          calls.some((one) => one.operation === operation),
      );
    const when = triggerText({ step, type: request.type, statement });
    return { atNs: request.sentNs, call, fields: { when, ...nthField(earlier.length + 1), ...fields } };
  }

  /** A fault that waited for an event still does, and any other keeps its time. */
  #asItWas(strike: Strike, calls: readonly Call[]): Planned {
    const { fault, position, fromNs: atNs } = strike;
    const rest = without(fault, "at", "when", "nth", "between");
    const request = this.#evidence.requests.find(({ faults }) => faults?.some((one) => one.fault === position));
    const { step = "sent", statement } = request?.faults?.find((one) => one.fault === position) ?? {};
    const call = this.#callAt(calls, atNs);
    if (fault["when"] === anyStep.recovery)
      return { atNs, call, fields: { when: fault["when"], ...nthField(Number(fault["nth"] ?? 1)), ...rest } };
    if (request !== undefined && parseTrigger(String(fault["when"]))?.type === RECOVERY)
      return { atNs, call, fields: { when: fault["when"], ...nthField(request.recoveryRank ?? 1), ...rest } };
    if (request !== undefined) return this.#at(request, step, calls, this.#withPeer(rest, request, step), statement);
    const { event: when = fault["when"], atNs: lastNs = atNs } = this.#stepBehind(strike) ?? {};
    const emissions = this.#evidence.emissions.filter((one) => one.event === when && one.atNs <= lastNs);
    if (emissions.length === 0) return { atNs, fields: without(asItStruck(fault, strike, this.#seen.nodes), "at") };
    const own = this.#callAt(calls, atNs, emissions.at(-1)?.operation);
    const counted = emissions.filter(
      ({ operation, atNs: ns }) => ns >= (own?.fromNs ?? atNs) && calls.some((one) => one.operation === operation),
    );
    return { atNs, call: own, fields: { when, ...nthField(counted.length), ...rest } };
  }

  /** The log line, sync or rename that started a fault. */
  #stepBehind({ position }: Strike): Emission | undefined {
    return this.#evidence.emissions.find(({ faults }) => faults?.includes(position));
  }

  /** A partition at a request needs to separate only the two ends of that request. */
  #withPeer(fields: Fields, { from, to }: RequestRecord, step: RequestStep): Fields {
    const peer = step === "received" ? from : to;
    if (Object(fields["block"]).from !== "emitter") return fields;
    return { ...fields, block: { from: "emitter", to: this.#evidence.services[peer] ?? peer } };
  }

  /** Keeps only the faults that visibly met the calls' requests, each as the simplest fault with that effect. */
  #tied(strikes: readonly Strike[], calls: readonly Call[]): Planned[] {
    const fromNs = calls[0]?.fromNs ?? 0;
    const isOwn = ({ operation }: RequestRecord): boolean => calls.some((one) => one.operation === operation);
    const requests = this.#evidence.requests.filter((one) => isOwn(one) || (one.operation < 0 && one.sentNs >= fromNs));
    const explained = new Set<RequestRecord>();
    const planned = strikes.flatMap((strike): Planned[] => {
      const trigger = requests.find(({ faults }) => faults?.some(({ fault }) => fault === strike.position));
      if (trigger !== undefined) return (explained.add(trigger), [this.#asItWas(strike, calls)]);
      const kind = kindOf(strike.fault);
      if (kind === "stall" || this.#stepBehind(strike) !== undefined) return [this.#asItWas(strike, calls)];
      const isRecovery = parseTrigger(String(strike.fault["when"]))?.type === RECOVERY;
      if (!stopsProcess(kind) || isRecovery) return isRecovery ? [this.#asItWas(strike, calls)] : [];
      const before = requests.filter(({ sentNs }) => sentNs <= strike.fromNs);
      const sent = before.findLast(({ from }) => strike.nodes.includes(from));
      const served = before.findLast(({ to }) => strike.nodes.includes(to));
      if (sent === undefined || kind === "stop") return served || sent ? [this.#asItWas(strike, calls)] : [];
      explained.add(sent);
      const lasts = strike.untilNs && { for: timeText(roundedUp(strike.untilNs - strike.fromNs, ms(10))) };
      return [this.#at(sent, "sent", calls, { ...lasts, [kind]: "emitter" })];
    });
    const delayed = requests.filter((one) => isOwn(one) && one.delayNs !== undefined && !explained.has(one));
    return [...planned, ...delayed.flatMap((one) => this.#delay(one, strikes, calls))].sort((a, b) => a.atNs - b.atNs);
  }

  /** The partition that delays a request or its reply as the network faults at that time did. */
  #delay(request: RequestRecord, strikes: readonly Strike[], calls: readonly Call[]): Planned[] {
    const { sentNs, delayNs = 0, isBefore } = request;
    const active = strikes.filter(({ fromNs, endNs }) => fromNs <= sentNs + LEAD_NS && endNs >= sentNs);
    const ofNetwork = active.filter(({ fault, nodes }) => !stopsProcess(kindOf(fault)) || nodes.includes(request.to));
    if (ofNetwork.length === 0) return [];
    const lastNs = Math.max(...strikes.filter(({ fromNs }) => fromNs <= sentNs + delayNs).map(({ endNs }) => endNs));
    const lengthNs = Math.min(DELAY_NS.max, Math.max(DELAY_NS.min, Math.min(delayNs - LEAD_NS, lastNs - sentNs)));
    const step = isBefore === true ? "sent" : "received";
    const isHeld = ofNetwork.every(({ fault }) => kindOf(fault) === "hold");
    const delay = isHeld ? { hold: "emitter" } : { block: { from: "emitter" } };
    const fields = { for: timeText(roundedUp(lengthNs, ms(50))), ...delay };
    return [this.#at(request, step, calls, this.#withPeer(fields, request, step))];
  }
}

const nthField = (nth: number): Fields => (nth > 1 ? { nth } : {});
