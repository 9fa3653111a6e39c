/** Which of a protocol's rules and handlers a run calls, and which of them no run of a campaign has called. */
import type { AnyProtocol } from "../../protocol.ts";
import { acceptsAnyMessage } from "../../runtime/any-message.ts";
import type { CodePath } from "../coverage/covered.ts";
import { outside } from "../../protocol/parts.ts";
import { asWatched } from "../../protocol/invariants/bundled.ts";

type Rule = (...args: readonly unknown[]) => unknown;

/**
 * The protocol, with each rule heard when it is called first. What stands in its place until then takes itself away, so that
 * all further calls are the rule's own and cost nothing.
 */
export function watchRules(protocol: AnyProtocol, heard: (rule: string) => void): AnyProtocol {
  const parts = Object.entries(protocol.parts ?? {}).map(([part, one]) => [part, watchRules(one, (rule) => heard(outside(part, rule)))]);
  const given = Object.getOwnPropertyDescriptors((protocol.rules ?? {}) as { readonly [name: string]: unknown });
  const table = Object.defineProperties({}, given) as { [name: string]: unknown };
  for (const [name, own] of Object.entries(given)) {
    const rule = own.get === undefined ? (own.value as unknown) : undefined;
    if (typeof rule === "function") {
      table[name] = (...args: readonly unknown[]): unknown => {
        heard(name);
        table[name] = rule;
        return (rule as Rule).apply(table, args as unknown[]);
      };
    } else {
      const get = (): unknown => {
        heard(name);
        Object.defineProperty(table, name, own);
        return table[name];
      };
      Object.defineProperty(table, name, { enumerable: true, configurable: true, get });
    }
  }
  const watched = { ...protocol, rules: table, ...(parts.length > 0 && { parts: Object.fromEntries(parts) }) };
  return asWatched(protocol, watched);
}

/** Every rule and handler that a protocol has. */
export function rulesOf(protocol: AnyProtocol): CodePath[] {
  const { rules = {}, onMessage = {}, onTimer = {}, onRequest = {}, onCommand = {}, parts = {} } = protocol;
  const named = (kind: CodePath["kind"], table: object) => Object.keys(table).map((name): CodePath => ({ kind, name }));
  // A guest's timer handlers are not the user's code.
  if (acceptsAnyMessage({ onMessage })) return named("request", onRequest);
  // Requests to a part go between nodes, as messages do.
  const ofParts = Object.entries(parts).flatMap(([part, one]) =>
    rulesOf({ ...one, onRequest: {}, onMessage: { ...one.onMessage, ...one.onRequest } })
      .map(({ kind, name }) => ({ kind, name: `${part}/${name}` })));
  const all = [...named("rule", rules as object), ...named("message", onMessage), ...named("timer", onTimer),
    ...named("request", onRequest), ...named("request", onCommand), ...ofParts];
  return all.filter((one, at) => all.findIndex(({ kind, name }) => kind === one.kind && name === one.name) === at);
}
