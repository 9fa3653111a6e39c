/**
 * Finds unknown fields in a protocol's definition, which would be silently ignored. One that resembles a known name,
 * such as `onMesage`, is an error. Any other may be the user's own, and is a warning.
 */
import { PROTOCOL_FIELDS } from "./protocol-fields.ts";
import type { PartMistake, PartsCheck } from "./protocol-parts.ts";
import type { Invariant, Mutant, Role } from "../../protocol.ts";
import type { Live } from "../../protocol/live.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import { ofClient } from "./client-mistakes.ts";
import { drawnFields } from "./drawn.ts";
import { isRecord } from "../../data/is-record.ts";

type Fields = { readonly [name: string]: unknown };

// The known fields of an invariant, a role, a mutant and `live`. The types make the compiler flag a missing one.
export const ofInvariant: { readonly [Name in keyof Required<Invariant>]: true } = {
  name: true,
  summary: true,
  begin: true,
  memoryKey: true,
  fields: true,
  onChange: true,
  onceShown: true,
  mayNeverFail: true,
  followsRules: true,
  onClientChange: true,
  onEvent: true,
  onReply: true,
  onEnd: true,
};

const ofRole: { readonly [Name in keyof Required<Role>]: true } = {
  summary: true,
  atLeast: true,
  count: true,
  parts: true,
  serves: true,
};

const ofMutant: { readonly [Name in keyof Required<Mutant>]: true } = {
  summary: true,
  needs: true,
  asks: true,
  requires: true,
  onMessage: true,
  onTimer: true,
  onRequest: true,
  rules: true,
  durable: true,
  onDiskError: true,
  onDisconnect: true,
  recovery: true,
  onCommand: true,
  client: true,
  versions: true,
  parts: true,
};

const ofLive: { readonly [Name in keyof Required<Live>]: true } = {
  obstacle: true,
  noLeader: true,
  partitionOf: true,
  staleReads: true,
  members: true,
  inSync: true,
  nodes: true,
  settings: true,
  usesNearestNode: true,
};

/** An object of a protocol's definition, whose keys should all be keys of `known`. */
export interface CheckedObject {
  /** How a message refers to it, such as "the mutant stale-read". */
  readonly owner: string;
  readonly fields: Fields;
  readonly known: object;
  /** Any other key is an error, and not only one that looks misspelt. */
  readonly isClosed?: boolean;
}

export function checkUnknownFields(protocol: Fields): PartsCheck {
  const mistakes: PartMistake[] = [];
  const warnings: string[] = [];
  for (const { owner, fields, known, isClosed } of objectsIn(protocol)) {
    for (const name of Object.keys(fields)) {
      if (Object.hasOwn(known, name) || fields[name] === undefined) continue;
      const problem = `${owner} has an unknown field \`${name}\``;
      const suggestion = didYouMean(name, Object.keys(known));
      if (suggestion === "" && !isClosed) warnings.push(`${problem}, which is ignored`);
      else mistakes.push({ message: problem + suggestion, hint: "Splitbrain would ignore this field.", about: name });
    }
  }
  return { mistakes, warnings };
}

/** The protocol, and the objects in it that have a fixed set of fields. */
function objectsIn(protocol: Fields): CheckedObject[] {
  const { invariants, client, roles, drawn, live } = protocol;
  const objects: CheckedObject[] = [{ owner: "the protocol", fields: protocol, known: PROTOCOL_FIELDS }];

  for (const invariant of Array.isArray(invariants) ? invariants : []) {
    if (!isRecord(invariant)) continue;
    objects.push({ owner: `the invariant ${String(invariant["name"])}`, fields: invariant, known: ofInvariant });
  }
  if (isRecord(client)) objects.push({ owner: "the protocol's `client`", fields: client, known: ofClient });
  if (isRecord(live)) objects.push({ owner: "the protocol's `live`", fields: live, known: ofLive });
  for (const [name, role] of Object.entries(isRecord(roles) ? roles : {})) {
    objects.push({ owner: `the role ${name}`, fields: role as Fields, known: ofRole });
  }
  objects.push(...drawnFields(drawn));

  const mutants = mutantsOf(protocol);
  for (const [name, mutant] of mutants) objects.push({ owner: `the mutant ${name}`, fields: mutant, known: ofMutant });
  for (const [name, mutant] of mutants) objects.push(...replacedTables(name, mutant, protocol));
  return objects;
}

function mutantsOf({ mutants }: Fields): [name: string, mutant: Fields][] {
  if (!isRecord(mutants)) return [];
  return Object.entries(mutants).filter((entry): entry is [string, Fields] => isRecord(entry[1]));
}

/** A mutant's replacement for a handler or rule that does not exist would never run. */
function replacedTables(name: string, mutant: Fields, protocol: Fields): CheckedObject[] {
  const tables: CheckedObject[] = [];
  for (const table of ["rules", "onMessage", "onTimer", "onRequest"]) {
    const replacements = mutant[table];
    const originals = protocol[table];
    if (!isRecord(replacements) || !isRecord(originals)) continue;
    tables.push({
      owner: `\`${table}\` of the mutant ${name}`,
      fields: replacements,
      known: originals,
      isClosed: table === "rules",
    });
  }
  return tables;
}
