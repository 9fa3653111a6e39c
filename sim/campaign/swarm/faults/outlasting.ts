/** Runs with an outage that outlasts the protocol's retention periods, such as the expiry of hints or sessions. */
import type { RunContext } from "../context.ts";
import type { Fields } from "../data.ts";
import { factor } from "../design.ts";
import { retentionsOf } from "../timescale.ts";
import { anyTarget, crashOf, fault, type Stage } from "./patterns.ts";

/** In timescales: the longest period that the outage outlasts. Few runs can afford a period of production size. */
const REACH = factor("retention reach", [15, 15, 15, 15, 15, 15, 15, 110]);
/** In timescales: a period that only the protocol's code knows. */
const HIDDEN_PERIOD = factor("hidden period", [2, 2, 4, 8]);
/** With "none", the period elapses without faults, and the sequel meets a system whose data has expired. */
const OUTAGE = factor("outage", [
  "isolate",
  "isolate",
  "isolate",
  "minority",
  "crash",
  "crash",
  "pause",
  "held",
  "client",
  "none",
]);
const SEQUEL = factor("after the outage", ["nothing", "others fail", "another fails", "restart", "power loss"]);

export const outlastingFactors = [REACH, HIDDEN_PERIOD, OUTAGE, SEQUEL];

/** Expiry is often checked by a periodic timer, and counts from a write during the outage. */
const MARGIN = 1.25;
/** In timescales: for the writes during the outage, and for what happens before and after it. */
const [WRITING, AROUND] = [2, 4];

function outageMs(context: RunContext): number {
  if (context.outageMs !== undefined) return context.outageMs;
  const { protocol, options, profile, timescaleMs, choose } = context;
  const periodsMs = [...retentionsOf(protocol, options), ...(profile.periodsMs ?? [])].filter(
    (periodMs) => periodMs > 0 && periodMs <= choose(REACH) * timescaleMs,
  );
  const periodMs = periodsMs.length > 0 ? Math.max(...periodsMs) : choose(HIDDEN_PERIOD) * timescaleMs;
  return MARGIN * periodMs + WRITING * timescaleMs;
}

/** The share of the period with faults that the outage may take. */
const MAX_OUTAGE_SHARE = 0.9;

export const outlastingPhaseMs = (context: RunContext): number =>
  outageMs(context) / (context.outageMs === undefined ? 1 : MAX_OUTAGE_SHARE) + AROUND * context.timescaleMs;

function outageOf({ choose }: RunContext, stage: Stage, node: string): Fields | undefined {
  const { scene, clients, dice } = stage;
  const kind = choose(OUTAGE);
  if (kind === "none") return undefined;
  if (kind === "client" && clients.length > 0) {
    const client = dice.pick(clients);
    const onLinks = [{ clog: { link: [client, dice.pick(["all", node])] } }, { block: { from: "all", to: client } }];
    return dice.pick(scene.programs?.includes(client) === true ? [...onLinks, { pause: client }] : onLinks);
  }
  const others = dice.shuffle(scene.nodes.filter((other) => other !== node));
  if (kind === "pause" || (others.length === 0 && kind !== "crash")) return { pause: node };
  if (kind === "crash") return crashOf(node, dice);
  if (kind === "held") return { clog: dice.pick([node, { link: [node, others[0]] }]) };
  const size = Math.floor(others.length / 2);
  return kind === "minority" && size > 1
    ? { partition: [[node, ...others.slice(1, size)], "rest"] }
    : { isolate: node };
}

/** Leaves the node that was away with a larger part to play, or makes it start from its disk. */
function sequelOf({ choose }: RunContext, stage: Stage, node: string): Fields | undefined {
  const { scene, dice } = stage;
  const others = scene.nodes.filter((other) => other !== node);
  const kind = choose(SEQUEL);
  if (kind === "nothing") return undefined;
  if (kind === "power loss") return crashOf("all", dice);
  if (kind === "restart" || others.length === 0) return crashOf(node, dice);
  const target = kind === "others fail" ? dice.some(others, Math.ceil(others.length / 2)) : anyTarget(stage);
  return dice.chance(0.5) ? crashOf(target, dice) : { isolate: target };
}

/** The outage ends around `actionAt`, if there is room before it. `scale` is the length of the stage's millisecond. */
export function outlast(context: RunContext, stage: Stage, scale: number, actionAt: number | undefined): Fields[] {
  const { scene, dice, from, until } = stage;
  const length = Math.min(outageMs(context) / scale, MAX_OUTAGE_SHARE * (until - from));
  const node = dice.pick(scene.nodes);
  const usualEnd = from + length + (until - from - length) * dice.between(0, 0.4);
  const end = Math.min(until, Math.max(from + length, (actionAt ?? usualEnd) + dice.whole(-200, 50)));
  const [outage, sequel] = [outageOf(context, stage, node), sequelOf(context, stage, node)];
  // While the node catches up, or afterwards.
  const sequelAt = end + dice.pick([0, dice.whole(-100, 0), dice.whole(0, 300), dice.whole(300, 700)]);
  const sequelLength = dice.whole(20, sequel?.["crash"] === "all" ? 100 : 900);
  return [
    ...(outage === undefined ? [] : fault(stage, end - length, length, outage)),
    ...(sequel === undefined ? [] : fault(stage, sequelAt, sequelLength, sequel)),
  ];
}
