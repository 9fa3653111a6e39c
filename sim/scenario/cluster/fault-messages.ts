/**
 * Checks that the message types and timers named in faults exist in the protocol. They appear in a `when` trigger,
 * and in `dropMessage`, `delayMessage`, `clog` and `fireTimer`.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { acceptsAnyMessage } from "../../runtime/any-message.ts";
import { isProgram } from "../../runtime/program.ts";
import { MESSAGE_TRIGGER } from "../../world/faults/message-triggers.ts";
import type { ScenarioFile } from "../file.ts";
import { messageNames } from "../format/machine.ts";
import { misspelt, someOf } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";

/** The names of a protocol's messages, requests and replies. Undefined if a guest's code chooses them. */
export function messageNamesOf(protocol: AnyProtocol): string[] | undefined {
  if (acceptsAnyMessage(protocol)) return undefined;
  const clientMessages = isProgram(protocol.client) ? Object.keys(protocol.client.onMessage ?? {}) : [];
  return [
    ...new Set([...messageNames(protocol), ...Object.keys(protocol.onCommand ?? {}), ...clientMessages, "reply"]),
  ];
}

function checkTimer(timer: string | undefined, path: string, protocol: AnyProtocol, reader: Reader): void {
  // The timer of a part is named `config/election`.
  if (timer === undefined || timer.includes("/") || acceptsAnyMessage(protocol)) return;

  const versions = [protocol, ...Object.values(protocol.versions ?? {})];
  const known = versions.flatMap((version) => Object.keys(version.onTimer ?? {}));
  if (known.includes(timer)) return;

  const why = misspelt(`the protocol ${protocol.name} has no timer ${quote(timer)}`, timer, known);
  const hint = `its timers are ${someOf(known, "and", undefined, timer)}`;
  reader.report(reader.spotOf(path), why, known.length > 0 ? hint : undefined);
}

/** With a misspelt type the fault would do nothing, and the run would pass without it. */
export function checkFaultMessages(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const { faults = [], network } = file;
  let known: readonly string[] | undefined;
  const checkMessage = (message: string | undefined, path: string): void => {
    if (message === undefined) return;
    known ??= messageNamesOf(protocol);
    if (known === undefined || known.includes(message)) return;
    reader.report(
      reader.spotOf(path),
      misspelt(`the protocol ${protocol.name} has no message ${quote(message)}`, message, known),
      `its messages are ${someOf(known, "and", undefined, message)}`,
    );
  };

  for (const [position, item] of faults.entries()) {
    const when = item?.common["when"];
    if (typeof when === "string" && !Object.hasOwn(protocol.events ?? {}, when)) {
      checkMessage(MESSAGE_TRIGGER.exec(when)?.[2], `faults.${position}.when`);
    }

    if (item === undefined || item.isCommand === true) continue;
    const path = `faults.${position}.${item.kind}`;
    const value = Object(item.params.value);
    if (item.kind === "fireTimer") checkTimer(value.timer, `${path}.timer`, protocol, reader);
    if (["dropMessage", "delayMessage"].includes(item.kind)) checkMessage(value.message, `${path}.message`);

    if (item.kind !== "clog") continue;
    const { message, copy } = (item.params.value ?? {}) as { message?: string; copy?: boolean };
    checkMessage(message, `faults.${position}.clog.message`);
    if (copy === true && network?.fifo === true) {
      reader.report(
        reader.spotOf(`faults.${position}.clog.copy`),
        "`copy` and `fifo: true` cannot be used together: an ordered connection never duplicates a message",
      );
    }
  }
}
