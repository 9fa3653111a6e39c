/** The protocols that model a real system, as `describe` finds them. */
import type { AnyProtocol } from "../../protocol.ts";
import { normalized } from "../../text/normalized.ts";

/** `Amazon SQS` is also found by either word. */
export const namesOfSystem = (system: string): string[] => [system, ...system.split(" ")];

/** `postgres` abbreviates PostgreSQL. */
export const abbreviates = (given: string, name: string): boolean =>
  normalized(given).length >= 4 && normalized(name).startsWith(normalized(given));

export function protocolsResembling(
  given: string,
  names: readonly string[],
  protocolOf: (name: string) => AnyProtocol | undefined,
): string[] {
  const isSame = (name: string): boolean => normalized(name) === normalized(given);
  const tests = [
    isSame,
    (system: string) => namesOfSystem(system).some(isSame),
    (system: string) => namesOfSystem(system).some((name) => abbreviates(given, name)),
  ];
  const found = tests.map((test) => names.filter((name) => protocolOf(name)?.resembles?.some(test)));
  return found.find(({ length }) => length > 0) ?? [];
}
