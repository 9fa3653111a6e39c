/** Checks the `clog` faults that hold one type of message. */
import type { AnyProtocol } from "../../protocol.ts";
import { acceptsAnyMessage } from "../../runtime/any-message.ts";
import { isProgram } from "../../runtime/program.ts";
import type { ScenarioFile } from "../file.ts";
import { didYouMean, oneOf } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";

/** The names under which a protocol's messages, requests and replies travel. Undefined if a guest's code chooses them. */
export function messageNamesOf(protocol: AnyProtocol): string[] | undefined {
  if (acceptsAnyMessage(protocol)) return undefined;
  const ofNode = ({ onMessage, onRequest, onCommand }: AnyProtocol): string[] =>
    Object.keys({ ...onMessage, ...onRequest, ...onCommand });
  const ofParts = Object.entries(protocol.parts ?? {}).flatMap(([part, one]) =>
    ofNode(one).map((name) => `${part}/${name}`),
  );
  const ofClients = isProgram(protocol.client) ? Object.keys(protocol.client.onMessage ?? {}) : [];
  return [...new Set([...ofNode(protocol), ...ofParts, ...ofClients, "reply"])];
}

export function checkClogs({ faults = [] }: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  for (const [position, item] of faults.entries()) {
    if (item?.kind !== "clog" || item.isCommand === true) continue;
    const path = `faults.${position}.clog`;
    // A misspelt type would hold nothing, and the run would pass without the fault.
    const { message } = (item.params.value ?? {}) as { readonly message?: string };
    const known = message === undefined ? undefined : messageNamesOf(protocol);
    if (message === undefined || known === undefined || known.includes(message)) continue;
    reader.report(
      reader.spotOf(`${path}.message`),
      `the protocol ${protocol.name} has no message ${quote(message)}${didYouMean(message, known)}`,
      `its messages are ${oneOf(known, "and")}`,
    );
  }
}
