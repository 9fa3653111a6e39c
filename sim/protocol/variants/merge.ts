/** How the fields of an extension join those of its base. Tables and lists add up, and any other field replaces. */
import type { AnyProtocol, Swarm } from "../../protocol.ts";

export type Fields = { readonly [name: string]: any };

export const CODE_TABLES = ["rules", "onMessage", "onTimer", "onRequest", "onCommand"];
export const CLIENT_TABLES = ["onOperation", "onMessage", "onTimer"];

const TABLES = [
  ...CODE_TABLES,
  ...["options", "aliases", "commands", "events", "sometimes", "metrics", "refusals", "promises", "takes", "effects"],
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
  const { client, sentences, swarm, validate, promisesWith } = added;
  const merged: Record<string, unknown> = { ...mergedFields(base, added, TABLES, LISTS) };

  if (client) merged["client"] = mergedFields(base.client ?? {}, client, CLIENT_TABLES);
  if (sentences) merged["sentences"] = mergedFields(base.sentences ?? {}, sentences, CODE_TABLES);
  if (swarm) merged["swarm"] = mergedSwarm(base.swarm ?? {}, swarm);
  if (validate) {
    merged["validate"] = (...given: Parameters<NonNullable<AnyProtocol["validate"]>>) => [
      ...(base.validate?.(...given) ?? []),
      ...validate(...given),
    ];
  }
  if (promisesWith) {
    merged["promisesWith"] = (options: unknown) => ({ ...base.promisesWith?.(options), ...promisesWith(options) });
  }
  return merged as unknown as AnyProtocol;
}

function mergedSwarm(base: Swarm, added: Swarm): Swarm {
  const { plan, guarantees } = added;
  const tables = ["options", "workload", "roles", "actions", "assumes"];
  return {
    ...mergedFields(base, added, tables, ["without", "targets", "exemptions"]),
    ...(plan && {
      plan: (...given) => mergedFields(base.plan?.(...given) ?? {}, plan(...given), tables, ["without"]),
    }),
    ...(guarantees && { guarantees: (run) => ({ ...base.guarantees?.(run), ...guarantees(run) }) }),
  };
}
