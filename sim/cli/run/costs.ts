/** The parts of a run's report about costs: what each fault cost its clients, and the bill by the scenario's prices. */
import { formatDuration, formatMoney, formatTimeColumn, NOTHING } from "../../explain/index.ts";
import { overloadText } from "../../explain/overload.ts";
import type { CostLine } from "../../metrics/index.ts";
import { targetsOf, type FaultResult, type RunResult } from "../../scenario/outcome/result.ts";
import { windowText } from "../../app/run/figures.ts";
import type { ReportStyle } from "./report.ts";
import { alignRows, fitRows, paragraph, width, type Paint } from "../output/terminal.ts";

const MOST_FAULTS = 8;
const LEAST_NAME = 5;

/** The lines of a table; none where no fault was detected or caused an outage. */
export function faultCostLines(result: RunResult, { paint, columns }: ReportStyle): string[] {
  const { faults, window, outages = [], utilization = [] } = result;
  const struck = faults.filter(({ did, fault, detectionNs, unavailableNs }) => did && fault !== "heal" && (detectionNs !== null || (unavailableNs ?? 0) > 0));
  if (struck.length === 0) return [];
  const shown = dearest(struck);
  // In a result from before there was a window, the next fault ended the measurement, so the recovery is unknown.
  const cutBy = window === undefined ? faults : [];
  const starts = formatTimeColumn(shown.map(({ fromNs }) => fromNs));
  const rowOf = (fault: FaultResult, at: number, room: number): string[] =>
    faultRow(fault, starts[at] as string, room, cutBy, overloadText(fault, outages, utilization));
  const table = (room: number): string[] => alignRows([["  at", "fault", "detected in", "outage"], ...shown.map((fault, at) => rowOf(fault, at, room))]);
  const room = columns - Math.max(...table(LEAST_NAME).map(width)) + LEAST_NAME;
  const [head = "", ...rows] = table(room);
  const lines = room >= LEAST_NAME ? [paint.dim(head), ...rows] : shown.map((fault, at) => faultSentence(rowOf(fault, at, Infinity), columns));
  const left = struck.length - shown.length;
  return left > 0 ? [...lines, paint.dim(paragraph(`… and ${left} more with the same outage or a shorter one (see --json)`, columns, "  "))] : lines;
}

/** A row of the table, for a terminal that is too narrow for it. */
function faultSentence([at = "", name, detected, outage]: readonly string[], columns: number): string {
  return paragraph(`${name} at ${at.trim()}: detected in ${detected}, outage ${outage}`, columns, "  ", "    ");
}

/** Those that cost most, in order of time. */
function dearest(faults: readonly FaultResult[]): FaultResult[] {
  if (faults.length <= MOST_FAULTS) return [...faults];
  const byCost = [...faults].sort((a, b) => (b.unavailableNs ?? 0) - (a.unavailableNs ?? 0) || a.fromNs - b.fromNs);
  return byCost.slice(0, MOST_FAULTS).sort((a, b) => a.fromNs - b.fromNs);
}

function faultRow({ name, fault, nodes, to, command, untilNs, detectionNs, unavailableNs, recoveryNs }: FaultResult, start: string, room: number, cutBy: readonly FaultResult[],
  overload: string | undefined): string[] {
  // A command's `nodes` only received it.
  const subject = command === undefined ? targetsOf({ nodes, to }) : argumentText(command);
  const whole = name === fault ? `${name} ${subject}`.trimEnd() : name;
  const called = width(whole) <= room ? whole : `${[...whole].slice(0, room - 1).join("").trimEnd()}…`;
  const isFollowed = untilNs !== null && cutBy.some((other) => other.did && other.fromNs >= untilNs);
  const isOngoing = unavailableNs !== null && recoveryNs === null && !isFollowed;
  const outage = overload ?? (unavailableNs === 0 ? "none" : durationOr(unavailableNs));
  return [`  ${start}`, called, durationOr(detectionNs), `${outage}${isOngoing ? ", no recovery" : ""}`];
}

function argumentText(argument: unknown): string {
  if (argument === null || argument === true) return "";
  if (Array.isArray(argument)) return argument.map(argumentText).join(", ");
  if (typeof argument !== "object") return String(argument);
  return Object.entries(argument).map(([key, value]) => `${key} ${argumentText(value)}`.trimEnd()).join(", ");
}

function durationOr(ns: number | null): string {
  return ns === null ? NOTHING : formatDuration(ns);
}

/** The bill, its total first; none where the scenario gives no prices. */
export function billLines({ cost, virtualTimeNs, window }: RunResult, { paint, columns }: ReportStyle): string[] {
  if (cost === undefined) return [];
  const money = (amount: number | null): string => (amount === null ? NOTHING : formatMoney(amount, cost.currency));
  const isWholeRun = window === undefined || window.untilNs - window.fromNs === virtualTimeNs;
  const period = isWholeRun ? `for this ${formatDuration(virtualTimeNs)} run` : windowText(window);
  const rows = [
    ["  per million operations", paint.bold(money(cost.perMillionOperations)), `${money(cost.total)} ${period}`],
    ...cost.items.map((line) => [`    ${words[line.item]}`, money(line.perMillionOperations), detailOf(line, cost.currency, paint)]),
  ];
  return fitRows(rows, columns);
}

const words: { readonly [Item in CostLine["item"]]: string } = {
  nodes: "nodes",
  requests: "requests",
  syncs: "disk syncs",
  written: "bytes written",
  crossZone: "cross-zone traffic",
  crossRegion: "cross-region traffic",
};

/** `0.0833 node hours at $0.096` */
function detailOf({ quantity, unit, price }: CostLine, currency: string, paint: Paint): string {
  return paint.dim(`${formatMoney(quantity)} ${unit} at ${formatMoney(price, currency)}`);
}
