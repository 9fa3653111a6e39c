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

/** The names of a protocol's messages, requests and replies. Undefined if it accepts any, as a hosted program does. */
export function messageNamesOf(protocol: AnyProtocol): string[] | undefined {
  if (acceptsAnyMessage(protocol)) return undefined;
  const clientMessages = isProgram(protocol.client) ? Object.keys(protocol.client.onMessage ?? {}) : [];
  return [
    ...new Set([...messageNames(protocol), ...Object.keys(protocol.onCommand ?? {}), ...clientMessages, "reply"]),
  ];
}

function checkTimer(timer: string | undefined, path: string, protocol: AnyProtocol, reader: Reader): void {
  // A name with a slash, such as `config/election`, is the timer of a nested protocol, and is not checked.
  if (timer === undefined || timer.includes("/") || acceptsAnyMessage(protocol)) return;

  // A node may run another version of the protocol, which may have other timers.
  const versions = [protocol, ...Object.values(protocol.versions ?? {})];
  const known = versions.flatMap((version) => Object.keys(version.onTimer ?? {}));
  if (known.includes(timer)) return;

  const message = misspelt(`the protocol ${protocol.name} has no timer ${quote(timer)}`, timer, known);
  const hint = `its timers are ${someOf(known, "and", undefined, timer)}`;
  reader.report(reader.spotOf(path), message, known.length > 0 ? hint : undefined);
}

/** A misspelt name must be an error. Otherwise the fault would do nothing, and the run would pass without it. */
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
    // A `when` names either one of the protocol's events or a message. The pattern's second group is the message's
    // type.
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
