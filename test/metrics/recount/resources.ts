/** Messages, disks, queues and their cost, as scenarios/manual/reference/scenario.md defines them. */
import { ms } from "../../../sim/protocol.ts";
import { ofKind, ratio, statistics, sum, type Event, type Figures, type Recording } from "./recording.ts";
import { CLIENT_ZONES, PRICES } from "./scenarios.ts";

const REASONS = ["loss", "cut", "down", "queue", "checksum", "reset", "inbox", "unknown"];
const QUEUE = ["mean", "p99", "max"];

const bytesOf = (events: readonly Event[]): number => sum(events.map(({ bytes }) => bytes));

function usage({ names, nodeCount }: Recording, events: readonly Event[]) {
  const sends = ofKind(events, "send");
  const internal = sends.filter(({ node, peer }) => node < nodeCount && peer < nodeCount);
  /** One part of `eu-a-1` is the region, and two are the zone. */
  const placeOf = (endpoint: number, parts: number): string =>
    (Reflect.get(CLIENT_ZONES, names[endpoint]!) ?? names[endpoint]).split("-", parts).join();
  const across = (parts: number) =>
    bytesOf(sends.filter(({ node, peer }) => placeOf(node, parts) !== placeOf(peer, parts)));
  return {
    "messages.sent": internal.length,
    "bytes.sent": bytesOf(internal),
    "bytes.crossZone": across(2),
    "bytes.crossRegion": across(1),
    syncs: ofKind(events, "synced").length,
    "bytes.written": bytesOf(ofKind(events, "persist", "write")),
  };
}

export function totals(recording: Recording): Figures {
  const { events, nodeCount } = recording;
  const internal = events.filter(({ node, peer }) => node < nodeCount && peer < nodeCount);
  const dropped = (some: readonly Event[], why: string) =>
    ofKind(some, "drop").filter(({ reason }) => reason === why).length;
  return {
    ...usage(recording, events),
    "messages.delivered": ofKind(internal, "deliver").length,
    "messages.duplicated": ofKind(internal, "duplicate").length,
    "messages.dropped": ofKind(internal, "drop").length,
    ...Object.fromEntries(REASONS.map((reason) => [`messages.dropped.${reason}`, dropped(internal, reason)])),
    "messages.shed": dropped(events, "inbox"),
    "disk.errors": ofKind(events, "diskError").length,
    "disk.damaged": ofKind(events, "damage").length,
    "disk.found": new Set(ofKind(events, "recover").map(({ node, incarnation }) => `${node} ${incarnation}`)).size,
    ...statistics(
      "inbox",
      QUEUE,
      ofKind(events, "arrive").map(({ queue }) => queue),
    ),
    ...statistics(
      "link.queue",
      QUEUE,
      ofKind(events, "wait").map(({ queue }) => queue),
    ),
    ...statistics(
      "link.wait",
      QUEUE,
      ofKind(events, "wait").map(({ data }) => data),
    ),
  };
}

export function costs(recording: Recording): Figures {
  const { given, nodeCount, operations } = recording;
  const fromNs = ms(given.warmup);
  const responses = operations
    .filter(({ isCompleted, end }) => isCompleted && end.time >= fromNs)
    .map(({ end }) => end);
  const untilNs = Math.max(ms(given.until), ...responses.map(({ time }) => time));
  const lastId = Math.max(...responses.map(({ id }) => id));
  const events = recording.events.filter(({ time, id }) => time >= fromNs && (time <= ms(given.until) || id <= lastId));
  const used = usage(recording, events);
  const bill = {
    nodes: (PRICES.perNodeHour * nodeCount * (untilNs - fromNs)) / 3600e9,
    requests: (PRICES.perMillionRequests * ofKind(events, "send").filter(({ node }) => node >= nodeCount).length) / 1e6,
    syncs: (PRICES.perMillionSyncs * used.syncs) / 1e6,
    written: (PRICES.perGBWritten * used["bytes.written"]) / 1e9,
    crossZone: (PRICES.perGBAcrossZones * (used["bytes.crossZone"] - used["bytes.crossRegion"])) / 1e9,
    crossRegion: (PRICES.perGBAcrossRegions * used["bytes.crossRegion"]) / 1e9,
  };
  const each = (total: number): number | null => ratio(total, responses.length);
  return Object.fromEntries([
    ...Object.entries(used).map(([name, total]) => [`${name.replace(".sent", "")}.perOperation`, each(total)]),
    ...Object.entries(bill).map(([item, cost]) => [`cost.${item}`, cost]),
    ...Object.entries(bill).map(([item, cost]) => [`cost.perMillionOperations.${item}`, each(1e6 * cost)]),
    ["cost.total", sum(Object.values(bill))],
    ["cost.perMillionOperations", each(1e6 * sum(Object.values(bill)))],
  ]);
}

/** For the family `limited`: 3 ms a message on 20 cores, 2 ms a write, and 10 µs a byte between nodes. */
export function utilization({ given, events, nodeCount }: Recording): Figures {
  const inWindow = (fromNs: number, untilNs: number): number =>
    Math.max(0, Math.min(untilNs, ms(given.until)) - Math.max(fromNs, ms(given.warmup))) /
    ms(given.until - given.warmup);
  const oneAtATime = (some: readonly Event[], costOf: (event: Event) => number): number => {
    let idleNs = 0;
    return sum(some.map((event) => inWindow((idleNs = Math.max(idleNs, event.time)), (idleNs += costOf(event)))));
  };
  const nodes = Array.from({ length: nodeCount }, (_, node) => events.filter((event) => event.node === node));
  const links = nodes.flatMap((own) => nodes.map((_, to) => ofKind(own, "send").filter(({ peer }) => peer === to)));
  const cpus = nodes.map((own) => sum(ofKind(own, "deliver").map(({ time }) => inWindow(time - ms(3), time))) / 20);
  return {
    "utilization.cpu": Math.max(...cpus),
    "utilization.disk": Math.max(...nodes.map((own) => oneAtATime(ofKind(own, "persist", "write"), () => ms(2)))),
    "utilization.link": Math.max(...links.map((sends) => oneAtATime(sends, ({ bytes }) => 10_000 * bytes))),
  };
}
