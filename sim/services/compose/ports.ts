/** A Compose service's TCP `ports` and `expose`, as a scenario writes them. */
import { isPort } from "../../scenario/services/ports.ts";
import { listOf, textOf, type Fields } from "./values.ts";
import { isRecord } from "../../data/is-record.ts";

/** Media and FTP servers publish thousands. */
const MAX_RANGE = 100;

function rangeOf(text = ""): number[] {
  const [first = 0, last = first] = text.split("-").map(Number);
  if (!isPort(first) || !isPort(last)) return [];
  return Array.from({ length: Math.min(last - first + 1, MAX_RANGE) }, (_, at) => first + at);
}

/** Converts the short form `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]` to the long form. */
function longForm(text: string): Fields {
  const [ports = "", protocol] = text.split("/");
  const [target, published] = ports.split(":").toReversed();
  return { target, published, protocol };
}

export function portsOf({ ports, expose }: Fields): string[] {
  return [...listOf(ports), ...listOf(expose)].flatMap((entry) => {
    const { target, published, protocol = "tcp" } = isRecord(entry) ? entry : longForm(String(entry));
    const publishedPorts = rangeOf(textOf(published));
    const targetPorts = String(protocol).toLowerCase() === "tcp" ? rangeOf(textOf(target)) : [];
    return targetPorts.map((port, at) =>
      publishedPorts[at] === undefined ? String(port) : `${publishedPorts[at]}:${port}`,
    );
  });
}
