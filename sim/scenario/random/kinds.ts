/** How each kind of fault is drawn for a random schedule, in the words of a scenario file: a small function a kind. */
import { kindsWhere, type KindWith } from "../../faults/kinds.ts";
import { faults } from "../../world/faults/index.ts";
import { drawableCommand } from "./commands.ts";
import type { Dice } from "./dice.ts";
import { memberKinds } from "./members.ts";
import { anyProcess, anyVictims, ends, sides, victim, victims, type Scene } from "./victims.ts";

/** What stands under the kind's key, and beside it. */
export interface DrawnParams {
  readonly value: unknown;
  readonly beside?: { readonly [name: string]: unknown };
}

export interface DrawableKind {
  draw(dice: Dice, scene: Scene): DrawnParams;
  /** Of a fault that takes nodes out for good, for `heal: quorum`: that one, for these nodes. */
  lasting?(nodes: readonly string[]): DrawnParams;
  /** What the scenario must have for it, where it has not: a sentence's end. */
  lacks?(scene: Scene): string | undefined;
  /** True where it is drawn only if `kinds` names it, because few protocols survive it. */
  isOnlyNamed?(scene: Scene): boolean;
}

const two = ({ nodes, targetedClients }: Scene): string | undefined => (nodes.length < 2 && targetedClients === undefined ? "at least two nodes" : undefined);
const three = ({ nodes }: Scene): string | undefined => (nodes.length < 3 ? "at least three nodes" : undefined);
const named = (): boolean => true;
/** What meets the whole cluster at once. */
const everybody = (scene: Scene): string | undefined => (scene.reach === undefined ? three(scene) : "all nodes, but `nodes` or `atMost` restricts this schedule");

/** Links of some nodes, or one link. */
function links(dice: Dice, scene: Scene): { readonly nodes: unknown } | { readonly link: unknown } {
  if (dice.chance(0.3)) return { link: ends(dice, scene) };
  return { nodes: dice.chance(0.25) && scene.reach === undefined ? "all" : victims(dice, scene) };
}

/** `lose: disk` is never drawn: no protocol keeps what all its disks forget. */
function crash(dice: Dice, scene: Scene): DrawnParams {
  const { lose, amid } = faults["crash"]?.beside ?? {};
  const losses = lose?.type === "choice" ? ["unsynced", "unsynced", "nothing", "torn"].filter((one) => lose.of.includes(one)) : ["unsynced"];
  const beside: { [name: string]: string } = { lose: dice.pick(losses) };
  if (amid?.type === "choice" && dice.chance(0.3)) beside["amid"] = dice.pick(amid.of);
  return { value: anyProcess(dice, scene), beside };
}

function bridge(dice: Dice, { nodes }: Scene): DrawnParams {
  const shuffled = dice.shuffle(nodes);
  const [middle, ...others] = shuffled as [string, ...string[]];
  const half = dice.whole(1, others.length - 1);
  return { value: [others.slice(0, half), middle, others.slice(half)] };
}

function slowness(dice: Dice): string {
  if (dice.chance(0.5)) return dice.time(5, 200);
  return dice.pick(["10ms..100ms", "lognormal(20ms 300ms)", "exponential(50ms)"]);
}

/** A jump that stays, or a rate: a few hundred ppm, which clocks have, or far more, which a broken one has. */
function skew(dice: Dice, scene: Scene): DrawnParams {
  const nodes = victims(dice, scene);
  const sign = dice.pick(["", "-"]);
  const { params } = faults["skew"] ?? {};
  const mayStop = params?.type === "fields" && Object.hasOwn(params.fields, "stopped");
  if (mayStop && dice.chance(0.2)) return { value: { nodes, stopped: true } };
  if (dice.chance(0.5)) return { value: { nodes, by: `${sign}${dice.time(10, 2000)}` } };
  return { value: { nodes, drift: `${sign}${dice.pick([200, 1_000, 10_000, 100_000])}ppm` } };
}

const all: { readonly [kind in KindWith<{ random: "custom" }>]: DrawableKind } = {
  partition: { lacks: two, draw: (dice, scene) => ({ value: sides(dice, scene) }), lasting: (nodes) => ({ value: [nodes, "rest"] }) },
  isolate: { lacks: two, draw: (dice, scene) => ({ value: victims(dice, scene) }), lasting: (nodes) => ({ value: nodes }) },
  block: {
    lacks: two,
    draw(dice, scene) {
      if (dice.chance(0.4)) return { value: { from: victim(dice, scene), to: "rest" } };
      if (dice.chance(0.4)) return { value: { from: "rest", to: victim(dice, scene) } };
      const [from, to] = ends(dice, scene);
      return { value: { from, to } };
    },
  },
  bridge: { lacks: everybody, draw: bridge },
  ring: { lacks: everybody, draw: () => ({ value: "all" }) },
  slow: { lacks: two, draw: (dice, scene) => ({ value: { ...links(dice, scene), by: slowness(dice) } }) },
  flaky: { lacks: two, draw: (dice, scene) => ({ value: { ...links(dice, scene), loss: dice.share(10, 90) } }) },
  duplicate: { lacks: two, draw: (dice, scene) => ({ value: { ...links(dice, scene), rate: dice.share(10, 80) } }) },
  corrupt: {
    lacks: two,
    isOnlyNamed: ({ hasChecksum }) => !hasChecksum,
    draw: (dice, scene) => ({ value: { ...links(dice, scene), rate: dice.share(5, 50) } }),
  },
  burst: {
    lacks: two,
    draw: (dice, scene) => ({ value: { ...links(dice, scene), loss: dice.share(50, 100), good: dice.time(20, 400), bad: dice.time(20, 300) } }),
  },
  clog: { lacks: two, draw: (dice, scene) => ({ value: dice.chance(0.4) ? { link: ends(dice, scene) } : victims(dice, scene) }) },
  swizzle: { lacks: two, draw: (dice, scene) => ({ value: dice.chance(0.5) && scene.reach === undefined ? "all" : victims(dice, scene) }) },
  crash: { draw: crash, lasting: (nodes) => ({ value: nodes, beside: { lose: "unsynced" } }) },
  restart: { draw: (dice, scene) => ({ value: anyProcess(dice, scene) }) },
  pause: { draw: (dice, scene) => ({ value: anyProcess(dice, scene) }), lasting: (nodes) => ({ value: nodes }) },
  slowCpu: {
    lacks: ({ hasServiceTime }) => (hasServiceTime ? undefined : "a service time, such as `cpu: { perMessage: 1ms }`"),
    draw: (dice, scene) => ({ value: { nodes: victims(dice, scene), by: dice.pick([2, 5, 10, 30]) } }),
  },
  skew: { draw: skew },
  diskSlow: { draw: (dice, scene) => ({ value: { nodes: anyVictims(dice, scene), by: slowness(dice) } }) },
  diskStall: { draw: (dice, scene) => ({ value: anyVictims(dice, scene) }), lasting: (nodes) => ({ value: nodes }) },
  diskFull: { draw: (dice, scene) => ({ value: victims(dice, scene) }), lasting: (nodes) => ({ value: nodes }) },
  diskError: {
    draw: (dice, scene) => ({ value: victims(dice, scene), beside: { pages: dice.pick(["clean", "dirty"]), rate: dice.chance(0.5) ? "100%" : dice.share(5, 80) } }),
  },
  // A node that halts for good is missed like one that burns down. Who goes on with an empty or a wrong disk breaks what it has promised.
  bitrot: { isOnlyNamed: ({ haltsOnDamage, nodes, reach }) => !haltsOnDamage || nodes.length < 3 || reach?.among.some((name) => nodes.includes(name)) === false, draw: (dice, scene) => ({ value: victim(dice, scene), beside: { detected: dice.chance(0.5) } }) },
  lostWrite: { isOnlyNamed: named, draw: (dice, scene) => ({ value: victim(dice, scene), beside: { rate: dice.share(20, 100) } }) },
  misdirected: { isOnlyNamed: named, draw: (dice, scene) => ({ value: victim(dice, scene), beside: { rate: dice.share(5, 50) } }) },
};

const whenNamed: DrawableKind = { isOnlyNamed: named, draw: (dice, scene) => ({ value: anyProcess(dice, scene) }) };

/** The kinds that random schedules can generate for any protocol. */
export const drawable: { readonly [kind: string]: DrawableKind } = { ...all, ...Object.fromEntries(kindsWhere(({ random }) => random === "whenNamed").map((kind) => [kind, whenNamed])) };

/** A short grace period keeps a process that ignores SIGTERM from delaying the test's `check`. */
export const serviceFaults: { readonly [kind in KindWith<{ random: "services" }>]: DrawableKind } = {
  kill: { draw: (dice, scene) => ({ value: anyVictims(dice, scene) }) },
  stop: { draw: (dice, scene) => ({ value: victims(dice, scene), beside: { grace: dice.pick(["200ms", "1s"]) } }) },
};

/** Drawn only where it is named: who joins and leaves, a protocol's commands, and its later versions. */
function ownKinds({ commands = {}, versions = [], services }: Scene): { [kind: string]: DrawableKind } {
  const own = { ...memberKinds, ...(services && serviceFaults), ...Object.fromEntries(Object.entries(commands).map(([name, shape]) => [name, drawableCommand(name, shape)])) };
  const latest = Math.max(...versions);
  return versions.length === 0 ? own : { ...own, upgrade: { isOnlyNamed: named, draw: (dice, scene) => ({ value: victims(dice, scene), beside: { to: latest } }) } };
}

/** Every kind that may be drawn for a protocol. */
export const drawableFor = (scene: Scene): string[] => [...Object.keys(drawable), ...Object.keys(ownKinds(scene))];

/** The kind as it is drawn there. */
export function drawableIn(scene: Scene, kind: string): DrawableKind {
  const found = drawable[kind] ?? (ownKinds(scene)[kind] as DrawableKind);
  if (found === undefined || spared(kind, scene).length === 0) return found;
  return {
    ...found,
    draw: (dice, there) => found.draw(dice, withoutSpared(kind, there)),
    lacks: (there) => (lacksTargets(kind, there) ? "a node to target, but `nodes` names only clients" : found.lacks?.(there)),
  };
}

/** Whether this kind can affect none of the schedule's targets. */
export const lacksTargets = (kind: string, scene: Scene): boolean => withoutSpared(kind, scene).reach?.among.length === 0;

/** The targeted clients that this kind cannot affect. A client has no disk, and only a program can crash. */
function spared(kind: string, { targetedClients }: Scene): readonly string[] {
  const { strikesClients = false, strikesPrograms = false } = faults[kind] ?? {};
  if (targetedClients === undefined || strikesClients || (strikesPrograms && targetedClients.arePrograms)) return [];
  return targetedClients.names;
}

function withoutSpared(kind: string, scene: Scene): Scene {
  const clients = spared(kind, scene);
  const { reach, target } = scene;
  if (reach === undefined) return scene;
  const among = reach.among.filter((name) => !clients.includes(name));
  return { ...scene, reach: { ...reach, among }, target: typeof target === "string" && clients.includes(target) ? undefined : target };
}
