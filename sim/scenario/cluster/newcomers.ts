/**
 * Nodes that join during a run. `{ at: 5s, join: n6 }` introduces one, and the rest of the file can then name it.
 * Such a newcomer takes its zone and its role from the start of its name.
 *
 * A *spot* is a place in the YAML. `reader.zones` and `file.roleOf` have the zone and the role of each node, in
 * order.
 */
import { isSeq } from "yaml";
import type { AnyProtocol } from "../../protocol.ts";
import type { ScenarioFile } from "../file.ts";
import { nameProblem } from "../values/node-name.ts";
import { quote } from "../values/quantities.ts";
import type { Reader } from "../reading/reader.ts";
import type { ShapeOf } from "../reading/shape.ts";
import { found, textOf, type Spot } from "../reading/spot.ts";
import { isNumberedClient, joinsOf, newClientHint } from "./joins.ts";

/** Reads one name or a list of names, such as `n6` or `[n6, n7]`. Undefined after an error. */
export function readNewcomers(_shape: ShapeOf<"newcomers">, spot: Spot, reader: Reader): string[] | undefined {
  const spots = isSeq(spot.node) ? spot.node.items.map((item, position) => reader.below(spot, item, position)) : [spot];
  if (spots.length === 0) return reader.report(spot, "expected the names of new nodes, found an empty list");

  const names = spots.map((nameSpot) => {
    const name = textOf(nameSpot);
    if (name === undefined) return reader.report(nameSpot, `expected the name of a new node, found ${found(nameSpot)}`);
    // In a schedule, a client such as `c4` may join too.
    if (isNumberedClient(name) && spot.where.startsWith("schedule")) return name;
    const problem = nameProblem(name, []);
    return problem === undefined ? name : reader.report(nameSpot, problem);
  });
  return names.includes(undefined) ? undefined : (names as string[]);
}

/** The file with the joining nodes listed after the initial ones. Reports each name that cannot join. */
export function withNewcomers(file: ScenarioFile, reader: Reader): ScenarioFile {
  const { nodes } = file;
  // In a test of services (`deployment`), a service's `count` already includes the instances that join.
  if (nodes === undefined || file.deployment !== undefined) return file;

  const joining = new Set<string>();
  for (const [path, names] of joinsOf(file)) {
    for (const [at, name] of names.entries()) {
      const spot = reader.spotOf(`${path}.${at}`, path);
      const isClient = file.clientNames?.includes(name) === true || isNumberedClient(name);
      if (isClient) continue;

      if (nodes.includes(name)) {
        reader.report(
          spot,
          `${quote(name)} cannot join, because it is one of the initial nodes`,
          "give the new node an unused name",
        );
      } else if (file.roleOf !== undefined && longestPrefixOf(name, file.roleOf) === "") {
        reader.report(
          spot,
          `${quote(name)} has no role`,
          `start its name with the role, as in ${file.roleOf[0]}-${nodes.length + 1}` +
            (file.clientNames === undefined ? "" : `; or ${newClientHint(file.clientNames)}`),
        );
      } else joining.add(name);
    }
  }

  if (joining.size === 0) return file;
  if (reader.zones.length > 0) for (const name of joining) reader.zones.push(longestPrefixOf(name, reader.zones));
  const { roleOf } = file;
  const roles = roleOf && [...roleOf, ...Array.from(joining, (name) => longestPrefixOf(name, roleOf))];
  return {
    ...file,
    nodes: [...nodes, ...joining],
    newcomers: joining.size,
    ...(roles !== undefined && { roleOf: roles }),
  };
}

/** The zone or role that a name starts with, or "": `eu-4` is in the zone `eu`, and `broker-4` is a broker. */
function longestPrefixOf(name: string, prefixes: readonly string[]): string {
  const matching = prefixes.filter((prefix) => prefix !== "" && name.startsWith(`${prefix}-`));
  return matching.sort((a, b) => b.length - a.length)[0] ?? "";
}

/** Reports each upgrade to a version that the protocol does not have. */
export function checkUpgrades(file: ScenarioFile, { name, versions = {} }: AnyProtocol, reader: Reader): void {
  // Version 1 is the protocol itself.
  const known = [1, ...Object.keys(versions).map(Number)];
  for (const [position, item] of (file.faults ?? []).entries()) {
    const to = item?.kind === "upgrade" ? (item.params["to"] as number | undefined) : undefined;

    if (to === undefined || known.includes(to)) continue;
    const hint = known.length === 1 ? "the protocol declares no `versions`" : `versions: ${known.join(", ")}`;
    reader.report(reader.spotOf(`faults.${position}.to`), `${name} has no version ${to}`, hint);
  }
}
