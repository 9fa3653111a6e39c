/**
 * A protocol whose handlers are all called through one function, including those of its parts, versions and
 * clients.
 */
import type { AnyProtocol } from "../../protocol.ts";

type Fields = { readonly [name: string]: unknown };
type Handler = (...args: unknown[]) => unknown;

interface Scope {
  readonly part?: string;
  readonly isClient?: boolean;
}

/** `onMessage.Vote` has the hook `onMessage` and the entry `Vote`. A hook that is not a table has the entry "". */
export interface HandlerId extends Scope {
  readonly hook: string;
  readonly entry: string;
}

/**
 * `name` is the handler's name in the source, such as `onMessage.Vote`, or `onMessage.Vote of config` in a part. `call`
 * takes other arguments in place of `args`.
 */
export type Around = (
  name: string,
  args: readonly unknown[],
  call: (args?: unknown[]) => unknown,
  id: HandlerId,
) => unknown;

const TABLES = ["onMessage", "onTimer", "onRequest", "onCommand", "onOperation"];
const SINGLE = ["boot", "onStart", "onSynced", "onDisconnect", "onDiskError", "onAnswer", "onPartEvent"];

export function wrapHandlers(protocol: AnyProtocol, around: Around): AnyProtocol {
  return wrapAll(protocol as unknown as Fields, around, {}) as unknown as AnyProtocol;
}

function wrapAll(owner: Fields, around: Around, scope: Scope): Fields {
  const wrapped: { [name: string]: unknown } = { ...owner };
  for (const hook of SINGLE) {
    if (hook in owner) wrapped[hook] = wrap({ ...scope, hook, entry: "" }, owner[hook], owner, around);
  }
  for (const hook of TABLES) {
    if (owner[hook] !== undefined) wrapped[hook] = wrapTable(hook, owner[hook] as Fields, around, scope);
  }
  const { client, parts, versions } = owner as { readonly [name: string]: Fields | undefined };
  if (client !== undefined) wrapped["client"] = wrapAll(client, around, { ...scope, isClient: true });
  if (versions !== undefined) wrapped["versions"] = mapValues(versions, (version) => wrapAll(version, around, scope));
  if (parts !== undefined) wrapped["parts"] = mapValues(parts, (code, part) => wrapAll(code, around, { part }));
  return wrapped;
}

/** A table may answer for names that it does not list, so handlers are wrapped when they are looked up. */
function wrapTable(hook: string, handlers: Fields, around: Around, scope: Scope): Fields {
  const known = new Map<string, unknown>();
  const get = (_: unknown, entry: string): unknown => {
    if (!known.has(entry)) {
      known.set(entry, wrap({ ...scope, hook, entry: String(entry) }, handlers[entry], undefined, around));
    }
    return known.get(entry);
  };
  return new Proxy<Fields>({ ...handlers }, { get });
}

function wrap(id: HandlerId, handler: unknown, self: unknown, around: Around): unknown {
  if (typeof handler !== "function") return handler;
  const { hook, entry, part, isClient } = id;
  const name = `${isClient ? "client." : ""}${hook}${entry && `.${entry}`}${part === undefined ? "" : ` of ${part}`}`;
  return (...args: unknown[]) => around(name, args, (given = args) => (handler as Handler).apply(self, given), id);
}

function mapValues(record: Fields, map: (value: Fields, name: string) => Fields): Fields {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value as Fields, name)]));
}
