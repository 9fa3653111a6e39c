/** A service's failure as a sequence diagram, with a lifeline for each request and the data between them. */
import { heaviest, type DataStep, type DataStory } from "../sim/explain/data/story.ts";
import { framesText, laneLetter, stepParts } from "../sim/explain/data/words.ts";
import type { Lifeline, SequenceRow } from "./model/narrative/story.ts";

const MOST_ROWS = 14;
const DETAILS: { readonly [kind: string]: string } = { call: "a call of the test", check: "the test's check" };

/** A file is on its writer's machine, so it has no lifeline of its own. */
const serverOf = (step: DataStep): string | undefined =>
  step.type === "missing" || step.type === "refused" || (step.type === "exchange" && step.protocol !== "file")
    ? step.server
    : undefined;

export function dataSequenceOf(story: DataStory): { sequence: SequenceRow[]; lifelines: Lifeline[] } {
  const steps = heaviest(story.steps, MOST_ROWS);
  const lanes = story.lanes.map(({ kind, node, request }, at) => ({
    name: `${laneLetter(at)} on ${node}`,
    detail: request ?? DETAILS[kind] ?? "background work",
  }));
  const servers = [...new Set(steps.flatMap((step) => serverOf(step) ?? []))];
  const columnOf = (lane: number): number => (lane === 0 ? 0 : lane + servers.length);
  const nodes = story.lanes.map(({ node }) => node).toSpliced(1, 0, ...servers);
  const targetOf = (step: DataStep): number =>
    nodes.findIndex((node) =>
      step.type === "fault" ? step.nodes.includes(node) : "node" in step && step.node === node,
    );
  const rows = steps.map((step): SequenceRow => {
    const [action, outcome] = stepParts(step);
    const [server, frames] = [serverOf(step), framesText(step, true)];
    const { event, timeNs, lane } = step;
    const target = server === undefined ? undefined : 1 + servers.indexOf(server);
    const from = lane === undefined ? (target ?? targetOf(step)) : columnOf(lane);
    const isLost =
      step.type === "missing" || step.type === "refused" || (step.type === "exchange" && step.fate === "undelivered");
    const type = step.type === "fault" ? "fault" : isLost ? "lost" : lane === undefined || !target ? "note" : "message";
    const text = step.type === "exchange" ? step.text : action;
    const label = lane === undefined && step.type === "exchange" ? `the test reads ${text}` : text;
    return {
      type,
      event,
      timeNs,
      from,
      to: target ?? from,
      label,
      change: [outcome, frames].filter(Boolean).join(" · "),
    };
  });
  const stores = servers.map((name) => ({ name, detail: "" }));
  return { sequence: rows, lifelines: [...lanes.slice(0, 1), ...stores, ...lanes.slice(1)] };
}
