/**
 * Turns a path of the search into a scenario that `run` can follow. Each move becomes one item of its `schedule`, such
 * as `{ deliver: "Vote", from: "n1", to: "n2" }`. Among messages with the same name on the same link, `nth` selects one
 * by the order of sending, so that order is reconstructed along the path.
 *
 * A move's `picks` are the results of its handler's calls of `ctx.pick`, and `syncs` counts the disk syncs that
 * completed within it. A path to a stuck state ends with `finish`, which lets the simulator continue without
 * faults.
 */
import { readData, timeText, writeData, type Fields } from "../campaign/shrink/data.ts";
import { filterEntries } from "../data/records.ts";
import { STEP_NS } from "../world/schedule/step.ts";
import { costs } from "./cluster/layout.ts";
import type { Message } from "./cluster/messages.ts";
import type { Move } from "./cluster/space.ts";
import type { Setup } from "./setup.ts";
import { keptTransport } from "./tcp.ts";
import { loadFor } from "../scenario/load.ts";
import { NEWEST_VERSION } from "../scenario/versions/defaults.ts";
import { withNamedGuarantees } from "../scenario/versions/newest.ts";
import { NO_GUARANTEES } from "../scenario/protocol/added-guarantees.ts";

/** Enough for an election and a retry at every node of a small cluster, should the protocol be fixed. */
const FINISH_STEPS = 200;

/** The items of the scenario's `schedule`. */
export function scheduleOf(setup: Setup, moves: readonly Move[]): Fields[] {
  let inFlight: Message[] = [];
  return moves.flatMap((move): Fields[] => {
    const { message, invocation, outcome } = move;
    if (move.isFinish === true) return [{ finish: FINISH_STEPS }];
    if (move.down !== undefined) return [{ down: setup.topology.nameOf(move.down) }];
    const step = message === undefined ? localStep(setup, move) : messageStep(setup, message, move.cost, inFlight);

    // Keep `inFlight` in sending order: a client's request, and then whatever the handler sent.
    if (invocation?.input.type === "message") inFlight.push(invocation.input);
    if (outcome?.input.type === "crash") {
      // A crash loses the messages that the node has sent to itself.
      const crashed = outcome.next.endpoint;
      inFlight = inFlight.filter(({ from, to }) => from !== crashed || to !== crashed);
    }
    inFlight.push(...(outcome?.sends ?? []));

    // Defaults are left out: trailing picks of 0, and a boot with no picks and no syncs.
    const { picks: allPicks = [], syncs = 0 } = outcome ?? {};
    const picks = allPicks.slice(0, allPicks.findLastIndex((pick) => pick > 0) + 1);
    if ("boot" in step && picks.length + syncs === 0) return [];
    return [{ ...step, ...(picks.length > 0 && { picks }), ...(syncs > 0 && { syncs }) }];
  });
}

/** A delivery, a drop or a duplicate. The first two remove the message from `inFlight`, which is in sending order. */
function messageStep({ topology }: Setup, message: Message, cost: number, inFlight: Message[]): Fields {
  const { name, link, from, to } = message;
  const nth = inFlight.filter((other) => other.link === link && other.name === name).indexOf(message) + 1;

  // A move's cost is what it takes from the search's budget, which also identifies a drop or a duplicate.
  let kind = "deliver";
  if (cost === costs.drops) kind = "drop";
  else if (cost === costs.duplicates) kind = "duplicate";

  if (kind !== "duplicate") inFlight.splice(inFlight.indexOf(message), 1);
  return { [kind]: name, from: topology.nameOf(from), to: topology.nameOf(to), ...(nth > 1 && { nth }) };
}

/** A step that consumes no message: an invocation, a retry, a timer, a boot, a sync or a crash. */
function localStep({ topology }: Setup, { invocation, outcome }: Move): Fields {
  if (invocation !== undefined) {
    const { type, input, operation } = invocation;
    const { f, key, value } = operation;
    const client = topology.nameOf(invocation.client);
    const to = input.type === "message" && { to: topology.nameOf(input.to) };
    if (type === "retry") return { retry: client, ...to };
    return { invoke: f, client, ...(key !== "" && { key }), ...(value !== null && { value }), ...to };
  }

  const { input, next } = outcome as NonNullable<Move["outcome"]>;
  const node = topology.nameOf(next.endpoint);
  if (input.type === "timer") return { timer: input.name, node, ...(input.key !== "" && { key: input.key }) };
  return { [input.type]: node, ...(input.type === "crash" && input.keeps > 0 && { keeps: input.keeps }) };
}

/** The text of a scenario that follows the schedule, and expects the properties that the search checked. */
export function counterexampleText({ scenario, workload, levels, stuck }: Setup, schedule: readonly Fields[]): string {
  const {
    protocol,
    model,
    invariants,
    options,
    nodes,
    roles,
    workload: writtenWorkload = {},
  } = readData(scenario.source);
  // A script becomes a mix of the same operations, which decides the model of the history.
  const scripted = workload.script?.map(({ f }) => [f, 1] as const);
  const clients = {
    clients: workload.members === undefined ? workload.clients : writtenWorkload["clients"],
    operations: scripted === undefined ? writtenWorkload["operations"] : Object.fromEntries(scripted),
    txn: writtenWorkload["txn"],
    // `keptTransport` keeps only the transport of a link's settings.
    network: keptTransport(scenario.protocol, workload.network, scenario.world.network),
  };
  const searchOptions = scenario.protocol.explore?.options;
  const stepCount = schedule.length + Number(schedule.at(-1)?.["finish"] ?? 0);
  const hasOperations = schedule.some((step) => "invoke" in step);

  const text = writeData({
    version: NEWEST_VERSION,
    name: `A counterexample for ${scenario.protocolName}`,
    protocol,
    model,
    invariants,
    options: searchOptions === undefined ? options : { ...(options as Fields), ...searchOptions },
    nodes,
    roles,
    network: keptTransport(scenario.protocol, scenario.world.network),
    duration: timeText((stepCount + 1) * STEP_NS),
    workload: filterEntries(clients, (_, value) => value !== undefined),
    schedule,
    expect: {
      invariants: scenario.invariants === "on" || stuck !== undefined ? true : "off",
      // An empty history has no verdict, which would keep the scenario from passing once the bug is fixed.
      ...(hasOperations && Object.fromEntries(levels.map((level) => [level, true]))),
    },
    // `expect` above lists every check, so the protocol's own guarantees are not added.
    ...NO_GUARANTEES,
  });
  return withNamedGuarantees(text, (candidate) => loadFor(scenario.protocol, candidate));
}
