/** A service's `ports`: the test waits for them, and reaches the published ones on its localhost. */
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";

export interface Port {
  readonly target: number;
  readonly published?: number;
}

/** By the port on the test's localhost. */
export type Published = { readonly [port: number]: { readonly host: string; readonly port: number } };

export const isPort = (number: number): boolean => Number.isInteger(number) && number >= 1 && number <= 65_535;

export function portsOf(owner: string, written: readonly string[], reader: Reader): Port[] {
  return written.flatMap((text, at) => {
    const numbers = String(text).split(":").map(Number);
    const [target = 0, published] = numbers.toReversed();
    if (numbers.length <= 2 && numbers.every(isPort)) return { target, ...(published && { published }) };
    const spot = reader.spotOf(`${owner}.ports.${at}`, `${owner}.ports`);
    reader.report(spot, `${quote(String(text))} is not a port`, 'write 80, or "5005:80" to publish it as 5005');
    return [];
  });
}

/** Undefined if there are none. Of two services that publish one port, the first gets it. */
export function publishedBy(
  services: readonly { readonly name: string; readonly ports?: readonly Port[] }[],
): Published | undefined {
  const entries = services.flatMap(({ name: host, ports = [] }) =>
    ports.flatMap(({ target: port, published }) => (published === undefined ? [] : [[published, { host, port }]])),
  );
  return entries.length === 0 ? undefined : Object.fromEntries(entries.toReversed());
}
