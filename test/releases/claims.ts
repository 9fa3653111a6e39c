/** Variants that use a name for a purpose of their own. They are built from text, as a user would spell the name out. */
import { SHORT } from "./names.ts";

/** A name that no release has. A variant must behave the same with any other. */
export const NEUTRAL = "ownName";

/** A client has no `onStart`. */
const startingWith = (statement: string): string => `
  ...(base.onOperation
    ? { boot(ctx) { ${statement} return base.boot(ctx); } }
    : { onStart(state, ctx) { base.onStart?.(state, ctx); ${statement} } })`;

/** By table: the fields that the variant of `base` overrides. Its handlers report what they get to `seen`. */
const CLAIMS: Record<string, (name: string) => string> = {
  onMessage: (name) => `
    ${startingWith(`for (const peer of ctx.peers ?? []) ctx.send(peer, { type: ${name}, own: 7 });`)},
    onMessage: { ...base.onMessage, ${name}: (state, message) => void seen.push(message.own) }`,
  onTimer: (name) => `
    ${startingWith(`ctx.setTimer(${name}, 1e8, "own");`)},
    onTimer: { ...base.onTimer, ${name}: (state, ctx, key) => void seen.push(key) }`,
  state: (name) => `
    boot(ctx) { const state = { ...base.boot(ctx), ${name}: "own" }; seen.push(() => state[${name}]); return state; }`,
  rules: (name) => `
    ${startingWith(`seen.push(ctx.rules[${name}]());`)},
    rules: { ...base.rules, ${name}: () => "own" }`,
  options: (name) => `
    ${startingWith(`seen.push(ctx.options[${name}]);`)},
    options: { ...base.options, ${name}: { type: "text", default: "", summary: "Own." } }`,
};

/** A scenario may write an alias in place of an option, so both share their names. */
const kindOf = (table: string): string => (table === "aliases" ? "options" : table);

/** A table's entries are all of one type. Other objects, such as `swarm`, have keys that users do not choose. */
export function isClaimable(table: string, then: object = {}, today: object = {}): boolean {
  const types = new Set([then, today].flatMap(Object.values).map((one) => typeof one));
  return kindOf(table) in CLAIMS || (Object.keys(then).length > 0 && types.size === 1);
}

function variantOf(base: object, table: string, name: string, seen: unknown[]): object {
  const copied = (key: string) => `${table}: { ...base.${table}, ${key}: Object.values(base.${table})[0] }`;
  const fields = (CLAIMS[kindOf(table)] ?? copied)(JSON.stringify(name));
  return new Function("base", "seen", `return { ...base, ${fields} };`)(base, seen);
}

/** What the author of the variant observes. `path` is a table of the protocol, or of its `client`. */
export function claimed(library: any, protocol: string, path: string, name: string, settings: any = {}): any {
  const base = library.protocols[protocol];
  const seen: unknown[] = [];
  const table = path.replace("client.", "");
  const variant =
    table === path
      ? variantOf(base, table, name, seen)
      : { ...base, client: variantOf(base.client, table, name, seen) };
  const { verdict, events, metrics } = library.run({
    ...SHORT,
    ...settings,
    protocol: { ...variant, name: "mine" },
    options: { ...settings.options, ...(kindOf(table) === "options" && { [name]: "own" }) },
  });
  const values = seen.map((one) => (typeof one === "function" ? one() : one));
  const kindsOfOperation = Object.keys(metrics).filter((key) => /^latency\.\w+\.p50Ns$/.test(key)).length;
  return { verdict, events, ok: metrics["operations.ok"], kindsOfOperation, values };
}

/** A protocol may use a name only after a fault, or with some option. */
export function settingsFor({ options = {} }: any): object[] {
  const workload = { rate: "2/s" };
  const faults = [
    { at: "5s", for: "30s", crash: "random" },
    { at: "40s", for: "45s", crash: "all" },
  ];
  const choices = Object.entries<any>(options).flatMap(([option, { type, of, default: usual }]) =>
    type === "choice" ? of.filter((one: unknown) => one !== usual).map((one: unknown) => ({ [option]: one })) : [],
  );
  return [
    { workload, duration: "120s", faults },
    ...choices.map((chosen) => ({ workload, duration: "5s", options: chosen })),
  ];
}
