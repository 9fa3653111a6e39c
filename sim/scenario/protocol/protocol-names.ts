/** The bundled protocol that a name stands for, or probably means. */
import type { AnyProtocol } from "../../protocol.ts";
import { NEAREST_PROTOCOLS } from "../presets/names.ts";
import { closest } from "../reading/diagnostics.ts";
import { normalized } from "../../text/normalized.ts";
import { protocolsResembling } from "./resembling.ts";

const FAMILY = /^(crdt|gossip)-/;
export const shortName = (name: string): string => name.replace(FAMILY, "");

/** `crdt-or-set` for `or-set`. A known name stays as it is, and so does an unknown one. */
export const fullProtocolName = (name: string, known: readonly string[]): string =>
  known.includes(name) ? name : (known.find((candidate) => shortName(candidate) === name) ?? name);

/** The names under which a scenario finds a protocol. */
export const namesOfProtocol = (name: string, known: readonly string[]): string[] =>
  [...new Set([name, shortName(name)])].filter((candidate) => fullProtocolName(candidate, known) === name);

/** What an error suggests for an unknown name. `models` are the protocols that resemble a system of that name. */
export function likelyProtocol(name: string, known: readonly string[], models: readonly string[]): string | undefined {
  const short = closest(name, known.map(shortName));
  return (
    NEAREST_PROTOCOLS.get(name.toLowerCase())?.[0] ??
    known.find((candidate) => normalized(candidate) === normalized(name)) ??
    models[0] ??
    closest(name, known) ??
    known.find((candidate) => candidate.split("-").includes(name)) ??
    (short && fullProtocolName(short, known)) ??
    known.find((candidate) => name.toLowerCase().startsWith(`${shortName(candidate)}-`))
  );
}

/** For the library: the full name that a scenario would read this one as, or else its error's suggestion. */
export function lookUpProtocol(
  name: string,
  protocols: { readonly [name: string]: AnyProtocol },
): { readonly found?: string; readonly suggestion?: string } {
  const known = Object.keys(protocols);
  const full = fullProtocolName(name, known);
  if (known.includes(full)) return { found: full };

  const models = protocolsResembling(name, known, (candidate) => protocols[candidate]);
  const meant = likelyProtocol(name, known, models);
  return meant === undefined ? {} : { suggestion: `, did you mean \`${meant}\`?` };
}
