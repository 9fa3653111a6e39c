/**
 * The arguments of the operations that the user starts: which ones the menu asks for (`argumentsAt`), how a script
 * writes them (`argumentOf`), and whether a cluster accepts them (`misfitOf`).
 *
 * `f` is an operation's name, such as `write`. `scripted` are the calls of the scenario's script, and `calls` those
 * that the user started.
 */
import { models, type Operation } from "../../../sim/check/index.ts";
import { mapValues } from "../../../sim/data/records.ts";
import type { Value } from "../../../sim/protocol.ts";
import type { Argument, ClientSide } from "../../../sim/protocol/client-side.ts";
import { accountsIn } from "../../../sim/world/bank.ts";
import type { CallAction } from "../wire.ts";
import type { LiveCluster } from "./cluster.ts";

type Arguments = { readonly [operation: string]: Argument };

const OF_REGISTER: Arguments = { write: { type: "value" }, cas: { type: "exchange" } };
const ELEMENT: Argument = { type: "value", name: "element" };
const MOST_CHOICES = 100;
/** The operations for which the workload generates a new value. */
const WITH_NEW_VALUE = ["write", "cas", "add", "send", "enqueue"];

type Given = { readonly f: string; readonly value?: unknown };

/**
 * The argument that the menu asks for at this node, by operation. The protocol's own declarations override those of its
 * data model. A protocol that has only transactions (`writeStep` is set) takes no arguments.
 */
export function argumentsAt(cluster: LiveCluster, node: number, key: string): Arguments {
  const { world, prepared } = cluster;
  if (prepared.writeStep !== undefined) return {};
  const client = world.protocol.client as ClientSide | undefined;
  // The node's visible state, from which the protocol may offer choices.
  const shown = () => (world.isUp(node) ? world.simulated(node).show() : undefined) ?? {};
  const declared = { ...modelArguments(cluster, key), ...client?.arguments?.(key, shown(), world.config.options) };
  const bounded = (argument: Argument): Argument =>
    argument.choices ? { ...argument, choices: argument.choices.slice(0, MOST_CHOICES) } : argument;
  return mapValues(declared, (argument) => bounded(argument));
}

/**
 * The arguments of the standard data models. A queue's or a log's values identify its items, so they stay
 * generated.
 */
function modelArguments({ prepared, scripted, calls }: LiveCluster, key: string): Arguments {
  const completed = (f: string) =>
    [...scripted, ...calls.values()].filter(({ completion }) => completion?.kind === "ok" && completion.name === f);
  switch (prepared.scenario.model) {
    case "kv":
    case "register":
      return OF_REGISTER;
    case "mv-register":
      return { replace: { type: "value" }, write: { type: "value" } };
    case "set":
    case "2p-set": {
      const added = completed("add").flatMap(({ invocation }) =>
        invocation.key === key ? [invocation.data as Value] : [],
      );
      return { add: ELEMENT, remove: { ...ELEMENT, choices: [...new Set(added)] } };
    }
    case "bank": {
      const choices = accountsIn(completed("read").at(-1)?.completion?.data as Value);
      return prepared.operations.includes("read") ? { transfer: { type: "transfer", choices } } : {};
    }
    default:
      return {};
  }
}

/** The argument as a script has it. A `replace`, or a `cas` with only a new value, expects what its client saw last. */
export function argumentOf(
  { world, prepared }: LiveCluster,
  action: CallAction,
  client: number,
): Pick<CallAction, "value" | "index"> {
  const { f, key, value, index } = action;
  const lacksExpectedValue =
    f === "cas" ? !Array.isArray(value) : f === "replace" && prepared.scenario.model === "mv-register";
  if (value !== undefined && lacksExpectedValue) return { value: [world.clients[client]!.lastSeen(key), value] };
  return { ...(value !== undefined && { value }), ...(index !== undefined && { index }) };
}

const numbersIn = (operations: readonly Given[]): number[] =>
  operations
    .flatMap(({ f, value }): unknown[] => (WITH_NEW_VALUE.includes(f) ? [value].flat() : []))
    .filter((value): value is number => Number.isSafeInteger(value));

/**
 * The lowest number that no operation has used, as the value of a new one. The workload's own values count from 1, so
 * they could repeat a number that the user or the script chose. Undefined if the workload's value is safe to use.
 */
export function unusedValue(
  { world, scripted, calls }: LiveCluster,
  f: string,
  chosen: readonly Given[],
): number | undefined {
  if (!WITH_NEW_VALUE.includes(f)) return undefined;
  if (numbersIn([...(world.config.workload.script ?? []), ...chosen]).length === 0) return undefined;
  // The random workload of a continued scenario has used numbers that are not listed here.
  if (world.config.workload.script === undefined) return undefined;

  const invoked = [...scripted, ...calls.values()].map(({ invocation }) => ({
    f: invocation.name,
    value: invocation.data,
  }));
  const used = new Set(numbersIn(invoked));
  let value = 1;
  while (used.has(value)) value += 1;
  return value;
}

/** Why this cluster cannot take the action's argument, or undefined if it can. */
export function misfitOf(cluster: LiveCluster, action: CallAction): string | undefined {
  const { scenario, operations } = cluster.prepared;
  const { f, key, value, index } = action;
  const hasArgument = value !== undefined || index !== undefined;
  if (!hasArgument || !operations.includes(f)) return undefined;
  // The same action may go to several clusters, and one protocol may take an amount where another takes none.
  if (argumentsAt(cluster, 0, key)[f] === undefined) return `${f} takes no value`;

  const model = typeof scenario.model === "string" ? models[scenario.model] : undefined;
  if (model?.functions.includes(f) !== true) return undefined;
  if (index !== undefined) return `${f} takes no position`;
  // The model validates whole operations, so the call is presented as one whose outcome is unknown.
  return model.misfit({
    f,
    key,
    input: argumentOf(cluster, action, 0).value,
    output: null,
    outcome: "info",
  } as Operation);
}
