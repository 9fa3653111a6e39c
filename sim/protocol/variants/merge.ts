/** How the fields of an extension join those of its base. Tables and lists add up, and any other field replaces. */
import { filterEntries } from "../../data/records.ts";
import type { AnyProtocol, Swarm } from "../../protocol.ts";

export type Fields = { readonly [name: string]: any };

export const CODE_TABLES = ["rules", "onMessage", "onTimer", "onRequest", "onCommand"];
export const CLIENT_TABLES = ["onOperation", "onMessage", "onTimer"];

const TABLES = [
  ...CODE_TABLES,
  ...["options", "aliases", "commands", "events", "sometimes", "metrics", "refusals", "takes", "effects"],
  ...["work", "words", "timeline", "roles", "mutants", "versions", "explore", "live", "drawn"],
];
const LISTS = ["invariants", "durable", "limits", "knownUntested", "optionalEvents", "synonyms"];

export function mergedFields<Base extends Fields>(
  base: Base,
  added: Fields,
  tables: readonly string[],
  lists: readonly string[] = [],
): Base {
  const fields = Object.entries(added).map(([field, value]) => {
    if (tables.includes(field)) return [field, { ...base[field], ...value }];
    if (lists.includes(field)) return [field, [...new Set([...(base[field] ?? []), ...(value ?? [])])]];
    return [field, value];
  });
  return { ...base, ...Object.fromEntries(fields) };
}

export function mergedProtocol(base: AnyProtocol, added: Fields): AnyProtocol {
  const { client, sentences, swarm, validate } = added;
  const merged: Record<string, unknown> = {
    ...mergedFields(base, added, TABLES, LISTS),
    ...mergedGuarantees(base, added),
  };

  if (client) merged["client"] = mergedFields(base.client ?? {}, client, CLIENT_TABLES);
  if (sentences) merged["sentences"] = mergedFields(base.sentences ?? {}, sentences, CODE_TABLES);
  if (swarm) merged["swarm"] = mergedSwarm(base.swarm ?? {}, swarm);
  if (validate) {
    merged["validate"] = (...given: Parameters<NonNullable<AnyProtocol["validate"]>>) => [
      ...(base.validate?.(...given) ?? []),
      ...validate(...given),
    ];
  }
  return merged as unknown as AnyProtocol;
}

export type Guarantees = Pick<AnyProtocol, "promises" | "promisesWith">;

/** A variant's guarantees add to its base's, and `false` drops one. What it leaves alone keeps its identity. */
export function mergedGuarantees(base: Guarantees, { promises, promisesWith }: Fields): Guarantees {
  const merged: Record<string, unknown> = { promises: base.promises, promisesWith: base.promisesWith };
  const dropped = Object.keys(promises ?? {}).filter((name) => !promises[name]);
  const withoutDropped = (table: Fields = {}): Fields => filterEntries(table, (name) => !dropped.includes(name));

  if (promises) merged["promises"] = withoutDropped({ ...base.promises, ...promises });
  if (promisesWith || (dropped.length > 0 && base.promisesWith)) {
    merged["promisesWith"] = (...given: Parameters<NonNullable<Guarantees["promisesWith"]>>) => {
      // Undefined also withdraws one of `promises`.
      const added = Object.entries(promisesWith?.(...given) ?? {}).map(([name, value]) => [name, value || undefined]);
      return { ...withoutDropped(base.promisesWith?.(...given)), ...Object.fromEntries(added) };
    };
  }
  return merged;
}

function mergedSwarm(base: Swarm, added: Swarm): Swarm {
  const { plan } = added;
  const tables = ["options", "workload", "roles", "actions", "assumes"];
  return {
    ...mergedFields(base, added, tables, ["without", "targets"]),
    ...(plan && {
      plan: (...given) => mergedFields(base.plan?.(...given) ?? {}, plan(...given), tables, ["without"]),
    }),
  };
}
