/**
 * Runs in which faults never let up. Each run has a few sources of faults, and each source repeats for the
 * whole run, so that the same step is tried many times in different states. Times are as in `patterns.ts`.
 */
import { hasEffect } from "../../../faults/kinds.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import type { RunContext } from "../context.ts";
import { time, type Fields } from "../data.ts";
import { factor, weighted, type Factor } from "../design.ts";
import { DEFAULT_TIMESCALE_MS as TIMESCALE } from "../timescale.ts";
import { anyTarget, clientFaults, crashOf, fault, independentFaults, SHORTEST, type Stage } from "./patterns.ts";
import { anyRoute, routesOf } from "./traffic.ts";

/** In timescales: the mean length of a partition. */
const STEP = factor("step", [0.6, 1.5, 2.5, 2.5]);
const PARTITIONS = factor("partitions", ["none", "sides", "sides", "sides", "links", "both"]);
/** The share of the partitions that hold messages until they end, instead of dropping them. */
const HELD_SHARE = factor("held partitions", [0, 0, 0.5, 1]);
/** The share of the partitions that the next one follows at once. */
const SEAMLESS_SHARE = factor("seamless partitions", [0, 0.5, 0.9]);
/** Whether clients reach every node, only one side of each partition, or in some cases only one node. */
const CLIENTS = factor("client reach", ["all", "all", "side", "node"]);

const MAX_TYPES = 4;
const MAX_TRIGGERS = 5;

type Source = (context: RunContext, stage: Stage) => Fields[];

/** Within 70% of the mean. */
const around = (mean: number, dice: Dice): number => Math.round(mean * dice.between(0.3, 1.7));

/** One side of a partition. Selectors also find the nodes that joined. */
function anySide(stage: Stage): string[] {
  const { scene, leaders, dice } = stage;
  const { zones } = scene;
  if (zones.length > 1 && dice.chance(0.3)) return [`zone(${dice.pick(zones)})`];
  const first = leaders.length > 0 && dice.chance(0.7) ? dice.pick(leaders) : dice.pick(scene.nodes);
  return scene.nodes.length > 2 && dice.chance(0.4) ? [first, "random"] : [first];
}

function split({ choose, allows }: RunContext, stage: Stage): Fields[] {
  const { clients, dice } = stage;
  const side = anySide(stage);
  if (dice.chance(choose(HELD_SHARE))) return [{ clog: { link: [side, "rest"] } }];
  if (choose(CLIENTS) !== "side" || !allows("clientFaults")) return [{ partition: [side, "rest"] }];
  const near = clients.filter(() => dice.chance(0.5));
  return [
    {
      partition: [
        [...side, ...near],
        ["rest", ...clients.filter((client) => !near.includes(client))],
      ],
    },
  ];
}

/** Some links fail, often in one direction, so that the nodes disagree about which of them are reachable. */
function brokenLinks({ choose }: RunContext, stage: Stage): Fields[] {
  const { scene, dice } = stage;
  const kind = dice.chance(choose(HELD_SHARE)) ? "clog" : "block";
  return Array.from({ length: dice.whole(1, Math.ceil(scene.nodes.length / 2)) }, () => {
    const node = anyTarget(stage);
    const peer = dice.pick(["rest", ...scene.nodes.filter((other) => other !== node)]);
    const both = [{ [kind]: { from: node, to: peer } }, { [kind]: { from: peer, to: node } }];
    return dice.chance(0.4) ? both : [dice.pick(both)];
  }).flat();
}

const partitions: Source = (context, stage) => {
  const { choose } = context;
  const { dice, from, until } = stage;
  const style = choose(PARTITIONS);
  const items: Fields[] = [];
  for (let at = from; at < until && style !== "none";) {
    const length = around(choose(STEP) * TIMESCALE, dice);
    const isSplit = style === "sides" || (style === "both" && dice.chance(0.5));
    items.push(...(isSplit ? split : brokenLinks)(context, stage).flatMap((item) => fault(stage, at, length, item)));
    at += length + (dice.chance(choose(SEAMLESS_SHARE)) ? 0 : dice.whole(SHORTEST, dice.pick([60, 1.5 * TIMESCALE])));
  }
  return items;
};

const restarts: Source = (_context, stage) => {
  const { dice, from, until } = stage;
  const longest = dice.pick([30, 30, 2 * TIMESCALE]);
  const count = Math.ceil((dice.pick([0.15, 0.3, 0.7]) * (until - from)) / TIMESCALE);
  return Array.from({ length: count }, () => {
    const target = dice.pick([anyTarget(stage), anyTarget(stage), "random", "random", "majority", "all"]);
    const length = dice.whole(SHORTEST, target === "all" || target === "majority" ? 30 : longest);
    return fault(stage, dice.whole(from, until), length, crashOf(target, dice));
  }).flat();
};

const loss: Source = (_context, stage) =>
  fault(stage, stage.from, stage.until, { flaky: { nodes: "all", loss: stage.dice.pick(["10%", "25%"]) } });

/** A few messages arrive up to several timeouts late. */
const stragglers: Source = (_context, stage) => {
  const { dice, from, until } = stage;
  const [percent, longest] = [dice.pick([8, 25]), dice.pick([0.3, 1.5, 4]) * TIMESCALE];
  const by = `mix(${100 - percent}% 0s ${percent}% uniform(0s ${time(longest)}))`;
  // The last one arrives within the window.
  return fault(stage, from, until - from - longest, { slow: { nodes: "all", by } });
};

/** Some links are slower than others, so a relayed message can overtake a direct one. */
const slowLinks: Source = (_context, stage) => {
  const { scene, dice, from, until } = stage;
  const links = scene.nodes.flatMap((node, at) => scene.nodes.slice(at + 1).map((peer) => [node, peer]));
  const mean = dice.pick([20, 60]);
  return dice
    .some(links, Math.ceil(links.length * dice.between(0.2, 0.6)))
    .flatMap((link) => fault(stage, from, until, { slow: { link, by: time(around(mean, dice)) } }));
};

/** One or two types of message, or several that occur only after faults. Many of those never occur in a given run. */
function someTypes({ protocol, profile }: RunContext, stage: Stage): string[] {
  const { dice } = stage;
  const routes = routesOf(protocol, profile.routes);
  const chosen =
    routes.rare.length > 0 && dice.chance(0.5)
      ? dice.some(routes.rare, Math.min(MAX_TYPES, Math.ceil(routes.rare.length / 2)))
      : Array.from({ length: dice.whole(1, 2) }, () => anyRoute(routes, { ...stage, clients: [] }) ?? []).flat();
  return [...new Set(chosen.map(({ message }) => message))];
}

/** Messages of some types keep arriving late, while all others overtake them. */
const slowTypes: Source = (context, stage) => {
  const { dice, from, until } = stage;
  return someTypes(context, stage).flatMap((message) => {
    const mean = dice.pick([1.5, 2.5, 4]) * TIMESCALE;
    const clog = { from: "all", to: "all", message, ...(dice.chance(0.4) && { count: 1 }) };
    const items: Fields[] = [];
    for (let at = from; at < until;) {
      const length = around(mean, dice);
      items.push(...fault(stage, at, length, { clog }));
      at += length;
    }
    return items;
  });
};

/** Again and again, a node fails right after the same step. */
const triggers: Source = (context, stage) => {
  const { dice, events, from, until } = stage;
  const steps =
    events.length > 0 && dice.chance(0.4)
      ? dice.some(events, dice.whole(1, 2))
      : someTypes(context, stage).map((message) => `${dice.pick(["sent", "received"])}(${message})`);
  return steps.flatMap((when) => {
    const count = dice.whole(2, MAX_TRIGGERS);
    return Array.from({ length: count }, (_, index) => {
      const item = dice.pick([crashOf("emitter", dice), { isolate: "emitter" }, { clog: "emitter" }]);
      const length = "crash" in item && dice.chance(0.5) ? SHORTEST : around(1.5 * TIMESCALE, dice);
      const after = dice.pick([0, 0, dice.whole(1, 15), dice.whole(15, 100)]);
      const start = Math.floor(from + (index * (until - from)) / count);
      const timing = { between: [time(start), time(until)], ...(after > 0 && { after: time(after) }) };
      return until - start > length + after ? [{ when, ...timing, for: time(length), ...item }] : [];
    }).flat();
  });
};

/** A client that runs next to a node keeps retrying there, whatever becomes of that node. */
const boundClients: Source = ({ choose }, stage) => {
  const { clients, scene, dice, from, until } = stage;
  if (choose(CLIENTS) !== "node" || scene.nodes.length < 2) return [];
  return dice.some(clients, Math.ceil(clients.length / 2)).flatMap((client) => {
    const to = scene.hasLeader && dice.chance(0.5) ? "followers" : dice.some(scene.nodes, scene.nodes.length - 1);
    return fault(stage, from, until, { block: { from: client, to } });
  });
};

/** Pauses, clock jumps, disk errors and the like. */
const otherKinds: Source = (_context, stage) => {
  const kinds = stage.kinds.filter((kind) => !hasEffect(kind, "partition", "messages", "shutdown"));
  return independentFaults({ ...stage, kinds }, [4, 12]);
};

const clients: Source = (_context, stage) => clientFaults(stage);

const SOURCES = { restarts, loss, stragglers, slowLinks, slowTypes, triggers, otherKinds, clients };
const NAMES = [
  "restarts",
  "restarts",
  "loss",
  "stragglers",
  "slowLinks",
  "slowTypes",
  "triggers",
  "otherKinds",
  "clients",
] as const;
/** With more than two besides the partitions, a cluster hardly ever gets anything done. */
const SOURCE = factor("source", [undefined, ...NAMES]);
const SECOND_SOURCE = factor("second source", [...weighted([[undefined, NAMES.length]]), ...NAMES]);

export const churnFactors: readonly Factor[] = [
  STEP,
  PARTITIONS,
  HELD_SHARE,
  SEAMLESS_SHARE,
  CLIENTS,
  SOURCE,
  SECOND_SOURCE,
];

export function churn(context: RunContext, stage: Stage): Fields[] {
  const names = new Set([context.choose(SOURCE), context.choose(SECOND_SOURCE)]);
  const others = [...names].flatMap((name) => (name === undefined ? [] : [SOURCES[name]]));
  return [partitions, boundClients, ...others].flatMap((source) => source(context, stage));
}
