/**
 * Version 2's defaults for the clients that `workload.at` places. The usual defaults suit one data centre. Across
 * regions, they would send a client past its local replica, and retry operations that are merely in flight.
 */
import { ms } from "../../kernel/time.ts";
import { isProgram } from "../../runtime/program.ts";
import type { WorldConfig } from "../../world/config.ts";
import { roundTrips } from "../../world/network/link.ts";
import type { Override } from "../reading/overrides.ts";
import type { Reader } from "../reading/reader.ts";
import type { Scenario } from "../scenario.ts";
import { formatDuration } from "../values/quantities.ts";
import { isBefore } from "../versions/release.ts";

/** One from the client to a node, and two among the nodes, as in a quorum's read with its write-back. */
const ROUND_TRIPS_PER_ATTEMPT = 3;
const ATTEMPTS_PER_OPERATION = 3;
/** So that the settings are round numbers. */
const STEP_NS = ms(50);
/** The first release with these defaults is 0.18. */
const SINCE = 18;

interface ClientSettings {
  readonly target: WorldConfig["workload"]["target"];
  readonly retryAfterNs: number;
  readonly timeoutNs: number;
}

/**
 * The settings in which these defaults differ from the usual ones. `scenario` has been read with the usual ones.
 * A file that an older `release` wrote keeps those. They are stated, because a derived file names today's release.
 */
export function placedClientSettings(scenario: Scenario, reader: Reader, release: string | undefined): Override[] {
  const { workload } = scenario.world;
  const arePlaced = reader.at("workload.at") !== undefined && workload.clients > 0;
  // A client program has its own routing and timeouts.
  if (!reader.defaults.suitsPlacedClients || !arePlaced || isProgram(scenario.protocol.client)) return [];

  const usual = { target: workload.target, retryAfterNs: workload.retry.after, timeoutNs: workload.timeout };
  const suited = suitedSettings(usual, longestRoundTripNs(scenario.world), reader);
  const chosen = isBefore(release, SINCE) ? usual : suited;

  const settings: Override[] = [];
  if (suited.target !== usual.target) settings.push({ path: "workload.target", value: chosen.target });
  if (suited.timeoutNs !== usual.timeoutNs) {
    settings.push({ path: "workload.timeout", value: formatDuration(chosen.timeoutNs) });
  }
  if (suited.retryAfterNs !== usual.retryAfterNs && workload.retry.enabled) {
    settings.push(retryAfterSetting(formatDuration(chosen.retryAfterNs), reader));
  }
  return settings;
}

function suitedSettings(usual: ClientSettings, roundTripNs: number, reader: Reader): ClientSettings {
  const isStated = (key: string): boolean => reader.at(`workload.${key}`) !== undefined;
  const attemptNs = Math.ceil((ROUND_TRIPS_PER_ATTEMPT * roundTripNs) / STEP_NS) * STEP_NS;
  const timeoutNs = isStated("timeout")
    ? usual.timeoutNs
    : Math.max(usual.timeoutNs, ATTEMPTS_PER_OPERATION * attemptNs);

  // A client whose node is down must have time to try another within a stated timeout.
  const patienceNs = Math.min(attemptNs, Math.floor(timeoutNs / 2));
  return {
    target: usual.target === "any" && !isStated("target") ? "nearest" : usual.target,
    retryAfterNs: isStated("retry.after") ? usual.retryAfterNs : Math.max(usual.retryAfterNs, patienceNs),
    timeoutNs,
  };
}

/** `retry: true` is no map, so a key cannot be added to it. */
function retryAfterSetting(after: string, reader: Reader): Override {
  const isFlag = reader.document.yaml.getIn(["workload", "retry"]) === true;
  return isFlag
    ? { path: "workload.retry", value: `{ after: ${after} }` }
    : { path: "workload.retry.after", value: after };
}

/** The longest median round trip from a node or a client to a node. One endpoint stands for its zone. */
function longestRoundTripNs(world: WorldConfig): number {
  const { nodes, zones, workload } = world;
  const seen = new Set<string>();
  let longestNs = 0;

  for (const [index, zone] of zones.slice(0, nodes.length + workload.clients).entries()) {
    const isClient = index >= nodes.length;
    const place = `${isClient} ${zone}`;
    if (seen.has(place)) continue;
    seen.add(place);

    const name = isClient ? `c${index - nodes.length + 1}` : nodes[index]!;
    for (const roundTripNs of roundTrips(world, { name, zone, isClient })) longestNs = Math.max(longestNs, roundTripNs);
  }
  return longestNs;
}
