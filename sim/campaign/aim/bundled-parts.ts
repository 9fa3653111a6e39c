/**
 * The parts of a user's system that are bundled protocols, such as a Raft group with the user's state machine. They have
 * had their own hunts, so walks aim at the code around them, and only make them fail over.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import { outside } from "../../protocol/parts.ts";
import { ownCode } from "../../protocol/variants/own-code.ts";
import { usualCount } from "../../scenario/cluster/roles.ts";
import type { Dice } from "../../scenario/random/dice.ts";

/** Whether its handlers and rules are still the ones that it had when it left our code. */
function isUnchanged(protocol: AnyProtocol): boolean {
  const base = baseChecksOf(protocol)?.guarantees as AnyProtocol | undefined;
  const { onMessage, onTimer, rules } = protocol;
  return base !== undefined && ownCode({ onMessage, onTimer, rules } as AnyProtocol, base).length === 0;
}

/** A bundled system has no other code to aim at, so none of its parts counts. */
const bundledPartsOf = (system: AnyProtocol): [string, AnyProtocol][] =>
  baseChecksOf(system) ? [] : Object.entries(system.parts ?? {}).filter(([, part]) => isUnchanged(part));

/** Their messages, timers and durable fields, such as `config/AppendEntries`. Requests to them are the user's. */
export function bundledNamesOf(system: AnyProtocol): Set<string> {
  const names = bundledPartsOf(system).flatMap(([part, { onMessage, onTimer = {}, durable = [] }]) =>
    [...Object.keys(onMessage), ...Object.keys(onTimer), ...durable].map((name) => outside(part, name)),
  );
  return new Set(names);
}

/** The share of clusters in which a role of such parts keeps its usual size, so that it can fail over. */
const FAILOVER_SHARE = 1 / 3;

/**
 * The sizes of the roles that run only such parts, and serve no client. Their nodes' messages to each other are most of
 * a walk's steps, so they are as few as the system allows: the least that `swarm.roles` lists, or else mostly `atLeast`.
 */
export function partRoleSizes(system: AnyProtocol, dice: Dice): { readonly [role: string]: number } {
  const bundled = bundledPartsOf(system).map(([name]) => name);
  const sizes: { [role: string]: number } = {};

  for (const [name, role] of Object.entries(system.roles ?? {})) {
    const { parts = [], serves, atLeast = 1 } = role;
    const isBundled = parts.length > 0 && !serves && parts.every((part) => bundled.includes(part));
    if (!isBundled) continue;

    const listed = system.swarm?.roles?.[name];
    if (listed === undefined) sizes[name] = dice.chance(FAILOVER_SHARE) ? usualCount(role) : atLeast;
    else if (listed.every((size) => typeof size === "number")) sizes[name] = Math.min(...listed);
  }
  return sizes;
}
