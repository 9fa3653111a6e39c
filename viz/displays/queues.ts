/**
 * The tables and captions of the work queue, outbox, saga and workflow protocols. Roles follow from the order of the
 * nodes: the queue, database or orchestrator is first, and the result store or consumer is last.
 */
import { formatInstant } from "../../sim/text/times.ts";
import { countOf } from "../../sim/text/units.ts";
import { inWords } from "../drawing/fields.ts";
import { plainText } from "../model/layout/plainText.ts";
import {
  entriesOf,
  keysOf,
  nameOf,
  TABLES_TAB,
  type Cell,
  type Data,
  type Display,
  type Snapshot,
  type Table,
} from "./display.ts";

/** From the queue's state: `jobs` has the open jobs, and `settled` those that are done or dead-lettered. */
function jobStatus(name: string, { jobs, leases, settled, deadLettering }: Data): Cell {
  if (jobs[name] === undefined) {
    return settled[name].isDead ? { text: "dead-lettered", tone: "bad" } : { text: "done", tone: "good" };
  }
  if (deadLettering.includes(name)) return { text: "moving to the dead-letter queue", tone: "bad" };
  const lease = leases[name];
  if (lease === undefined) return "waiting";
  if (lease.ended) return { text: `waiting again: the lease of ${lease.by} has ended`, tone: "warn" };
  return { text: `leased to ${lease.by} until ${formatInstant(lease.until)}, token ${lease.token}`, tone: "active" };
}

/** How often a job's result was stored. The store keeps one fencing token for each time. */
function timesStored(effect: Data | undefined): Cell {
  const times: number = effect?.["tokens"].length ?? 0;
  if (times > 1) return { text: `${times} times`, tone: "bad" };
  return times === 1 ? "once" : "no";
}

function jobTables({ nodes }: Snapshot): Table[] {
  const queue = nodes[0]!;
  const store = nodes.at(-1)!;
  const { jobs, settled, deliveries } = queue.state;
  const ended = Object.keys(settled).toSorted((a, b) => settled[b].token - settled[a].token);
  const rows = [...new Set([...Object.keys(jobs), ...ended])].map((name) => [
    name,
    jobStatus(name, queue.state),
    String(deliveries[name]?.length ?? 0),
    timesStored(store.state["effects"]?.[name]),
  ]);
  const columns = ["job", "status", "confirmed deliveries", `result stored on ${nameOf(store)}`];
  return [{ title: `The queue on ${nameOf(queue)}`, columns, rows, empty: "No jobs yet." }];
}

export const workQueue: Display = {
  tables: { title: "Jobs", of: jobTables },
  notes: {
    [TABLES_TAB]:
      "The clients are the workers. A worker leases a job, stores its result, and acknowledges it. " +
      "If the lease ends first, the job can be delivered again.",
  },
  caption({ state }) {
    const open = keysOf(state["jobs"]).length;
    const results = keysOf(state["effects"]).length;
    if (open > 0) return { note: countOf(open, "open job") };
    return results > 0 ? { note: countOf(results, "result") } : {};
  },
};

const rowText = (row: Data | undefined): string =>
  row === undefined ? "–" : `${plainText(row["value"])} (version ${row["version"]})`;

function outboxTables({ nodes }: Snapshot): Table[] {
  const database = nodes[0]!;
  const consumer = nodes.at(-1)!;
  const { rows, outbox: events, claims } = database.state;
  const { view = {}, applied = {} } = consumer.state;
  return [
    {
      title: "Rows",
      columns: ["key", `database ${nameOf(database)}`, `consumer ${nameOf(consumer)}`, "events applied"],
      rows: entriesOf(rows).map(([key, row]) => {
        const text = rowText(view[key]);
        return [key, rowText(row), text === rowText(row) ? text : { text, tone: "warn" }, String(applied[key] ?? 0)];
      }),
      empty: "No rows yet.",
    },
    {
      title: "Outbox",
      columns: ["event", "change", "claimed by"],
      rows: entriesOf(events).map(([, event]) => [
        String(event.number),
        `${event.key} = ${rowText(event)}`,
        (claims[event.number] ?? claims[event.key])?.relay ?? "–",
      ]),
      empty: "No event waits to be published.",
    },
  ];
}

export const outbox: Display = { tables: { title: "Rows and events", of: outboxTables } };

const PHASES: { readonly [phase: string]: Cell } = {
  doing: { text: "running", tone: "active" },
  undoing: { text: "undoing", tone: "warn" },
  done: { text: "done", tone: "good" },
  undone: { text: "undone", tone: "warn" },
  refused: { text: "refused", tone: "bad" },
};

/** A row for each order: its phase at the orchestrator, and the status of its step at each service. */
function sagaTables({ nodes: [orchestrator, ...services] }: Snapshot): Table[] {
  const rows = Object.entries<Data>(orchestrator!.state["sagas"]).map(([order, { phase, at: currentStep }]) => [
    `saga ${order}`,
    PHASES[phase] ?? phase,
    ...services.map(({ state: { steps, late } }, index): Cell => {
      // `late` marks the orders whose step arrived after its undo.
      if (late?.[order] && steps[order] === "done") return { text: "ran after its undo", tone: "bad" };
      const isAwaited = index === currentStep && (phase === "doing" || phase === "undoing");
      if (!isAwaited) return PHASES[steps?.[order]] ?? "–";
      return {
        text: `${steps?.[order] ?? "not run"}; ${phase === "doing" ? "reply" : "undo"} awaited`,
        tone: "active",
      };
    }),
  ]);

  const steps = services.map((service, index) => `step ${index + 1}\n${nameOf(service)}`);
  const columns = ["id", `orchestrator\n${nameOf(orchestrator!)}`, ...steps];
  return [
    { title: "One saga for each order, newest first", columns, rows: rows.toReversed(), empty: "No orders yet." },
  ];
}

export const saga: Display = {
  tables: { title: "Orders", of: sagaTables },
  notes: {
    [TABLES_TAB]:
      "The orchestrator runs the steps in order. If one is refused or times out, it undoes them in reverse " +
      "(compensation). A step that timed out is undone even if it never ran.",
  },
  // This tab also has the services' steps, which are plain strings.
  entry: (entry, field) =>
    field === "sagas" && entry.phase ? `${entry.phase}\nsince ${formatInstant(entry.since)}` : undefined,
};

export const workflow: Display = {
  entry: (entry, field) =>
    field === "journal" ? [entry.workflow, inWords(entry.type), entry.step].filter(Boolean).join(" · ") : undefined,
  caption({ state: { open, running } }) {
    if (open > 0) return { note: countOf(open, "open workflow") };
    return running > 0 ? { note: `runs ${countOf(running, "task")}` } : {};
  },
};
