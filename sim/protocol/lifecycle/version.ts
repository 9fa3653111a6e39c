/** Rolling upgrades: how a later version of a protocol differs, and how it reads what the previous version saved. */
import { mapValues } from "../../data/records.ts";
import type { AnyProtocol } from "../../protocol.ts";

type Handlers = { readonly [name: string]: ((...args: any[]) => void) | undefined };

/**
 * A later version of a protocol. Like a mutant, it lists the parts that replace those of the previous version. A
 * handler that is set to undefined is removed. A message or request without a handler is dropped, and the report says
 * so.
 */
export interface Upgrade {
  readonly summary?: string;
  readonly onMessage?: Handlers;
  readonly onTimer?: Handlers;
  readonly onRequest?: Handlers;
  readonly onCommand?: Handlers;
  readonly rules?: object;
  /** Handlers of a client's program. */
  readonly client?: {
    readonly [Part in "onOperation" | "onMessage" | "onTimer"]?: { readonly [name: string]: unknown };
  };
  readonly boot?: AnyProtocol["boot"];
  readonly onStart?: AnyProtocol["onStart"];
  readonly onSynced?: AnyProtocol["onSynced"];
  readonly onDisconnect?: AnyProtocol["onDisconnect"];
  readonly onDiskError?: AnyProtocol["onDiskError"];
  readonly recovery?: AnyProtocol["recovery"];
  readonly durable?: AnyProtocol["durable"];
  readonly inspect?: AnyProtocol["inspect"];
  readonly replicated?: AnyProtocol["replicated"];
  readonly holds?: AnyProtocol["holds"];
  /**
   * Converts the durable fields that the previous version saved. Without it, fields are kept under their names, as they
   * are after a downgrade.
   */
  migrate?(saved: any): object;
}

// The fields of an `Upgrade`. `tables` and `ofClient` are merged entry by entry, and `others` are replaced as a whole.
const tables = ["onMessage", "onTimer", "onRequest", "onCommand", "rules"] as const;
const ofClient = ["onOperation", "onMessage", "onTimer"] as const;
const others = [
  "boot",
  "onStart",
  "onSynced",
  "onDisconnect",
  "onDiskError",
  "recovery",
  "durable",
  "inspect",
  "replicated",
  "holds",
] as const;

/** The protocol with these parts replacing its own. In a table of handlers, only the named entries are replaced. */
export function replaced(protocol: AnyProtocol, parts: Upgrade): AnyProtocol {
  const result: { [part: string]: unknown } = { ...protocol };
  for (const table of tables) if (parts[table] !== undefined) result[table] = { ...protocol[table], ...parts[table] };
  for (const part of others) if (parts[part] !== undefined) result[part] = parts[part];
  const { client } = protocol as { readonly client?: Upgrade["client"] };
  for (const table of ofClient) {
    if (parts.client?.[table] !== undefined) {
      result["client"] = {
        ...client,
        ...(result["client"] as Upgrade["client"]),
        [table]: { ...client?.[table], ...parts.client[table] },
      };
    }
  }
  return result as unknown as AnyProtocol;
}

/** The version with these parts replacing its own. */
export function changed(version: Upgrade, { migrate, ...parts }: Upgrade): Upgrade {
  return {
    ...(replaced(version as unknown as AnyProtocol, parts) as unknown as Upgrade),
    ...(migrate !== undefined && { migrate }),
  };
}

/** The protocol and its parts as nodes of a version run them. Each version is applied on top of the previous one. */
export function atVersion(protocol: AnyProtocol, version: number): AnyProtocol {
  const { parts, ...withoutParts } = stepsTo(protocol, 1, version).reduce(replaced, protocol);
  return parts === undefined
    ? withoutParts
    : {
        ...withoutParts,
        parts: mapValues(parts, (partProtocol) => atVersion(partProtocol, version)),
      };
}

/** Converts the saved fields from one version to a later one, through each version in between. */
export function migrated(protocol: AnyProtocol, saved: object, from: number, to: number): object {
  return stepsTo(protocol, from, to).reduce((fields, { migrate }) => migrate?.(fields) ?? fields, saved);
}

/** The upgrades from one version to another, in order. A downgrade has none. */
function stepsTo({ versions = {} }: AnyProtocol, from: number, to: number): Upgrade[] {
  return Object.keys(versions)
    .map(Number)
    .filter((version) => version > from && version <= to)
    .sort((a, b) => a - b)
    .map((version) => versions[version] as Upgrade);
}
