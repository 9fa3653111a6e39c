/**
 * Chooses the state panel's tabs. A tab is either an overview, such as the partitions, or the name of one of the nodes'
 * fields that is a log or a record. Undefined stands for the table of all fields.
 */
import { SERVICES } from "../../../sim/trace/service-names.ts";
import { TABLES_TAB } from "../../displays/display.ts";
import { displayOf } from "../../displays/index.ts";
import { drawnIn } from "../../drawing/drawing.ts";
import { GRAPH_TAB } from "../../drawing/graph.ts";
import { CLIENTS_TAB, PARTITIONS_TAB } from "../../drawing/partitions.ts";
import { WORKFLOWS_TAB } from "../../drawing/workflows.ts";
import { REQUESTS_TAB } from "../../overviews/data.ts";
import type { StateHeader, StateRun } from "../../view.ts";

/** What the viewer knows about a run: its header, its result, its summary, and the nodes' fields. */
type Story = StateRun["story"];
type Field = Story["fields"][number];

/** The overviews that need only the nodes' present state. */
export function stateTabs(header: StateHeader): string[] {
  const { partitions, workflows, graph } = drawnIn(header) ?? {};
  const tabs: string[] = [];
  if (partitions) tabs.push(PARTITIONS_TAB);
  if (workflows) tabs.push(WORKFLOWS_TAB);
  if (graph) tabs.push(GRAPH_TAB);
  if (displayOf(header).tables?.title) tabs.push(TABLES_TAB);
  return tabs;
}

/** The tab that is open at first. It shows the violated invariant's field if it can, and otherwise the main data. */
export function firstTab({ story, overviewTabs }: Pick<StateRun, "story" | "overviewTabs">): string | undefined {
  const firstLog = story.fields.find(({ shape }) => shape === "log");
  const firstRecord = story.fields.find(({ shape }) => shape === "record");

  // Services have a log only if they report their entries, which then say more than their requests.
  const prefersLogToRequests = firstLog !== undefined && story.header.protocol === SERVICES;
  const isPassedOver = (tab: string): boolean => tab === CLIENTS_TAB || (tab === REQUESTS_TAB && prefersLogToRequests);
  const overview = overviewTabs.find((tab) => !isPassedOver(tab));

  const violated = story.summary?.violated;
  if (violated === undefined) return overview ?? fieldOfModel(story)?.name ?? firstLog?.name ?? firstRecord?.name;

  const isAtClient = story.header.clients.includes(violated.node);
  if (isAtClient && overviewTabs.includes(CLIENTS_TAB)) return CLIENTS_TAB;

  const violatedField = fieldNamed(violated.field, story);
  if (violatedField !== undefined) return tabOf(violatedField);

  // A node may not show the violated field. Without an overview, the last change that it does show is the best evidence.
  return overview ?? tabOf(lastChangedField(story));
}

/** A scalar gets no tab. */
function tabOf(field: Field | undefined): string | undefined {
  return field?.shape === "scalar" ? undefined : field?.name;
}

function fieldNamed(name: string | undefined, { fields }: Story): Field | undefined {
  return fields.find((field) => field.name === name);
}

/** Searches the steps that led to the violation, from the last to the first. */
function lastChangedField(story: Story): Field | undefined {
  const steps = story.summary?.steps ?? [];
  for (const { changes = [] } of steps.toReversed()) {
    for (const change of changes) {
      const field = fieldNamed(change.field, story);
      if (field !== undefined) return field;
    }
  }
  return undefined;
}

/**
 * An architecture connects services and models of systems, such as a database, and its first log is some controller's.
 * This finds a field of the model that a violation names, or else of the first model.
 */
function fieldOfModel({ header, result, fields }: Story): Field | undefined {
  const violatingNode = result?.violations[0]?.nodes?.[0] ?? "";
  const violatingRole = header.roles?.[header.nodes.indexOf(violatingNode)] ?? "";

  const models = header.architecture?.boxes.filter(({ kind }) => kind !== "service") ?? [];
  const model = models.find(({ roles }) => roles.includes(violatingRole)) ?? models[0];
  if (model === undefined) return undefined;

  const candidates = fields.filter(({ name, shape }) => shape !== "scalar" && name.startsWith(`${model.name}/`));
  // Its log has the writes, whereas a record may be only its configuration.
  return candidates.find(({ shape }) => shape === "log") ?? candidates[0];
}
