/**
 * Reads from a trace the data for the state panel's overviews of a whole run. Each is present only if it applies:
 *
 *     rules           the expression of each alert
 *     requests        the requests of a service
 *     transactions    every transaction
 *     anomaly         the transactions that violated an isolation level
 *
 * Only the worker imports this.
 */
import { parse } from "yaml";
import { protocols } from "../../protocols/index.ts";
import { check, judgedOf } from "../../sim/check/index.ts";
import { recognise } from "../../sim/check/models/recognise.ts";
import { isLevel } from "../../sim/scenario/format/index.ts";
import { TraceError, type Trace } from "../../sim/trace/decode.ts";
import type { Desk } from "../model/indexing/desk.ts";
import type { RunData } from "../model/indexing/indexer.ts";
import { eventsOf } from "../workerHistory.ts";
import type { Anomaly, Overviews } from "../overviews/data.ts";
import { Requests } from "../overviews/requests.ts";
import { anomalyOf, isTransaction, Transactions } from "../overviews/transactions.ts";

/** The lists take a second pass over the trace, so a longer run has none. */
const MAX_EVENTS = 500_000;
/** The limit for a pass that may well find nothing. */
const MAX_EVENTS_TO_SEARCH = 100_000;
/** A workload with transactions has one among its first operations. */
const SAMPLED_OPERATIONS = 20;
const CHECK_BUDGET = 500_000;

/** What the first pass over the trace has found. */
type TraceIndex = Pick<RunData, "story" | "operations">;

/** `desk` looks up the trace's events by number. */
export function overviewsOf(trace: Trace, desk: Desk, index: TraceIndex): Overviews {
  const rules = index.story.result?.alerts && alertRulesIn(trace.header.source);
  if (trace.footer.events > MAX_EVENTS) return { rules };

  try {
    return { rules, ...listsOf(trace, desk, index) };
  } catch (error) {
    // A damaged block is reported when the reader reaches it.
    if (error instanceof TraceError) return { rules };
    throw error;
  }
}

function listsOf(trace: Trace, desk: Desk, { story, operations }: TraceIndex): Overviews {
  const firstInvocations = [...operations.start.subarray(0, SAMPLED_OPERATIONS)];
  const operationNames = firstInvocations.map((event) => desk.eventAt(event).name);

  const transactions = operationNames.some(isTransaction) ? new Transactions(trace.header) : undefined;
  const requests = mayHaveRequests(trace, story) ? new Requests(trace.header) : undefined;
  if (transactions !== undefined) trace.forEach(transactions);
  if (requests !== undefined) trace.forEach(requests);

  const violatedLevel = story.troubles.find(({ type, title }) => type === "expectation" && isLevel(title))?.title;
  const hasAnomaly = violatedLevel !== undefined && operationNames.includes("txn");
  return {
    requests: requests?.isService === true ? requests.rows() : undefined,
    transactions: transactions?.rows,
    anomaly: hasAnomaly ? findAnomaly(trace, desk, violatedLevel) : undefined,
  };
}

function mayHaveRequests({ header, footer }: Trace, { messageTypes }: TraceIndex["story"]): boolean {
  const hasSockets = messageTypes.some(({ name }) => name === "SYN" || name === "UDP");
  if (hasSockets) return true;

  // Only the pass tells whether a module without sockets uses files.
  const isCustomModule = !Object.hasOwn(protocols, header.protocol);
  return isCustomModule && footer.events <= MAX_EVENTS_TO_SEARCH;
}

/** Checks the history again, for a minimal counterexample. */
function findAnomaly(trace: Trace, desk: Desk, consistency: string): Anomaly | undefined {
  /** The node whose reply caused an event at a client. */
  function responderOf(event: number): string {
    const { cause } = desk.eventAt(event);
    if (cause < 0) return "";
    return trace.header.nodes[desk.eventAt(cause).peer] ?? "";
  }

  try {
    const events = eventsOf(trace);
    const model = recognise(events);
    const verdict = check(events, { consistency, model, budget: CHECK_BUDGET, minimal: true });
    return anomalyOf(judgedOf(events, model), verdict, responderOf);
  } catch {
    // The run was checked against a model that this page does not have. Its transactions are still listed.
    return undefined;
  }
}

/** A rule as in Prometheus. It either raises an alert, or records its result under a name that other rules can use. */
interface Rule {
  readonly name: string;
  readonly expression: string;
}

interface Rules {
  readonly alerting: Rule[];
  readonly recording: Rule[];
}

/** By alert: its expression, and then a line for each recording rule that it uses. A separate file is not in the trace. */
function alertRulesIn(source: string): Overviews["rules"] {
  const rules: Rules = { alerting: [], recording: [] };
  try {
    const scenario = parse(source, { logLevel: "error" }) as { readonly alerts?: unknown } | null;
    collectRules(scenario?.alerts, rules);
  } catch {
    // The rules are then listed by name alone.
  }

  const texts = rules.alerting.map(({ name, expression }) => {
    const identifiers = expression.split(/[^\w:]+/);
    const used = rules.recording.filter((rule) => identifiers.includes(rule.name));
    const definitions = used.map((rule) => `where ${rule.name} = ${rule.expression}`);
    return [name, [expression, ...definitions].join("\n")];
  });
  return Object.fromEntries(texts);
}

/** Rules may be nested in lists and groups, so this searches at any depth. */
function collectRules(value: unknown, rules: Rules): void {
  if (typeof value !== "object" || value === null) return;

  const { name, alert = name, record, expr, for: duration } = value as { readonly [key: string]: unknown };
  if (typeof expr === "string") {
    const expression = expr.trim();
    if (typeof record === "string") rules.recording.push({ name: record, expression });
    if (typeof alert === "string") {
      const suffix = typeof duration === "string" ? ` for ${duration}` : "";
      rules.alerting.push({ name: alert, expression: expression + suffix });
      return;
    }
  }
  for (const child of Object.values(value)) collectRules(child, rules);
}
