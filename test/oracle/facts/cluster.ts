/** Recounts of the facts about members and replicas, from the protocols' events. The product reads the nodes' states. */
import { emitted, ofKind, type Event } from "../../metrics/recount/recording.ts";
import { isRunning, isUp, type Recorded } from "./recorded.ts";
import { counted, unique, type Recount } from "./recount.ts";

export const declaredDead: Recount<"declaredDead"> = (run) => {
  const wrong = emitted(run.events, "member.dead").filter(({ data, id }) => isUp(run, data.member, id));
  return counted(unique(wrong.map(({ data }) => data.member)).length);
};

export const heldDead: Recount<"heldDead"> = (run) => {
  const running = run.nodes.filter((node) => isRunning(run, node));
  const news = ofKind(run.events, "emit", "boot").filter(
    ({ kind, name }) => kind === "boot" || /^member\.(dead|back|suspected)$/.test(name),
  );
  const holdsDead = (accuser: string, member: string): boolean =>
    news.findLast(({ node, kind, data }) => run.names[node] === accuser && (kind === "boot" || data.member === member))
      ?.name === "member.dead";
  const nodes = running.filter((member) => running.some((accuser) => holdsDead(accuser, member)));
  return counted(nodes.length, {
    nodes,
    views: running.flatMap((accuser) => running.filter((member) => holdsDead(accuser, member))).length,
    by: running.filter((accuser) => running.some((member) => holdsDead(accuser, member))),
  });
};

const hasEmitted = ({ events }: Recorded, name: string, node: string): boolean =>
  emitted(events, name).some(({ data }) => data.node === node);

export const unfinishedChange: Recount<"unfinishedChange"> = (run) =>
  [
    ["join", "joining", "member.joined"],
    ["decommission", "leaving", "member.left"],
  ].flatMap(([fault, change, event]) => {
    const begun: string[] = run.faults.flatMap(({ start }) =>
      start.name === fault ? (start.data.command ?? start.data.nodes) : [],
    );
    const nodes = begun.filter((node) => !hasEmitted(run, event!, node));
    return counted(nodes.length, {
      change,
      nodes,
      waitsFor: run.nodes.filter((node) => ofKind(run.events, "crash").some((crash) => run.names[crash.node] === node)),
    });
  });

export const replaced: Recount<"replaced"> = (run) => {
  const { replace = {} } = Object(run.given["options"]);
  const by = Object.keys(replace).filter((node) => hasEmitted(run, "member.joined", node));
  return counted(by.length, { by, nodes: by.map((node) => replace[node]) });
};

/** Every generated Kafka scenario has a consumer group, so the offsets topic counts. */
export const tooFewInSync: Recount<"tooFewInSync"> = ({ given, events, endNs }) => {
  const { minInsyncReplicas: needed = 1 } = Object(given["options"]);
  const changes = ofKind(events, "emit").filter(
    ({ name, data }) => name.startsWith("isr.") && !data.partition.startsWith("__transaction"),
  );
  const periods = changes.flatMap(({ data: { partition, isr }, time, id }) => {
    const next = changes.find(
      (one) => one.id > id && one.data.partition === partition && one.data.isr.length >= needed,
    );
    return isr.length < needed ? { partition, lengthNs: (next?.time ?? endNs) - time } : [];
  });
  const lengthNs = Math.max(...periods.map((one) => one.lengthNs));
  return counted(unique(periods.map(({ partition }) => partition)).length, { needed, lengthNs });
};

/** In these, every node serves requests by itself. */
const LEADERLESS = /^(lww-register|crdt-|gossip-(rumours|plumtree)|quorum-store|cassandra)/;

export const unusedSide: Recount<"unusedSide"> = (run, stated) => {
  const { events, nodes, faults } = run;
  if (stated.length === 0 && !LEADERLESS.test(run.given.protocol)) return undefined;
  const unused = faults
    .filter(({ start }) => start.name === "isolate")
    .flatMap(({ start, untilNs }) => {
      const isRequest = ({ kind, id, time, peer }: Event): boolean =>
        kind === "deliver" && id > start.id && time < untilNs && peer >= nodes.length;
      const reached = unique(events.filter(isRequest).map(({ node }) => nodes[node]));
      const running = nodes.filter((node) => isUp(run, node));
      const sides = [true, false].map((isCut) => running.filter((node) => start.data.nodes.includes(node) === isCut));
      const idle = sides.filter((side) => !side.some((node) => reached.includes(node)));
      return idle.length === 1 && idle[0]!.length > 0 ? [idle[0]!] : [];
    });
  return counted(unused.length, { nodes: unused[0] });
};

/** The first event of each term that several nodes contested and none won. Undefined if a candidate may lack a quorum. */
export function splitVotes(run: Recorded): number[] | undefined {
  if (run.faults.some(({ start }) => start.name !== "crash" && start.name !== "slow") || run.protocol.parts)
    return undefined;
  const starts = emitted(run.events, "election.started");
  const won = emitted(run.events, "election.won").map(({ data }) => data.term);
  const hasMajority = ({ id }: Event): boolean =>
    2 * run.nodes.filter((node) => isUp(run, node, id)).length > run.nodes.length;
  return unique(starts.map(({ data }) => data?.term))
    .slice(0, -1)
    .filter((term) => !won.includes(term))
    .map((term) => starts.filter(({ data }) => data.term === term))
    .flatMap((own) => (unique(own.filter(hasMajority).map(({ node }) => node)).length > 1 ? own[0]!.id : []));
}

/** Accusations of a member that is up, unless a fault names it, or an isolation cuts the accuser off from it. */
export function falseAlarms(run: Recorded, event: string): number {
  return emitted(run.events, event).filter(({ id, time, node, data: { member } }) => {
    const active = run.faults
      .filter(({ start, untilNs }) => start.id < id && time <= untilNs)
      .map(({ start }) => start);
    const isExcused = ({ name, data: { nodes } }: Event): boolean =>
      nodes.includes(member) || (name === "isolate" && nodes.includes(run.names[node]));
    return isUp(run, member, id) && !active.some(isExcused);
  }).length;
}
