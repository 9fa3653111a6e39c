/** `workload.insist`: a client that repeats one operation. */
import type { AnyProtocol, Value } from "../../protocol.ts";
import type { Insistence } from "../../world/config.ts";
import type { ScenarioFile } from "../file.ts";
import { closest, suggesting } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import { clientIndex } from "./client-kinds.ts";
import { scriptedOperations } from "./operations.ts";
import { dataAt } from "./script-values.ts";
import { checkClient } from "./script.ts";

const PATH = "workload.insist";

export function checkInsistence(
  file: ScenarioFile,
  protocol: AnyProtocol,
  clients: number | undefined,
  reader: Reader,
): void {
  const insist = file.workload?.insist;
  if (insist === undefined) return;

  function checkAmong(key: "operation" | "to", noun: string, known: readonly string[]): void {
    const name = insist![key];
    if (name === undefined || known.includes(name)) return;
    const unknown = suggesting(`there is no ${noun} ${quote(name)}`, closest(name, known));
    reader.report(reader.spotOf(`${PATH}.${key}`), unknown);
  }

  checkClient(insist, clients, file.clientNames, PATH, reader);
  checkAmong("operation", "operation", scriptedOperations(protocol));
  if (file.nodes !== undefined) checkAmong("to", "node", file.nodes);
}

/** Only for a file without mistakes. */
export function insistenceConfig({ workload, nodes, clientNames }: ScenarioFile, reader: Reader): Insistence {
  const { at, every, times, client, operation, key = "", to } = workload!.insist!;
  const value = "value" in workload!.insist! ? (dataAt(reader.spotOf(`${PATH}.value`), reader) as Value) : null;
  const node = to === undefined ? undefined : nodes!.indexOf(to);
  return { at, every, times, client: clientIndex(client, clientNames), f: operation, key, value, to: node };
}
