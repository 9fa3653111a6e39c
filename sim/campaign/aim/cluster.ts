/**
 * What several aimed walks share: a generated cluster with its options, network and clients, and no faults or times.
 * Its clients follow a script, which is empty until a walk adds to it.
 */
import { median } from "../../kernel/distribution.ts";
import { ms } from "../../kernel/time.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { FaultConfig, WorkloadConfig, WorldConfig } from "../../world/config.ts";
import type { RunContext } from "../swarm/context.ts";
import { omit, time, type Fields, type SwarmData } from "../swarm/data.ts";
import { callDeclared } from "../swarm/declared.ts";
import { focusedCommands, sampleCommands } from "../swarm/faults/actions.ts";
import { stageOf } from "../swarm/faults/stage.ts";
import { generateBase, type Generation } from "../swarm/generate.ts";
import { faultsEndMs } from "../swarm/swarm-run.ts";
import { scriptItemOf, withActions, WORKLOAD_TIMES, type WalkOperation } from "./actions.ts";
import { partRoleSizes } from "./bundled-parts.ts";
import { randomPrefix, type Situation } from "./situation.ts";
import { unlessExcluded } from "../../scenario/contract/assumptions.ts";

export interface AimedClient {
  /** From 0. */
  readonly index: number;
  readonly name: string;
  readonly operations: WorkloadConfig["operations"];
}

export interface AimedGeneration extends Generation {
  readonly situation?: Situation | undefined;
}

export interface AimedCluster {
  /** Set if its walks go on from the user's scenario. */
  readonly situation: Situation | undefined;
  readonly context: RunContext;
  /** Its `faults` are those of the protocol's own actions, or of the situation. They keep their times, and a walk acts around them. */
  readonly base: SwarmData;
  readonly ownFaultsUntilNs: number;
  /** A loaded scenario of the cluster, and the world in which a walk starts. */
  readonly template: Scenario;
  readonly config: WorldConfig;
  /** The workload as generated, with its operations and their weights. */
  readonly workload: WorkloadConfig;
  readonly nodes: readonly string[];
  readonly clientNames: readonly string[];
  /** The clients that have operations to invoke. */
  readonly clients: readonly AimedClient[];
  /** The clients that run a program, which faults may target like a node. */
  readonly programs: readonly string[];
  readonly keys: readonly string[];
  /** Some of the protocol's commands, with random arguments. */
  readonly commands: readonly { readonly item: Fields; readonly config: FaultConfig }[];
  /** The time that the protocol takes to react to a fault. */
  readonly timescaleNs: number;
  /** The time within which a message usually arrives, or a sync completes. */
  readonly hopNs: number;
  /** Whether a single message can be lost, duplicated or overtaken. */
  readonly hasDatagrams: boolean;
}

/** Loads a scenario's data. Throws an InputError if it is invalid. */
export type LoadData = (data: SwarmData) => Scenario;

const MAX_KEYS = 3;
const COMMANDS = 16;
/** The share of clusters with the simplest settings, so that only the aimed faults disturb them. */
const PLAIN_SHARE = 0.75;
const COMMANDS_SHARE = 0.6;
/** A walk ends before this, and virtual time soon after it. */
const END = { ofWalks: "100d", ofTemplate: "101d" };
const ONLY_INVARIANTS = { expect: { invariants: true } };

type Foundation = Pick<AimedCluster, "context" | "base" | "situation"> & { readonly generated: SwarmData };

/** The settings of a cluster, and the faults that all of its walks have. */
function foundationOf(generation: AimedGeneration, seed: number, dice: Dice): Foundation {
  const walkGeneration = forWalks(generation, dice);
  const { context, base: generated } = generateBase(walkGeneration, seed, 0);

  const written = generation.situation;
  if (written !== undefined) {
    const { settings, faults } = written;
    const base = { ...settings, ...(faults.length > 0 && { faults }) };
    return { context, generated: settings, base, situation: randomPrefix(written, dice) };
  }

  // A protocol that lists values for its options wrote its actions for those, and its defaults may not survive them.
  const choseDefaults = walkGeneration.defaultOptions === true && generation.defaultOptions !== true;
  const takesActions = !choseDefaults || context.swarm.options === undefined;
  const ownFaults = ownFaultsOf(context, dice, takesActions);
  const plain = dice.chance(PLAIN_SHARE)
    ? withPlainEnvironment(context, generated, dice)
    : withoutLoss(context, generated);
  const base = { ...omit(plain, ["faults", "duration"]), ...(ownFaults.length > 0 && { faults: ownFaults }) };
  return { context, generated, base, situation: undefined };
}

export function aimedCluster(generation: AimedGeneration, seed: number, dice: Dice, load: LoadData): AimedCluster {
  const { context, generated, base, situation } = foundationOf(generation, seed, dice);
  const ownFaults = base.faults ?? [];

  const untimed = generated.workload && { workload: omit(generated.workload, WORKLOAD_TIMES) };
  const { workload } = load({ ...omit(base, ["faults"]), ...untimed, ...ONLY_INVARIANTS, duration: "1d" }).world;
  const everyClient = clientsOf(workload);
  const clients = everyClient.filter(({ operations }) => operations.length > 0);

  const stage = stageOf(context, generated, { from: 0, until: 0, dice }, []);
  // An action may restrict the commands to what is safe, so random ones do not join it.
  const hasCommands = ownFaults.length === 0 && dice.chance(COMMANDS_SHARE);
  const commands = hasCommands ? sampleCommands(focusedCommands(context, dice), COMMANDS, stage) : [];

  // The template has the commands and an operation of each client, so that its world has their endpoints.
  const lateCommands = commands.map((item) => ({ at: END.ofWalks, for: "1s", ...item }));
  const written = situation?.script ?? [];
  const firstOperations = clients.map((client) => scriptItemOf(0, firstOperationOf(client, workload), client.name));
  const script = written.length > 0 ? written : firstOperations;
  const template = load({ ...withActions(base, lateCommands, script), ...ONLY_INVARIANTS, duration: END.ofTemplate });
  const { world } = template;
  const ownScript = world.workload.script?.slice(0, written.length);
  const numberedKeys = Array.from({ length: Math.min(MAX_KEYS, workload.keys.count) }, (_, index) => `k${index + 1}`);

  return {
    situation,
    context,
    base,
    ownFaultsUntilNs: ms(faultsEndMs({ faults: ownFaults })),
    template,
    config: { ...world, workload: { ...world.workload, ...(script.length > 0 && { script: ownScript }) } },
    workload,
    nodes: context.nodes,
    clientNames: everyClient.map(({ name }) => name),
    clients,
    programs: stage.scene.programs?.length ? everyClient.map(({ name }) => name) : [],
    keys: situation?.keys.length ? situation.keys : numberedKeys,
    commands: commands.map((item, index) => ({ item, config: world.faults[index]! })),
    timescaleNs: ms(context.timescaleMs),
    hopNs: Math.ceil(3 * Math.max(median(world.network.latency), median(world.disk.sync), 1_000)),
    hasDatagrams: !world.network.fifo && (world.network.transport ?? "datagram") === "datagram",
  };
}

/** Small clusters are cheap, and most bugs need no more than three nodes, a few clients and one key. */
function forWalks(generation: Generation, dice: Dice): Generation {
  const listedSizes = generation.protocol.swarm?.nodes?.map(Number);
  const sizes = listedSizes ? [Math.min(...listedSizes.filter((size) => size >= 3))] : [2, 3, 3, 3, 3, 3];
  const prefers = {
    clocks: "faults only",
    nodes: dice.pick([...sizes, undefined]),
    clients: dice.pick([2, 3, 5]),
    keys: dice.pick([1, 1, 2]),
    ...(dice.chance(PLAIN_SHARE) && { target: "any", retry: "retry", fifo: false }),
  };

  return {
    ...generation,
    stated: withSmallParts(generation, dice),
    prefers,
    kind: "usual",
    tolerated: false,
    hasAllOperations: true,
    // An offset would add to a jump, and drift would grow to minutes during a pause.
    exact: [...(generation.exact ?? []), "clocks"],
    // Durations keep their real ratios, so a violation is never a mere lead.
    hasRealTiming: true,
    defaultOptions: generation.defaultOptions === true || dice.chance(0.5),
  };
}

/** A size that the user has stated stays. */
function withSmallParts({ protocol, stated }: Generation, dice: Dice): SwarmData {
  const sizes = partRoleSizes(protocol, dice);
  if (Object.keys(sizes).length === 0) return stated;
  return { ...stated, roles: { ...sizes, ...(stated["roles"] as Fields | undefined) } };
}

/** Under random loss a deadline holds only with some probability, and thousands of walks would find the exception. */
function withoutLoss({ stated }: RunContext, base: SwarmData): SwarmData {
  return base.network === undefined
    ? base
    : { ...base, network: { ...omit(base.network, ["loss"]), ...stated.network } };
}

/** A quick and reliable network and disk. What the user stated stays. */
function withPlainEnvironment({ stated, timescaleMs, exact = [] }: RunContext, base: SwarmData, dice: Dice): SwarmData {
  if (exact.includes("network")) return base;

  const unitMs = Math.min(1, timescaleMs / 300);
  const latency = dice.pick([time(unitMs), `${time(unitMs)}..${time(3 * unitMs)}`]);
  return {
    ...omit(base, "cpu" in stated ? [] : ["cpu"]),
    network: { ...omit(base.network ?? {}, ["loss", "duplicate"]), latency, ...stated.network },
    disk: stated["disk"] ?? { sync: time(unitMs) },
  };
}

/** The faults and commands that the protocol's `plan` needs, and in half of the clusters one of its `actions`. */
function ownFaultsOf(context: RunContext, dice: Dice, takesActions: boolean): Fields[] {
  const { swarm, plan, options, nodes, timescaleMs, allows } = context;
  const names = Object.keys(swarm.actions ?? {}).filter((name) => takesActions && name !== "twin" && allows(name));
  const chosen = names.length > 0 && dice.chance(0.5) ? swarm.actions![dice.pick(names)] : undefined;

  const untilMs = Math.min(Math.ceil(timescaleMs * dice.pick([4, 8, 14])), plan.faultsEndMs ?? Infinity);
  const setup = { options, nodes, faultsEndMs: untilMs };
  const actions = [plan.action, chosen].flatMap((action) => action || []);
  return actions.flatMap((action) =>
    unlessExcluded(
      context,
      callDeclared("actions", () => action(setup, dice)),
    ),
  );
}

const clientsOf = ({ clients, members, operations }: WorkloadConfig): AimedClient[] =>
  Array.from({ length: clients }, (_, index) => ({
    index,
    name: members?.[index]?.name ?? `c${index + 1}`,
    operations: (members?.[index]?.operations ?? operations).filter(({ weight }) => weight > 0),
  }));

function firstOperationOf({ index, operations }: AimedClient, { transactions }: WorkloadConfig): WalkOperation {
  const steps = transactions && { steps: [[transactions.write, "k1"] as const] };
  return { client: index, f: operations[0]!.f, key: "k1", ...steps };
}
