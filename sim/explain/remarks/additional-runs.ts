/** The words for the timers of services, and for what the additional runs of their hunts find. */
import { formatDuration } from "../../text/units.ts";
import type { ProtocolTimer } from "./checks.ts";

/** What the run had that the usual runs lack. */
export interface AddedCause {
  readonly longFault?: ProtocolTimer | undefined;
  readonly resetService?: string | undefined;
}

export const isOfServices = ({ longFault, resetService }: AddedCause): boolean =>
  (resetService ?? longFault?.source) !== undefined;

export function serviceTimerText({ name, delayNs, source, service = "the test" }: ProtocolTimer): string {
  const length = formatDuration(delayNs);
  if (source === "assumed") return `a typical timeout of ${length}`;
  if (source === "sleep") return `a ${name} of ${length} in ${service}`;
  return `the ${length} ${source} of \`${name}\` in ${service}`;
}

function conditionText({ longFault, resetService }: AddedCause): string {
  if (longFault === undefined) return `when connections to the reliable service ${resetService} were reset`;
  if (longFault.source === "recovery") return `when a second fault interrupted a recovery at \`${longFault.name}\``;
  return `under faults aimed at ${serviceTimerText(longFault)}`;
}

export function additionalRunText(_: string, found: AddedCause & { message: string; file?: string }): string {
  const file = found.file === undefined ? "" : ` (${found.file})`;
  return `a run failed ${conditionText(found)}${file}: ${found.message.replace(/\.$/, "")}`;
}

export function additionalRunNote(cause: AddedCause): string {
  const found = `It was found ${conditionText(cause)}.`;
  if (cause.resetService === undefined) return found;
  const reason = "The service kept its state. A real one can lose a connection too, so a retry must be safe.";
  return `${found} ${reason} To turn these resets off, give ${cause.resetService} \`resets: false\`.`;
}
