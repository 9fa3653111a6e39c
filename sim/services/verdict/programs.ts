/**
 * What a report says about jobs (services that run once and exit), the ports of real programs, and the settings of
 * servers. It comes from the notes that the supervisor keeps during the run.
 */
import { formatInstant, listOf } from "../../explain/index.ts";
import type { ExpectationResult } from "../../result/result.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import { summaryOf } from "./error-summary.ts";

const FULL_LENGTH = 2_000;

/**
 * Reports a job that failed or did not finish, or a health check that never passed. The run then tested nothing else.
 */
export function judgeJobs(notes: readonly TimedNote[]): ExpectationResult[] {
  const name = "jobs";
  const failed = notes.find((note) => note.type === "failedJob");
  if (failed !== undefined) {
    const { node, event, atNs } = failed;
    const detail = `The job ${node} ${summaryOf(failed, FULL_LENGTH)}`;
    return [{ name, verdict: "fail", detail, symptom: node, event, atNs }];
  }
  const blocker = notes.find((note) => note.type === "neverHealthy");
  if (blocker !== undefined) {
    const { node, services, failure } = blocker;
    const why = failure === undefined ? "No check ended in its last boot" : `Its last check ${failure}`;
    const detail = `${node} never became healthy, so ${listOf(services)} did not start. ${why}`;
    return [{ name: "health", verdict: "unknown", detail }];
  }
  const unfinished = notes.filter((note) => note.type === "unfinishedJob").map(({ node }) => node);
  const detail = `${listOf(unfinished)} did not exit before the run ended, so the test never started.`;
  return unfinished.length === 0 ? [] : [{ name, verdict: "unknown", detail }];
}

/** Warns of each server that kept its writes only because our default settings are more durable than its own. */
export function defaultsThatMattered(notes: readonly TimedNote[]): string[] {
  const kept = notes.filter((note) => note.type === "keptByDefault");
  return [...new Map(kept.map((note) => [note.node, note.settings]))].map(([node, settings]) => {
    const list = (which: "ours" | "stock"): string =>
      listOf(settings.map((setting) => `\`${setting.name}: ${setting[which]}\``));
    return `${node} kept its writes through a restart because Splitbrain sets ${list("ours")}. A stock server has ${list("stock")}, and may lose them. Copy yours into \`settings\``;
  });
}

export function adviceOnPorts(notes: readonly TimedNote[]): string[] {
  return notes.flatMap((note) => {
    if (note.type === "listenedLate") {
      return `${note.node} was slow to listen, so the test started without it. To wait for it, give the service \`ports: ${note.ports[0]}\``;
    }
    if (note.type === "unhealthy") {
      return `${note.node} was unhealthy at ${formatInstant(note.atNs)}: its check ${note.failure}`;
    }
    if (note.type === "unknownHost") {
      return `lookups of the host \`${note.host}\` kept failing, as no service has that name`;
    }
    if (note.type === "missingCall") {
      return `${note.node} listens on no port. Its call of ${note.call} failed, as that is not simulated`;
    }
    if (note.type !== "refusedPort") return [];
    const { node, port, ports } = note;
    return ports.includes(port)
      ? `${node} listens on port ${port} of the loopback interface only, so other machines are refused. Bind it to 0.0.0.0`
      : `${node} refused connections to port ${port}. It listens on ${listOf(ports.map(String))}`;
  });
}
