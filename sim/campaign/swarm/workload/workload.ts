/**
 * What the clients of a generated run do: the scenario's `workload`, without its timing (`pace.ts`). For example:
 *
 *     { clients: 3, keys: { count: 2 }, operations: { read: 4, write: 2 }, target: "any", timeout: "1s", retry: false }
 *
 * Each key comes from the last of these that has it: the usual choices in this file, the protocol's `swarm.workload`,
 * the protocol's plan, and the settings that the user stated.
 */
import { modelOf, models } from "../../../check/index.ts";
import type { AnyProtocol } from "../../../protocol.ts";
import { isProgram } from "../../../runtime/program.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import { isOptIn, operationsOf } from "../../../scenario/workload/operations.ts";
import { singleOperations, transactionsOf } from "../../../scenario/workload/transactions.ts";
import type { RunContext } from "../context.ts";
import { compact, isFields, omit, type Fields } from "../data.ts";
import { factor, type Factor } from "../design.ts";
import { loadFactors } from "./load.ts";
import type { Profile } from "../profile.ts";
import type { RunKind } from "../run-kinds.ts";
import { generateRequestSettings, requestFactors } from "./requests.ts";
import { usualPromises } from "../../../scenario/contract/guarantees.ts";
import { excludes } from "../../../scenario/contract/assumptions.ts";

/** Operations that create the data that the others act on. Every mix has the first that the protocol serves. */
export const PRODUCERS = [
  "write",
  "put",
  "add",
  "increment",
  "enqueue",
  "send",
  "append",
  "push",
  "insert",
  "replace",
  "acquire",
];
const VALUES = factor("values", ["ascending", "descending", "repeated"]);
const TRANSACTIONS = factor("transactions", [false, false, false, false, true]);

/** The settings of the workload that the design spreads over the seeds. */
export function workloadFactors(protocol: AnyProtocol, { hasLeader }: Profile, kind: RunKind): Factor[] {
  if (operationsOf(protocol).length === 0) return [];

  const usual = Object.values<Factor>(loadFactors(kind));
  if (isRegister(protocol) || toleratesRepeats(protocol)) usual.push(VALUES);
  if (transactionsOf(protocol).length > 0) usual.push(TRANSACTIONS);
  if (!isProgram(protocol.client)) usual.push(...requestFactors(kind, hasLeader));

  const listed = listedFactors(protocol);
  return [...usual.filter(({ name }) => !listed.has(name)), ...listed.values()];
}

/** By the key of the workload: a factor for each list in the protocol's `swarm.workload`. */
function listedFactors({ swarm }: AnyProtocol): Map<string, Factor> {
  const lists = Object.entries(swarm?.workload ?? {});
  return new Map(lists.map(([key, values]) => [key, factor(`workload.${key}`, values)]));
}

/** Undefined if the protocol serves no operations. */
export function generateWorkload(context: RunContext, dice: Dice): Fields | undefined {
  const { protocol, plan, kind, choose } = context;
  const isExact = context.exact?.includes("workload") === true;
  if (operationsOf(protocol).length === 0 || isExact) return context.stated.workload;

  const listed = [...listedFactors(protocol)].map(([key, listedFactor]) => [key, choose(listedFactor)]);
  const usual = {
    clients: choose(loadFactors(kind).clients),
    keys: { count: choose(loadFactors(kind).keys) },
    values: generateValues(context, dice),
    ...generateOperations(context, dice),
    ...generateRequestSettings(context, dice),
  };
  const generated: Fields = { ...usual, ...Object.fromEntries(listed), ...plan.workload };

  const stated = context.stated.workload ?? {};
  const droppedKeys = keysInConflictWith(stated);
  const repeatsValues = isFields(generated["values"]) && "distinct" in generated["values"];
  if (repeatsValues && !context.allows("repeatedValues")) droppedKeys.push("values");
  // A variant inherits its base's plan, which may know nothing of the variant's assumptions.
  const retriesAreRefused = excludes(protocol, "retries") && !isProgram(protocol.client);
  const workload = compact({ ...omit(generated, droppedKeys), ...(retriesAreRefused && { retry: false }), ...stated });

  // The checkers of transactions need unique values. Without transactions, their settings have no use.
  const hasTransactions = (isFields(workload["operations"]) && "txn" in workload["operations"]) || "txn" in stated;
  const unusedKey = hasTransactions ? "values" : "txn";
  return unusedKey in stated ? workload : omit(workload, [unusedKey]);
}

/** The keys that must not be generated beside those that the user stated. */
function keysInConflictWith(stated: Fields): string[] {
  const keys: string[] = [];
  if ("script" in stated) keys.push("clients", "keys", "operations", "txn", "think", "rate");
  if ("rate" in stated || "bursts" in stated || "arrivals" in stated) keys.push("think");
  if ("think" in stated) keys.push("rate");
  if ("retry" in stated || "timeout" in stated) keys.push("hedge");
  if ("at" in stated) keys.push("clients");
  return keys;
}

/** The values that clients write. Undefined stands for unique, ascending ones. */
function generateValues({ protocol, allows, choose }: RunContext, dice: Dice): Fields | undefined {
  const style = choose(VALUES);
  if (style === "repeated" && toleratesRepeats(protocol)) return { distinct: dice.pick([1, 2, 3, 5]) };
  if (style === "descending" && isRegister(protocol) && allows("descendingValues")) return { descending: true };
  return undefined;
}

const isRegister = ({ model }: AnyProtocol): boolean => ["register", "cas-register", "kv"].includes(String(model));

/** Invariants and most checkers may rely on unique values. A set must not, and a linearizable register need not. */
function toleratesRepeats(protocol: AnyProtocol): boolean {
  const { model, invariants = [] } = protocol;
  if (model === "set" || model === "2p-set") return true;
  return isRegister(protocol) && "linearizable" in usualPromises(protocol) && invariants.length === 0;
}

/** Either transactions only, or a weighted mix of some single operations. */
function generateOperations({ protocol, allows, choose, hasAllOperations }: RunContext, dice: Dice): Fields {
  const served = checkableOperations(protocol);
  const transactionModels = transactionsOf(protocol);
  const prefersTransactions = (): boolean => served.length === 0 || (allows("transactions") && choose(TRANSACTIONS));
  if (transactionModels.length > 0 && prefersTransactions()) {
    const txn = { length: dice.pick(["1..2", "1..4", "3..5"]), model: dice.pick(transactionModels) };
    return { operations: { txn: 1 }, txn, keys: { count: dice.pick([1, 2, 3, 6]) } };
  }

  const producer = PRODUCERS.find((name) => served.includes(name));
  const chosen = served.filter((name) => {
    if (producer === undefined || name === producer || hasAllOperations) return true;
    return dice.chance(name === "read" ? 0.9 : 0.75);
  });
  const weights = chosen.map((name) => [name, dice.pick(possibleWeights(name, producer))]);
  return { operations: Object.fromEntries(weights) };
}

function possibleWeights(operation: string, producer: string | undefined): number[] {
  if (operation === producer) return [2, 2, 4];
  // Only a read sees a wrong value, and the next write replaces it.
  if (operation === "read") return [1, 2, 4, 4, 8];
  return [1, 2, 2, 4];
}

/** The single operations that the protocol serves and its model defines. If the model defines none of them, all. */
function checkableOperations(protocol: AnyProtocol): string[] {
  const served = singleOperations(protocol).filter((name) => !isOptIn(protocol, name));
  const { functions, anyFunction } = modelDefinition(protocol) ?? {};
  if (anyFunction === true || functions === undefined) return served;

  const defined = served.filter((name) => functions.includes(name));
  return defined.length > 0 ? defined : served;
}

interface ModelOperations {
  readonly functions?: readonly string[];
  readonly anyFunction?: boolean;
}

/** A protocol has its own model, or the name of a bundled one. */
function modelDefinition({ model }: AnyProtocol): ModelOperations | undefined {
  if (typeof model !== "string") return model as ModelOperations | undefined;
  return Object.hasOwn(models, model) ? (modelOf(model) as ModelOperations) : undefined;
}
