/**
 * The parts of a user's system that are bundled protocols, such as a Raft group with the user's state machine. They have
 * had their own hunts, so walks aim at the code around them, and only make them fail over.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { baseChecksOf } from "../../protocol/invariants/bundled.ts";
import { outside } from "../../protocol/parts.ts";
import { ownCode } from "../../protocol/variants/own-code.ts";
import { clusterFactors } from "../swarm/cluster.ts";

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

/** The smallest size that a hunt may give each role that runs only such parts, and serves no client. */
export function smallestPartRoles(system: AnyProtocol): { readonly [factor: string]: number } {
  const bundled = bundledPartsOf(system).map(([name]) => name);
  const factors = clusterFactors(system, { leastNodes: 1, kind: "usual" });

  const sizes = Object.values(system.roles ?? {}).flatMap(({ parts = [], serves }, position) => {
    const { name, values } = factors[position]!;
    const isBundled = parts.length > 0 && !serves && parts.every((part) => bundled.includes(part));
    return isBundled ? [[name, Math.min(...values.map(Number))]] : [];
  });
  return Object.fromEntries(sizes);
}
