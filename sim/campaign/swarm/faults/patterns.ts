/**
 * Fault patterns for generated runs. Times are in milliseconds, for a protocol that reacts to a fault within 300 ms;
 * the caller scales them.
 *
 * A pattern takes a `Stage` (the cluster, the window for faults and the random stream) and returns items of `faults`.
 * Every use of `dice` advances that stream, even for a value that is then not used, so reordering them changes the
 * scenario of every seed.
 *
 * An item is written as in a scenario file: `{ at: "1s", for: "200ms", crash: "leader" }`. `clog` holds messages
 * back until it ends, `block` drops them, and `amid` delays a crash until the node is in a sync or among a
 * handler's effects. `dice.whole(a, b)` is a random integer, and `dice.pick` favours a value that is listed more
 * than once.
 */
import { hasEffect } from "../../../faults/kinds.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import { drawableIn } from "../../../scenario/random/kinds.ts";
import type { Scene } from "../../../scenario/random/victims.ts";
import { time, type Fields } from "../data.ts";

export interface Stage {
  readonly scene: Scene;
  readonly clients: readonly string[];
  /** Selectors for the leaders of the protocol and of its parts. */
  readonly leaders: readonly string[];
  /** The events that the protocol emits with its default options. */
  readonly events: readonly string[];
  /** The fault kinds that this run may use. */
  readonly kinds: readonly string[];
  readonly from: number;
  readonly until: number;
  readonly dice: Dice;
}

export type Pattern = (stage: Stage) => Fields[];

/** A shorter fault is left out. */
export const SHORTEST = 10;

/** Timing keys for a fault, truncated to the window. Undefined if it does not fit. */
function span({ until }: Stage, at: number, length: number): Fields | undefined {
  const start = Math.floor(at);
  const end = Math.floor(Math.min(until, at + length));
  return end - start < SHORTEST ? undefined : { at: time(start), for: time(end - start) };
}

/** `item` with its times, or nothing if it does not fit in the window. */
export function fault(stage: Stage, at: number, length: number, item: Fields): Fields[] {
  const times = span(stage, at, length);
  return times === undefined ? [] : [{ ...times, ...item }];
}

/** Start times through the window, separated by gaps from this range. In a window of over 6 s, the gaps are longer. */
export function starts({ from, until, dice }: Stage, minGap: number, maxGap: number): number[] {
  const stretch = Math.max(1, (until - from) / 6_000);
  const times: number[] = [];
  for (let at = from + dice.whole(0, minGap); at < until; at += Math.round(stretch * dice.whole(minGap, maxGap))) {
    times.push(at);
  }
  return times;
}

/** A random node, or more often a leader if there is one. */
export const anyTarget = ({ scene, leaders, dice }: Stage): string =>
  leaders.length > 0 && dice.chance(0.6) ? dice.pick(leaders) : dice.pick(scene.nodes);

export const crashOf = (target: unknown, dice: Dice): Fields => ({
  crash: target,
  ...(dice.chance(0.2) && { lose: "torn" }),
});

/** Slows every link in some runs, so that messages are always in flight when a fault starts. */
function slowLinks(stage: Stage): Fields[] {
  const slow = { nodes: "all", by: stage.dice.pick(["5ms..20ms", "10ms..50ms"]) };
  return stage.dice.chance(0.4) ? fault(stage, stage.from, stage.until, { slow }) : [];
}

/** A few independent faults of a few kinds. */
export const scattered: Pattern = (stage) => independentFaults(stage, [1, 6]);

/** The number of faults is sampled from `range`. */
export function independentFaults(stage: Stage, range: readonly [number, number]): Fields[] {
  const { scene, dice, from, until } = stage;
  // If disk damage halts a node for good, leave it out: independent faults could damage a majority.
  const usable = stage.kinds.filter((kind) => !hasEffect(kind, "diskDamage") || !scene.haltsOnDamage);
  if (usable.length === 0) return [];

  const kinds = dice.some(usable, dice.whole(1, 3));
  return Array.from({ length: dice.whole(...range) }, () => {
    const kind = dice.pick(kinds);
    // `beside` holds the item's other keys, if the kind has any.
    const { value, beside } = drawableIn(scene, kind).draw(dice, scene);
    const length = dice.whole(20, dice.pick([150, 700, 1_500]));
    return fault(stage, dice.whole(from, until - 2 * SHORTEST), length, { [kind]: value, ...beside });
  }).flat();
}

/** All nodes, or a majority, lose power right after a client has received an acknowledgement. */
export function powerLoss(stage: Stage): Fields[] {
  const { scene, dice, from, until } = stage;
  const slowDisks = dice.pick(["all", "all", "majority", dice.pick(scene.nodes)]);
  const slow = { diskSlow: { nodes: slowDisks, by: dice.pick(["10ms..30ms", "20ms..100ms"]) } };
  const target = dice.pick(["all", "all", "all", "majority"]);

  const outages = starts(stage, 400, 1_200).flatMap((at) => {
    const length = dice.whole(SHORTEST, 120);
    if (stage.clients.length === 0 || dice.chance(0.2)) return fault(stage, at, length, crashOf(target, dice));

    const delayMs = dice.pick([0, 0, 0, dice.whole(1, 30), dice.whole(30, 200)]);
    const end = Math.min(until, at + 800);
    const trigger = {
      when: "acknowledgement",
      ...(delayMs > 0 && { after: time(delayMs) }),
      between: [time(at), time(end)],
    };
    return end - at < 2 * length ? [] : [{ ...trigger, for: time(length), ...crashOf(target, dice) }];
  });

  return [...(dice.chance(0.5) ? fault(stage, from, until, slow) : []), ...outages];
}

/** A leader's messages are held for longer than an election takes, and arrive after it has been deposed. */
export function heldMessages(stage: Stage): Fields[] {
  const { dice, until } = stage;
  const style = dice.pick(["clog", "clog", "link", "slow", "pause"]);
  // These two styles only delay the leader's messages. A second fault, `leadMs` later, makes it lose its leadership.
  const removesTarget = style === "link" || style === "slow";
  const rounds = starts(stage, 500, 1_400).flatMap((at) => {
    const target = anyTarget(stage);
    const length = dice.whole(400, 1_600);
    const peer = dice.pick(["random", "random", "minority", "majority"]);
    const leadMs = dice.whole(20, 150);
    const delay = Math.min(length, until - at - leadMs);
    const slow = { slow: { link: [target, dice.pick([peer, "rest"])], by: `${time(delay / 2)}..${time(delay)}` } };

    let held: Fields[];
    // If too little of the window is left for a useful delay, a length of 0 omits the fault.
    if (style === "slow") held = fault(stage, at, delay < 100 ? 0 : leadMs, slow);
    else if (style === "link") held = fault(stage, at, length, { clog: { link: [target, peer] } });
    else held = fault(stage, at, length, { [style]: target });

    const removal = dice.pick([{ isolate: target }, { pause: target }, crashOf(target, dice)]);
    return [...held, ...(removesTarget ? fault(stage, at + leadMs, dice.whole(300, 900), removal) : [])];
  });
  return [...slowLinks(stage), ...rounds];
}

/** One node restarts again and again, often halfway through a sync or a handler, and is back before it is missed. */
export function crashLoop(stage: Stage): Fields[] {
  const { scene, dice, from, until } = stage;
  const node = dice.pick(scene.nodes);
  const others = dice.shuffle(scene.nodes.filter((other) => other !== node));
  const half = Math.floor(others.length / 2);
  const target = dice.pick([node, node, "random", anyTarget(stage)]);

  const crashes = starts(stage, 100, dice.pick([300, 800])).flatMap((at) => {
    const amid = dice.pick([undefined, undefined, "sync", "effects"]);
    return fault(stage, at, dice.whole(SHORTEST, 100), { ...crashOf(target, dice), ...(amid && { amid }) });
  });

  // If the node is the only link between two halves, everything that it forgets matters.
  const bridge = { bridge: [others.slice(0, half), node, others.slice(half)] };
  return [...(half > 0 && dice.chance(0.5) ? fault(stage, from, until, bridge) : []), ...crashes];
}

/** One node misses so much that hints and log entries expire. When it returns, another node fails. */
export function longOutage(stage: Stage): Fields[] {
  const { scene, dice, from, until } = stage;
  const outage = (target: string): Fields =>
    dice.pick([{ crash: target }, { crash: target }, { isolate: target }, { isolate: target }, { pause: target }]);

  const [first, second = first] = dice.shuffle(scene.nodes) as [string, string?];
  const start = from + (until - from) * dice.between(0, 0.3);
  const end = dice.chance(0.3) ? until : start + (until - start) * dice.between(0.4, 0.9);
  const secondOutage = outage(stage.leaders.length > 0 && dice.chance(0.6) ? dice.pick(stage.leaders) : second);

  const faults = fault(stage, start, end - start, outage(first));
  if (dice.chance(0.7)) {
    const secondStart = Math.max(start, end + dice.whole(-100, 60));
    faults.push(...fault(stage, secondStart, dice.whole(300, 1_500), secondOutage));
  }
  return faults;
}

/** Each leader in turn fails for long enough to be replaced, just after it lost contact with some of the others. */
export function failovers(stage: Stage): Fields[] {
  const { dice } = stage;
  const isLagging = dice.chance(0.6);
  const rounds = starts(stage, 500, 1_200).flatMap((at) => {
    const target = anyTarget(stage);
    const lag = isLagging ? dice.whole(20, 200) : 0;
    const block = { block: { from: target, to: dice.pick(["random", "minority", "majority", "rest"]) } };
    const failure = dice.pick([crashOf(target, dice), crashOf(target, dice), { isolate: target }, { pause: target }]);
    // Without a lag, the `block` has length 0 and is omitted.
    return [...fault(stage, at, lag, block), ...fault(stage, at + lag, dice.whole(300, 1_000), failure)];
  });
  return [...slowLinks(stage), ...rounds];
}

/** Requests and replies are lost, delayed or duplicated, and client programs crash or pause. */
export function clientFaults(stage: Stage): Fields[] {
  const { scene, clients, dice } = stage;
  if (clients.length === 0) return [];
  const onLinks = (client: string): Fields[] => [
    { block: { from: "all", to: client } },
    { isolate: client },
    { clog: { link: [client, dice.pick(["all", anyTarget(stage)])] } },
    { slow: { link: [client, "all"], by: "5ms..300ms" } },
    { flaky: { link: [client, "all"], loss: "50%" } },
  ];
  const onPrograms = (client: string): Fields[] => [
    { crash: client },
    { crash: client, amid: "effects" },
    { pause: client },
    { pause: client },
    { duplicate: { link: [client, "all"], rate: "50%" } },
    // A partition between nodes leaves a program that talks to all of them unaffected.
    { block: { from: client, to: dice.pick(["random", "minority", "majority"]) } },
    { clog: { link: [client, dice.pick(["minority", "majority"])] } },
  ];

  return starts(stage, 200, 900).flatMap((at) => {
    const client = dice.pick(clients);
    const isProgram = scene.programs?.includes(client) === true;
    const item = dice.pick(isProgram && dice.chance(0.6) ? onPrograms(client) : onLinks(client));
    return fault(stage, at, dice.whole(30, dice.pick([200, 900])), item);
  });
}

/** Upgrades every process to each version in turn, one at a time. The last upgrade may remain unfinished. */
export function rollingUpgrade({ scene, dice, from, until }: Stage): Fields[] {
  const processes = [...scene.nodes, ...(scene.programs ?? [])];
  const versions = [...(scene.versions ?? [])].sort((a, b) => a - b);
  const steps = versions.flatMap((to) => dice.shuffle(processes).map((node) => ({ upgrade: node, to })));
  const taken = steps.slice(0, dice.chance(0.6) ? steps.length : dice.whole(1, steps.length));
  const gap = (until - from) / (taken.length + 1);
  return taken.map((step, index) => ({ at: time(from + gap * (index + dice.between(0.1, 0.9))), ...step }));
}

/** An operator command, a join or a leave, up to `most` times. */
export function repeated(kind: string, most: number): Pattern {
  return (stage) => {
    const { scene, dice, from, until } = stage;
    const times = Array.from({ length: dice.whole(1, most) }, () => dice.whole(from, until - 2 * SHORTEST));
    return times
      .sort((a, b) => a - b)
      .flatMap((at) => {
        const item = { [kind]: drawableIn(scene, kind).draw(dice, scene).value };
        // A join or a leave has no duration. For a command, the duration is how long the operator keeps trying.
        return hasEffect(kind, "membership") ? [{ at: time(at), ...item }] : fault(stage, at, 1_000, item);
      });
  };
}
