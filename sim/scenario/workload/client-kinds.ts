/**
 * `workload.clients` for a protocol whose clients have kinds: `{ producer: 2, consumer: 3 }`. Such clients are named
 * after their kind, as in `producer-1`.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { kindOf, kindsOf } from "../../runtime/program.ts";
import type { ClientConfig, WorkloadConfig } from "../../world/config.ts";
import { joinsOf } from "../cluster/joins.ts";
import type { ScenarioFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import type { FileShape } from "../reading/shape.ts";
import { quote } from "../values/quantities.ts";

type Counts = { readonly [kind: string]: number | undefined };

/**
 * The kinds that `workload.clients` may list, with their default counts. The kind that does final reads is left out.
 */
export function countedKinds(protocol: AnyProtocol | undefined): [kind: string, count: number, summary: string][] {
  return Object.entries(kindsOf(protocol)).flatMap(([kind, { final, count = 1, summary = "" }]) =>
    final === true ? [] : [[kind, count, summary]],
  );
}

/**
 * The schema of `workload.clients`. `count` is the schema of a plain number. If the protocol has kinds of client, or
 * is not known, a map from kinds to numbers is accepted too.
 */
export function clientsShape(protocol: AnyProtocol | undefined, count: FileShape & { type: "integer" }): FileShape {
  const { default: _, summary: __, ...perKind } = count;
  const either = (map: FileShape): FileShape => ({ type: "either", scalar: count, map, summary: count.summary ?? "" });
  if (protocol === undefined) return either({ type: "map", values: perKind });

  const kinds = countedKinds(protocol);
  if (kinds.length === 0) return count;
  const fields = Object.fromEntries(
    kinds.map(([kind, defaultCount, summary]) => [kind, { ...perKind, default: defaultCount, summary }]),
  );
  return either({ type: "fields", noun: "kind of client", fields });
}

/**
 * The number of clients of each kind. `clients: 5` means five of the protocol's first kind, and the default number of
 * each other kind. But `clients: 0` means no clients of any kind.
 */
function countsOf(given: unknown, protocol: AnyProtocol | undefined): Counts {
  const kinds = countedKinds(protocol);
  if (typeof given === "object") return given as Counts;
  if (given === 0) return {};
  return Object.fromEntries(
    kinds.map(([kind, defaultCount], at) => [kind, at === 0 && typeof given === "number" ? given : defaultCount]),
  );
}

/** Adds the clients' names and their total to the file. Clients that a `join` adds during the run come last. */
export function withClientKinds(file: ScenarioFile, protocol: AnyProtocol | undefined, reader: Reader): ScenarioFile {
  const kinds = countedKinds(protocol).map(([kind]) => kind);
  if (kinds.length === 0 || file.workload === undefined) return file;

  const counts = countsOf(reader.at("workload.clients") && file.workload.clients, protocol);
  const initial = kinds.flatMap((kind) => Array.from({ length: counts[kind] ?? 0 }, (_, at) => `${kind}-${at + 1}`));

  const joining = new Set<string>();
  for (const [path, names] of joinsOf(file)) {
    for (const name of names) {
      const kind = kindOf(protocol, name) ?? "";
      if (!kinds.includes(kind)) continue;
      if (!initial.includes(name)) joining.add(name);
      else {
        const why = `${quote(name)} cannot join, because it is one of the initial clients`;
        const hint = `give the new client an unused name, such as ${kind}-${(counts[kind] ?? 0) + 1}`;
        reader.report(reader.spotOf(path), why, hint);
      }
    }
  }

  const clientNames = [...initial, ...joining];
  const workload = { ...file.workload, clients: clientNames.length };
  return { ...file, workload, clientNames, joiningClients: joining.size };
}

/**
 * Gives each client those of the workload's operations that its kind supports. `workload.rate` is divided among the
 * clients that exist from the start and have at least one operation.
 */
export function kindConfig(
  { clientNames, joiningClients = 0 }: ScenarioFile,
  protocol: AnyProtocol,
  workloadOperations: WorkloadConfig["operations"],
): Pick<WorkloadConfig, "members" | "driven"> {
  if (clientNames === undefined) return {};
  // `driven` counts the clients that share the rate, and `turn` is a client's position among them.
  let driven = 0;
  const members = clientNames.map((name, at): ClientConfig => {
    const supported = kindsOf(protocol)[kindOf(protocol, name) as string]?.operations ?? [];
    const operations = workloadOperations.filter(({ f, weight }) => weight > 0 && supported.includes(f));
    const joins = at >= clientNames.length - joiningClients;
    const sharesRate = operations.length > 0 && !joins;
    const turn = sharesRate ? driven : 0;
    if (sharesRate) driven += 1;
    return { name, operations, joins, turn };
  });
  return { members, driven: Math.max(1, driven) };
}

/** A client's position, from 0, or Infinity for an unknown name. With kinds, `c2` also means the second client. */
export function clientIndex(name: string, names: readonly string[] = []): number {
  if (names.includes(name)) return names.indexOf(name);
  const match = /^c([1-9]\d*)$/.exec(name);
  return match === null ? Infinity : Number(match[1]) - 1;
}

/** The hint for an unknown client. */
export function knownClients(count: number, names: readonly string[] | undefined): string {
  if (count === 0) return "the workload has no clients";
  if (names === undefined) return `clients: c1 to c${count}`;
  const listed = names.length > 12 ? `${names.slice(0, 11).join(", ")}, … ${names.at(-1)}` : names.join(", ");
  return `clients: ${listed}`;
}
