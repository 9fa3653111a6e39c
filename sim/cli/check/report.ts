/** Verdicts on histories, for people and as JSON. */
import { hasOneLevel } from "../../check/transactional.ts";
import { jsonText as jsonInFull } from "../../check/index.ts";
import type { Operation, Verdict } from "../../check/index.ts";
import { circleName, countOf, formatCount, formatInstant, inTime, keysBetween, operationText } from "../../explain/index.ts";
import type { Judged, JudgedHistory } from "./judge.ts";
import { breaksOff, listed } from "../../../viz/history/judged.ts";
import { alignRows, fitRows, paragraph, wrap, type Paint } from "../output/terminal.ts";

export interface JudgeStyle {
  readonly paint: Paint;
  readonly columns: number;
  readonly isQuiet: boolean;
}

const MOST_OPERATIONS = 12;

/** Lists of numbers stand in one line: an order of a million operations is no text to scroll through. */
export function jsonText(judged: Judged): string {
  const text = jsonInFull(jsonOf(judged), 2);
  return text.replace(/\[\n\s+(?=\d)/g, "[").replace(/,\n\s+(?=\d)/g, ", ").replace(/(?<=\d)\n\s+(?=\])/g, "");
}

/** One document for a file, and a list of them for several. */
function jsonOf({ verdict, histories, isList, mistakes }: Judged): object {
  const errors = mistakes.length > 0 && { errors: mistakes };
  if (isList) return { version: 1, verdict, histories: histories.map((one) => ({ file: one.file, ...jsonOfOne(one) })), ...errors };
  return { version: 1, ...jsonOfOne(histories[0] as JudgedHistory) };
}

function jsonOfOne({ format, warnings, brokenOff, verdict, operations, verification }: JudgedHistory): object {
  const { failure, sources } = verdict;
  const witness = listed(verdict.witness);
  return {
    verdict: verdict.verdict,
    model: verdict.model,
    consistency: verdict.consistency,
    algorithm: verdict.algorithm,
    format,
    ...(brokenOff !== undefined && { brokenOff }),
    ...(warnings.length > 0 && { warnings: warnings.map(({ line, message }) => ({ line, message })) }),
    ...(verdict.basis !== undefined && { basis: verdict.basis }),
    ...(verdict.initial !== undefined && { initial: verdict.initial }),
    ...(verdict.answers !== undefined && { answers: verdict.answers }),
    operations: verdict.operations,
    ...(verdict.strongest !== undefined && { strongest: verdict.strongest, weakest: verdict.weakest, undecided: verdict.undecided }),
    explanation: {
      detail: verdict.detail,
      ...(verdict.hint !== undefined && { hint: verdict.hint }),
      ...(verdict.anomalies !== undefined && { anomalies: verdict.anomalies }),
      explored: verdict.explored,
      ...(failure !== undefined && {
        key: failure.key,
        atNs: failure.time,
        operations: failure.operations.map((position) => jsonOfOperation(operations[position] as Operation)),
        ...(failure.isMinimal !== undefined && { minimal: failure.isMinimal }),
        ...(failure.cycle !== undefined && { cycle: failure.cycle.map(({ from, to, kind, key, why }) => ({ from, to, kind, key, why })) }),
      }),
      ...(witness !== undefined && { witness }),
      ...(sources !== undefined && { sources }),
    },
    ...(verification !== undefined && { verification }),
  };
}

function jsonOfOperation({ process, client, f, key, input, output, outcome, invokedAt, returnedAt }: Operation): object {
  return { process, client, f, key, input, output, outcome, invokedNs: invokedAt, returnedNs: Number.isFinite(returnedAt) ? returnedAt : null };
}

export function formatJudged({ histories, isList }: Judged, style: JudgeStyle): string {
  return histories.map((one) => formatOne(one, isList, style)).join(isList && !style.isQuiet ? "\n\n" : "\n");
}

const looks = { pass: ["✓", "green"], fail: ["✗", "red"], unknown: ["?", "yellow"] } as const;

function formatOne(judged: JudgedHistory, isList: boolean, { paint, columns, isQuiet }: JudgeStyle): string {
  const { verdict, file } = judged;
  const [mark, colour] = looks[verdict.verdict];
  const start = `${paint[colour](`${mark} ${verdict.verdict}`)}${isList ? `  ${file}` : ""}  `;
  const size = countOf(verdict.operations, isTransactional(judged.operations[0]) ? "transaction" : "operation");
  const facts = `${verdict.consistency}, ${verdict.model}, ${size}${judged.brokenOff === undefined ? "" : `; the file ${breaksOff(judged.brokenOff)}`}`;
  if (isQuiet) return `${start}${facts}`;
  const fits = `${mark} ${verdict.verdict}${isList ? `  ${file}` : ""}  ${facts}`.length <= columns;
  const head = fits ? [`${start}${facts}`] : [start.trimEnd(), paragraph(facts, columns, "  ")];
  const how = paragraph(methodOf(judged), columns, "  ").split("\n").map((line) => `  ${paint.dim(line.trimStart())}`);
  return [...head, ...formatDetail(judged, columns), ...formatMore(verdict, columns), ...formatFailure(judged, columns), ...formatPlace(verdict, columns), ...how, ...formatVerification(judged, paint, columns)].join("\n");
}

function methodOf({ verdict: { algorithm, basis, explored, model }, format }: JudgedHistory): string {
  return [
    ...(algorithm === "none" ? [] : [`algorithm: ${algorithm}`]),
    ...(basis === undefined ? [] : [`based on ${basis}`]),
    ...(explored === 0 || hasOneLevel(model) ? [] : [`${countOf(explored, "configuration")} explored`]),
    `format: ${format}`,
  ].join("; ");
}

const MOST_REASONS = 12;

/** One sentence; of a circle, what it is called and a line for each of its steps. */
function formatDetail({ verdict: { detail, failure }, operations }: JudgedHistory, columns: number): string[] {
  const cycle = failure?.cycle ?? [];
  const name = circleName(failure);
  if (cycle.length === 0 || name === undefined) return [`  ${wrap(detail, columns - 2, "  ")}`];
  const nameOf = (position: number): string => {
    const operation = operations[position] as Operation;
    return isTransactional(operation) ? `T${position}` : `${operation.client} ${operationText(operation)}`;
  };
  const steps = cycle.slice(0, MOST_REASONS).map(({ from, to, kind, why }) => [`    ${nameOf(from)} → ${nameOf(to)}`, kind, why]);
  const left = cycle.length - steps.length;
  return [`  ${wrap(`${name}; each step must precede the next:`, columns - 2, "  ")}`, ...fitRows(steps, columns), ...(left > 0 ? [`    … and ${left} more, back to ${nameOf(cycle[0]!.from)}`] : [])];
}

const MOST_PARTS = 5;

/** What else is wrong, what the verdict took for granted, and how to say it if that is not so. */
function formatMore({ anomalies = [], initial, answers, hint }: Verdict, columns: number): string[] {
  const began = (initial ?? []).flatMap(({ part, value }) => (value === undefined ? [] : [`${part === undefined || part === "" ? "" : `${part} = `}${jsonInFull(value)}`]));
  const more = began.length > MOST_PARTS ? `, and ${began.length - MOST_PARTS} more` : "";
  const lines = [
    ...(anomalies.length > 1 ? [`anomalies, most severe first: ${anomalies.join(", ")}`] : []),
    ...(began.length > 0 ? [`initial state: ${began.slice(0, MOST_PARTS).join(", ")}${more}`] : []),
    ...(answers !== undefined ? [`updates are taken to return the counter's ${answers} value`] : []),
    ...(hint !== undefined ? [hint] : []),
  ];
  return lines.map((line) => `  ${wrap(line, columns - 2, "  ")}`);
}

const verifications = { verified: ["verified", "green"], wrong: ["VERIFICATION FAILED", "red"], open: ["not verified", "yellow"] } as const;

function formatVerification({ verification }: JudgedHistory, paint: Paint, columns: number): string[] {
  if (verification === undefined) return [];
  const [word, colour] = verifications[verification.outcome];
  const why = verification.why.replace(/\b\d{4,}(?= (operations|transactions|sessions)\b)/g, (number) => formatCount(Number(number)));
  return [paragraph(why, columns, `  ${paint[colour](word)}: `, "    ")];
}

/** Which levels hold, by the outermost of them. */
function formatPlace({ strongest, weakest = [], undecided = [] }: Verdict, columns: number): string[] {
  if (strongest === undefined) return [];
  const names = (levels: readonly string[]): string => (levels.length === 0 ? "none" : levels.join(", "));
  const lines = [
    `strongest levels satisfied: ${names(strongest)}`,
    `weakest levels violated: ${names(weakest)}`,
    ...(undecided.length === 0 ? [] : [`undecided: ${names(undecided)}`]),
    ...sessionOrderNote(strongest, weakest),
  ];
  return lines.map((line) => paragraph(line, columns, "  ", "    "));
}

/** Textbooks rank these below snapshot isolation, but here they also require session order. */
const WEAKER_BUT_FOR_SESSIONS: readonly string[] = ["readAtomic", "transactionalCausal", "prefixConsistent"];

function sessionOrderNote(strongest: readonly string[], weakest: readonly string[]): string[] {
  const held = strongest.find((level) => level === "serializable" || level === "snapshotIsolation");
  const violated = weakest.find((level) => WEAKER_BUT_FOR_SESSIONS.includes(level));
  if (held === undefined || violated === undefined) return [];
  return [`${held} holds although ${violated} does not, because only ${violated} counts session order: it requires each transaction to see its session's earlier commits.`];
}

/** The operations that refute it, the one that cannot be explained last. */
function formatFailure({ verdict: { failure }, operations }: JudgedHistory, columns: number): string[] {
  const involved = failure?.operations ?? [];
  if (involved.length === 0) return [];
  const isTimed = operations.some(({ invokedAt }) => invokedAt !== 0);
  const all = inTime(involved.map((position) => operations[position] as Operation), failure?.cycle !== undefined);
  const mattering = isTransactional(all[0]) ? keysBetween(all) : undefined;
  const shown = all.slice(-MOST_OPERATIONS);
  const left = involved.length - shown.length;
  const times = isTimed ? shown.flatMap(({ invokedAt, returnedAt }) => [invokedAt, returnedAt]).filter(Number.isFinite) : undefined;
  return ["", ...(left > 0 ? [`    … ${countOf(left, "earlier operation")}`] : []), ...operationTable(shown.map((one) => operationRow(one, times, mattering)), columns), ""];
}

/** Where a row is too wide, the operation moves to the last column, which wraps. */
function operationTable(rows: readonly (readonly string[])[], columns: number): string[] {
  const aligned = alignRows(rows);
  if (aligned.every((line) => line.length <= columns)) return aligned;
  return fitRows(rows.map((row) => [...row.slice(0, -2), ...row.slice(-2).reverse()]), columns);
}

function operationRow(operation: Operation, times: readonly number[] | undefined, mattering: ReadonlySet<string> | undefined): string[] {
  const { client, outcome, invokedAt, returnedAt, invoked, returned } = operation;
  const [begun, ended] = times !== undefined ? [formatInstant(invokedAt, times), Number.isFinite(returnedAt) ? formatInstant(returnedAt, times) : ""] : [`event ${invoked + 1}`, `${returned + 1}`];
  return [`    ${client}`, ...(isTransactional(operation) ? [`T${operation.index}`] : []), `${operationText(operation, true, mattering)}${outcome === "mismatch" ? " (failed)" : ""}`, `${begun} … ${Number.isFinite(returned) ? ended : "no response"}`];
}

/** Verdicts on transactions call them by their numbers. */
function isTransactional(operation: Operation | undefined): boolean {
  return operation?.f === "txn" || operation?.f === "aborted txn";
}
