/** Refuses an extension whose names would silently replace something of its base, or do nothing. */
import { isRecord } from "../../data/is-record.ts";
import { refuseUnknownOptions } from "../../data/known-options.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Layer } from "./layers.ts";
import type { Fields } from "./merge.ts";

const ADDITIONS: { readonly [Field in keyof Required<Layer["additions"]>]: true } = {
  name: true,
  summary: true,
  options: true,
  state: true,
  clientState: true,
  durable: true,
  messages: true,
  messageFields: true,
  entryFields: true,
  timers: true,
  rules: true,
  inspect: true,
};

/** Checks the second argument of `extend`. */
export function checkAdditions(base: AnyProtocol, additions: Layer["additions"]): void {
  if (typeof additions?.name !== "string") {
    throw new TypeError('extend: the second argument needs a name: { name: "my-raft" }');
  }
  const { name, state, messages = {}, messageFields = {}, entryFields, timers = [], rules = {} } = additions;
  refuseUnknownOptions("extend", additions, ADDITIONS);
  for (const [field, given] of Object.entries({ state, clientState: additions.clientState })) {
    if (given === undefined || typeof given === "function") continue;
    throw new TypeError(`${name}: \`${field}\` must be a function that returns the new fields: () => ({ count: 0 })`);
  }
  if (entryFields !== undefined && base.rules?.appendEntry === undefined) {
    throw new TypeError(`${name}: \`entryFields\` needs the rule \`appendEntry\`, which ${base.name} does not have`);
  }

  refuseTaken(name, "rule", Object.keys(rules), base.rules);
  refuseTaken(name, "message", Object.keys(messages), messagesOf(base));
  refuseTaken(name, "timer", timers, base.onTimer);
  refuseUnknown(`${name}: messageFields`, messageFields, messagesOf(base), `is no message of ${base.name}`);
}

/** Checks what the third argument returned. */
export function checkBehaviour(base: AnyProtocol, additions: Layer["additions"], behaviour: Fields): void {
  const { name, messages = {}, timers = [], rules = {} } = additions;
  if (!isRecord(behaviour)) throw new TypeError(`${name}: the third argument of extend must return an object`);

  const misplaced = Object.keys(behaviour).find((field) => field !== "rules" && Object.hasOwn(ADDITIONS, field));
  if (misplaced !== undefined) throw new TypeError(`${name}: move \`${misplaced}\` to the second argument of extend`);
  if ("boot" in behaviour) throw new TypeError(`${name}: an extension has no \`boot\`; use \`state\` or \`onStart\``);

  const { onMessage = {}, onTimer = {}, onSend = {}, client } = behaviour as Fields;
  const { rules: replaced = {}, mutants = {}, invariants = [] } = behaviour as Fields;
  const hint = (table: string): string => `is not in ${base.name}; if it is new, declare it in \`${table}\``;
  const allMessages = { ...messagesOf(base), ...messages };
  refuseUnknown(`${name}: onMessage`, onMessage, allMessages, hint("messages"));
  refuseUnknown(`${name}: onSend`, onSend, allMessages, hint("messages"));
  refuseUnknown(`${name}: onTimer`, onTimer, { ...base.onTimer, ...tableOf(timers) }, hint("timers"));
  refuseUnknown(`${name}: rules`, replaced, { ...base.rules, ...rules }, hint("rules"));
  refuseUnknown(`${name}: messages`, messages, { ...onMessage, ...client?.onMessage }, "has no handler in `onMessage`");
  refuseUnknown(`${name}: timers`, tableOf(timers), onTimer, "has no handler in `onTimer`");
  refuseUnknown(`${name}: rules`, rules, withoutKeys(rules, replaced), "is in both arguments; keep the first");

  refuseTaken(name, "mutant", Object.keys(mutants), base.mutants);
  const inherited = base.invariants ?? [];
  const added = (invariants as typeof inherited).filter((invariant) => !inherited.includes(invariant));
  refuseTaken(name, "invariant", namesOf(added), tableOf(namesOf(inherited)));
}

const namesOf = (items: readonly { readonly name: string }[]): string[] => items.map((item) => item?.name);

const tableOf = (names: readonly string[]): object => Object.fromEntries(names.map((name) => [name, true]));

const withoutKeys = (table: object, others: object): object =>
  tableOf(Object.keys(table).filter((key) => !Object.hasOwn(others, key)));

/** Those that nodes handle, and those that client programs do. */
const messagesOf = ({ onMessage, client }: AnyProtocol): object => ({ ...onMessage, ...(client as Fields)?.onMessage });

function refuseUnknown(place: string, table: object, known: object, problem: string): void {
  const name = Object.keys(table).find((candidate) => !Object.hasOwn(known, candidate));
  if (name !== undefined) throw new TypeError(`${place}.${name} ${problem}`);
}

export function refuseTaken(extension: string, kind: string, names: readonly string[], taken: object = {}): void {
  const name = names.find((candidate) => Object.hasOwn(taken, candidate));
  if (name !== undefined) {
    throw new TypeError(`${extension}: the base already has the ${kind} \`${name}\`; choose another name`);
  }
}
