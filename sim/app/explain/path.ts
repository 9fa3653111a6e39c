/** The causal path of a post-mortem, with the handler and source line of each step. */
import type { Trouble } from "../../campaign/hunt/trouble.ts";
import { describePath } from "../../explain/causal-path.ts";
import { endpointName, formatValue } from "../../explain/index.ts";
import { wayTo, type Told } from "../../explain/way.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { applicationsOf, appliedTwice, counterexampleOf, keysOf, type Application } from "./counterexample.ts";
import type { Evidence } from "./evidence.node.ts";
import { guestPath } from "./guest-path.node.ts";
import { HandlerProbe, type KeyChange, type Site } from "./handler-probe.ts";
import { InvariantProbe } from "./invariant-probe.ts";
import type { Rerun } from "./rerun.ts";
import { SourceLines, type SourceLine } from "./source-lines.node.ts";

export interface PathStep extends Told {
  /** Absent for what no handler did, such as a fault or a plain client's invocation. */
  readonly handler?: string;
  /** The innermost line of `stack`. */
  readonly file?: string;
  readonly line?: number;
  /** From the handler to the line that caused the step. */
  readonly stack?: readonly SourceLine[];
}

/** Of the events that an invariant's failing check looked back at, so many are shown. */
const MOST_SOURCES = 3;
const MOST_ASSIGNMENTS = 4;

interface Found {
  readonly steps: readonly Told[];
  readonly keys: readonly string[];
  /** By position among the changes to `keys`, which is the same in every rerun. */
  readonly applications: ReadonlyMap<number, Application>;
}

/** Without `rerun`, the path has only what the trace shows. */
export async function pathTo(trouble: Trouble, evidence: Evidence, rerun: Rerun | undefined): Promise<PathStep[]> {
  const { steps, keys, applications } = await findSteps(trouble, evidence, rerun);
  const { scenario: loaded, events } = evidence;
  if (rerun === undefined || typeof loaded === "string") return [...steps];
  if (isAsyncNode(loaded.scenario.protocol)) return guestPath(steps, trouble, { ...evidence, scenario: loaded }, rerun);
  if (steps.length === 0) return [];
  const probe = new HandlerProbe(
    keys,
    steps.map(({ event }) => inputOf(event, evidence)),
  );
  await rerun.probed([probe], steps.at(-1)?.timeNs ?? 0);
  const lines = new SourceLines(loaded.module?.bundled);
  const fields = loaded.scenario.protocol.invariants?.find(({ name }) => name === trouble.name)?.fields;
  return steps.flatMap((step) => {
    const applied = [...applications].filter(([, { change }]) => change.event === step.event);
    if (applied.length > 0)
      return applied.map(([position, application]) =>
        located({ ...step, text: describeApplication(application, evidence) }, probe.changes[position]?.site, lines),
      );
    const event = events.at(step.event) as TraceEvent;
    const sites = probe.sites.get(inputOf(step.event, evidence)) ?? [];
    const text = isOutput(event) ? step.text : withAssignments(step, sites, fields);
    return [located({ ...step, text }, siteOf(event, sites, fields, evidence), lines)];
  });
}

async function findSteps(trouble: Trouble, evidence: Evidence, rerun: Rerun | undefined): Promise<Found> {
  const { events, header, result } = evidence;
  if (trouble.kind !== "violation" && trouble.kind !== "level")
    return { steps: wayTo(trouble, evidence), keys: [], applications: new Map() };
  // What an invariant finds at the end is reported at the run's last event, which has nothing to do with it.
  const end = trouble.kind === "violation" && trouble.atNs === header.durationNs ? undefined : trouble.event;
  const invocations = counterexampleOf(trouble, evidence);
  const keys = [...new Set(invocations.flatMap(keysOf))];
  const [handlers, invariant] = [new HandlerProbe(keys, []), new InvariantProbe(trouble.name)];
  await rerun?.probed(trouble.kind === "level" ? [handlers] : [invariant], trouble.atNs ?? Infinity);
  const changes = handlers.changes.filter(({ event }) => event <= (end ?? Infinity));
  const operations = [...invocations, ...repeatedIncrement(invocations, changes, evidence)];
  const answering = events.at(inputOf(events.at(end ?? -1)?.cause ?? -1, evidence))?.peer ?? -1;
  const applications = operations.flatMap((one) => applicationsOf(one, changes, answering, evidence));
  const sources = [...new Set(invariant.sources.toReversed())]
    .filter((id) => (events.at(id)?.time ?? 0) > 0)
    .slice(0, MOST_SOURCES);
  const deciding = invariant.deciding.filter((id) => (events.at(id)?.time ?? 0) > 0);
  const named = trouble.kind === "violation" && end !== undefined ? (result.violations[0]?.nodes ?? []) : [];
  const subject = {
    end,
    operations: operations.map(({ operation }) => operation),
    events: [...sources, ...deciding, ...applications.map(({ change }) => change.event)],
    nodes: named.map((name) => header.nodes.indexOf(name)),
  };
  const steps = describePath(trouble, subject, evidence);
  return { steps, keys, applications: new Map(applications.map((one) => [handlers.changes.indexOf(one.change), one])) };
}

/** The invocation of an operation without a value that was applied twice, if the counterexample does not have it. */
function repeatedIncrement(
  known: readonly TraceEvent[],
  changes: readonly KeyChange[],
  evidence: Evidence,
): TraceEvent[] {
  const invocation = evidence.events.at(evidence.influence.invocationOf(appliedTwice(changes)));
  if (invocation === undefined || invocation.name === "read" || known.some(({ id }) => id === invocation.id)) return [];
  return [invocation];
}

const OUTPUTS = new Set(["send", "emit", "persist", "write", "ok", "fail", "info", "crash"]);
const isOutput = ({ kind }: TraceEvent): boolean => OUTPUTS.has(kind);

/** The event whose handler caused this one, or the event itself if a handler ran for it. */
function inputOf(id: number, { events }: Evidence): number {
  const event = events.at(id);
  return event !== undefined && isOutput(event) ? event.cause : id;
}

/** The call that produced an output. For an input, the assignment that matters most, or else the first thing its handler did. */
function siteOf(
  event: TraceEvent,
  sites: readonly Site[],
  fields: readonly string[] | undefined,
  { header }: Evidence,
): Site | undefined {
  const doing = (...actions: string[]): Site[] => sites.filter(({ action }) => actions.includes(action));
  const isNamed = (name: unknown): boolean => event.name === name || event.name.endsWith(`/${String(name)}`);
  switch (event.kind) {
    case "send": {
      const peer = endpointName(event.peer, header);
      const isThis = ({ action, args: [to, message] }: Site): boolean =>
        action === "reply"
          ? event.name === "reply" && (to as { readonly operation: number }).operation === event.operation
          : String(to).split(".")[0] === peer && isNamed((message as { readonly type?: string } | undefined)?.type);
      return doing("send", "reply").find(isThis) ?? doing("forward", "ask")[0];
    }
    case "emit":
      return doing("emit").find(({ args }) => isNamed(args[0]));
    case "ok":
    case "fail":
    case "info":
      return doing("complete")[0];
    case "crash":
      return doing("throw")[0];
    default: {
      const isWatched = ({ args }: Site): boolean => fields?.includes(args[0] as string) === true;
      const isEffect = ({ action }: Site): boolean => action !== "get";
      return (
        doing("throw")[0] ?? doing("set").findLast(isWatched) ?? doing("set")[0] ?? sites.find(isEffect) ?? sites[0]
      );
    }
  }
}

/** Adds the fields that the handler assigned, those that the invariant watches first. */
function withAssignments(
  { text, consequence = "" }: ReturnType<typeof describePath>[number],
  sites: readonly Site[],
  fields: readonly string[] = [],
): string {
  const assigned = new Map(
    sites.filter(({ action }) => action === "set").map(({ args }) => [args[0] as string, args[1]]),
  );
  const isScalar = (value: unknown): boolean => typeof value !== "object" || value === null;
  const shown = [...assigned]
    .filter(([field, value]) => isScalar(value) || fields.includes(field))
    .sort(([a], [b]) => Number(fields.includes(b)) - Number(fields.includes(a)))
    .slice(0, MOST_ASSIGNMENTS)
    .map(([field, value]) =>
      isScalar(value) || Array.isArray(value) ? `${field} = ${formatValue(value, 30)}` : field,
    );
  if (shown.length === 0) return text;
  return `${text.slice(0, text.length - consequence.length)}; sets ${shown.join(", ")}${consequence}`;
}

function describeApplication(
  { change: { node, field, key, after }, isRepeat }: Application,
  { header }: Evidence,
): string {
  const assignment = `${endpointName(node, header)} sets ${field}[${key}] = ${formatValue(after)}`;
  return isRepeat ? `${assignment}, applying the same operation again` : assignment;
}

function located(step: Told, site: Site | undefined, lines: SourceLines): PathStep {
  if (site === undefined) return step;
  const stack = lines.of(site);
  return { ...step, handler: site.handler, ...(stack.length > 0 && { ...stack.at(-1), stack }) };
}
