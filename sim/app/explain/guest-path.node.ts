/**
 * Adds source lines to the causal path of a failure (the events that led to it) in "guests": async nodes and services.
 *
 * A guest's messages are sent by the simulator's handlers, whose names mean nothing to the user. So the run is repeated
 * with a `GuestProbe`, which records the `file:line` in the user's code (the "site") behind each message and file
 * operation. The path also gains the file operations that crashes undid and, for services, the last send before a
 * crash or a pause.
 */
import { dirname, resolve } from "node:path";
import type { Trouble } from "../../campaign/hunt/trouble.ts";
import { endpointName, formatCount } from "../../explain/index.ts";
import { describeStep, type Told } from "../../explain/way.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { displayPath } from "../../platform/display-path.node.ts";
import type { Evidence } from "./evidence.node.ts";
import { GuestProbe, type Undone } from "./guest-probe.ts";
import type { Rerun } from "../../diagnose/rerun.ts";
import type { SourceLine } from "../../explain/steps/index.ts";
import type { LoadedScenario } from "../load/loaded.ts";

/** A step of the path (`Told`: an event's id and time, with a sentence), and its source line if that is known. */
export type GuestStep = Told & Partial<SourceLine> & { readonly stack?: readonly SourceLine[] };

/** The limits on each kind of step. The last ones before the failure are shown. */
const MAX_CRASHES = 2;
const MAX_UNDONE = 3;
const MAX_INTERRUPTED = 2;

/** Returns `steps` with their sites, and the added steps, in event order. The second argument locates the failure. */
export async function guestPath(
  steps: readonly Told[],
  { atNs = Infinity, event: failureEvent = Infinity }: Trouble,
  evidence: Evidence & { readonly scenario: LoadedScenario },
  rerun: Rerun,
): Promise<GuestStep[]> {
  const { header, events, scenario: loaded } = evidence;
  const probe = new GuestProbe(header.nodes);
  await rerun.traced(probe, atNs);

  const { deployment } = loaded.scenario;
  const folder = deployment ? resolve(loaded.folder, deployment.folder) : dirname(loaded.module?.bundled.path ?? ".");
  const withSource = (step: Told, site: string | undefined): GuestStep => {
    const [, file, line] = /^(.*):(\d+)$/.exec(site ?? "") ?? [];
    if (file === undefined) return step;
    const source = { file: displayPath(resolve(folder, file)), line: Number(line) };
    return { ...step, ...source, stack: [source] };
  };
  // A delivery or a drop has the site of its send.
  const siteOf = (id: number): string | undefined => {
    const event = events.at(id);
    const followsSend = event?.kind === "deliver" || event?.kind === "drop";
    return probe.sites.get(followsSend ? event.cause : id);
  };

  const interrupted = deployment === undefined ? [] : interruptedWork(failureEvent, probe, evidence);
  const stepsByEvent = new Map(
    [...interrupted, ...steps].map((step) => [step.event, withSource(step, siteOf(step.event))]),
  );

  const undone = probe.undone.filter(({ crash }) => crash <= failureEvent).slice(-MAX_CRASHES);
  const losses = undone.flatMap((undoneByCrash) =>
    lossSteps(undoneByCrash, evidence).map(([step, site]) => withSource(step, site)),
  );
  return [...stepsByEvent.values(), ...losses].sort((a, b) => a.event - b.event);
}

/** A step and its site for each of the last file operations that a crash undid. */
function lossSteps({ crash, node, operations }: Undone, { events, header }: Evidence): [Told, string | undefined][] {
  const timeNs = events.at(crash)?.time ?? 0;
  // A large write has one entry for each page, so equal entries are merged.
  const distinct = [
    ...new Map(operations.map((operation) => [`${operation.text} ${operation.site}`, operation])).values(),
  ];
  const omitted = distinct.length - MAX_UNDONE;
  return distinct.slice(-MAX_UNDONE).map(({ text, site, entry: { op } }, at) => {
    const unsynced = op === "write" || op === "truncate" ? "the file" : "its folder";
    const more = at === 0 && omitted > 0 ? `, and ${formatCount(omitted)} earlier ones` : "";
    const step = `the crash of ${endpointName(node, header)} undoes ${text}, because ${unsynced} was not synced${more}`;
    return [{ event: crash, timeNs, text: step }, site];
  });
}

/** The last request or response that the user's code sent before each of the last kills, crashes and pauses. */
function interruptedWork(failureEvent: number, { sites }: GuestProbe, evidence: Evidence): Told[] {
  const { events } = evidence;
  const lastSends = new Map<number, number>();
  const sendsAndFaults: number[][] = [];
  const onEvent = ({ id, kind, node }: TraceEvent): void => {
    if (id > failureEvent) return;
    const isInterruption = kind === "crash" || kind === "pause";
    if (sites.has(id)) lastSends.set(node, id);
    else if (isInterruption && lastSends.has(node)) sendsAndFaults.push([lastSends.get(node)!, id]);
  };
  events.trace.forEach({ event: onEvent });

  return sendsAndFaults
    .slice(-MAX_INTERRUPTED)
    .flat()
    .map((id) => describeStep(events.at(id) as TraceEvent, evidence));
}
