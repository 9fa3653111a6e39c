/** The operations that a violated consistency level is about. */
import type { Trouble } from "../../campaign/hunt/trouble.ts";
import { counterexampleInvocations } from "../../observe/checks/rules/counterexample.ts";
import { HistoryLog } from "../../run/logs.ts";
import { routesFor } from "../../run/request-routes.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Evidence } from "./evidence.node.ts";

/** Their invocations, the one that cannot be explained last. */
export function counterexampleOf(
  trouble: Pick<Trouble, "kind" | "name">,
  { scenario, events, header }: Evidence,
): TraceEvent[] {
  if (trouble.kind !== "level" || typeof scenario === "string") return [];
  const { model } = scenario.scenario;
  const history = new HistoryLog(header.nodes.length, header.clients, routesFor(model, header.nodes));
  events.trace.forEach(history);
  const options = { consistency: trouble.name, ...(model !== undefined && { model }) };
  return counterexampleInvocations(history.events, options).flatMap((id) => events.at(id) ?? []);
}
