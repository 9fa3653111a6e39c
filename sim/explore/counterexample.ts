/** From a path of the search to a scenario that `run` can follow. */
import { readData, timeText, writeData, type Fields } from "../campaign/shrink/data.ts";
import { STEP_NS } from "../world/schedule/step.ts";
import { costs } from "./cluster/layout.ts";
import type { Message } from "./cluster/messages.ts";
import type { Move } from "./cluster/space.ts";
import type { Setup } from "./setup.ts";
import { keptTransport } from "./tcp.ts";
import { NO_GUARANTEES } from "../scenario/protocol/added-guarantees.ts";

/** Enough for an election and a retry at every node of a small cluster, should the protocol be fixed. */
const FINISH_STEPS = 200;

/** The steps as a scenario's `schedule` has them. */
export function scheduleOf(setup: Setup, moves: readonly Move[]): Fields[] {
  let inFlight: Message[] = [];
  return moves.flatMap((move): Fields[] => {
    const { message, invocation, outcome } = move;
    if (move.isFinish === true) return [{ finish: FINISH_STEPS }];
    if (move.down !== undefined) return [{ down: setup.topology.nameOf(move.down) }];
    const step = message === undefined ? localStep(setup, move) : messageStep(setup, message, move.cost, inFlight);
    if (invocation?.input.type === "message") inFlight.push(invocation.input);
    if (outcome?.input.type === "crash")
      inFlight = inFlight.filter(({ from, to }) => from !== to || to !== outcome.next.endpoint);
    inFlight.push(...(outcome?.sends ?? []));
    const picks = outcome?.picks.slice(0, outcome.picks.findLastIndex((pick) => pick > 0) + 1) ?? [];
    const { syncs = 0 } = outcome ?? {};
    if ("boot" in step && picks.length + syncs === 0) return [];
    return [{ ...step, ...(picks.length > 0 && { picks }), ...(syncs > 0 && { syncs }) }];
  });
}

/** Removes the message from `inFlight`, which is in the order of sending. */
function messageStep({ topology }: Setup, message: Message, cost: number, inFlight: Message[]): Fields {
  const { name, link, from, to } = message;
  const nth = inFlight.filter((one) => one.link === link && one.name === name).indexOf(message) + 1;
  const kind = cost === costs.drops ? "drop" : cost === costs.duplicates ? "duplicate" : "deliver";
  if (kind !== "duplicate") inFlight.splice(inFlight.indexOf(message), 1);
  return { [kind]: name, from: topology.nameOf(from), to: topology.nameOf(to), ...(nth > 1 && { nth }) };
}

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

export function counterexampleText({ scenario, workload, levels, stuck }: Setup, schedule: readonly Fields[]): string {
  const { protocol, model, invariants, options, nodes, roles, workload: stated = {} } = readData(scenario.source);
  // A script becomes a mix of the same operations, which decides the model of the history.
  const scripted = workload.script?.map(({ f }) => [f, 1] as const);
  const clients = {
    clients: workload.members === undefined ? workload.clients : stated["clients"],
    operations: scripted === undefined ? stated["operations"] : Object.fromEntries(scripted),
    txn: stated["txn"],
    network: keptTransport(scenario.protocol, workload.network, scenario.world.network),
  };
  const declared = scenario.protocol.explore?.options;
  return writeData({
    version: 1,
    name: `A counterexample for ${scenario.protocolName}`,
    protocol,
    model,
    invariants,
    options: declared === undefined ? options : { ...(options as Fields), ...declared },
    nodes,
    roles,
    network: keptTransport(scenario.protocol, scenario.world.network),
    duration: timeText((schedule.length + Number(schedule.at(-1)?.["finish"] ?? 0) + 1) * STEP_NS),
    workload: Object.fromEntries(Object.entries(clients).filter(([, value]) => value !== undefined)),
    schedule,
    expect: {
      invariants: scenario.invariants === "on" || stuck !== undefined ? true : "off",
      // An empty history has no verdict, which would keep the scenario from passing once the bug is fixed.
      ...(schedule.some((step) => "invoke" in step) && Object.fromEntries(levels.map((level) => [level, true]))),
    },
    ...NO_GUARANTEES,
  });
}
