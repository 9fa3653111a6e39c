/**
 * Finds the one function of a user's variant that reruns blame for a failure.
 *
 * That the variant's base passes is no evidence, because the base lacks the variant's feature too. So each rule or
 * handler that the variant replaces is restored to the base's, one at a time. A replacement is blamed if
 *
 * - it is the only one whose restoring prevents the failure. Several such replacements make up one feature, such as a
 *   rule that stamps entries and a rule that reads the stamps;
 * - the rerun still calls the rules and handlers that the variant adds. Otherwise it has only turned the feature off.
 */
import type { AnyProtocol } from "../../../protocol.ts";

type Fields = { readonly [name: string]: any };

/** `onMessage.Vote` has the hook `onMessage` and the entry `Vote`. A hook that is not a table has no entry. */
interface Member {
  readonly hook: string;
  readonly entry?: string;
}

/** Runs the failing scenario with other code, and says whether the failure is gone. */
type Passes = (protocol: AnyProtocol) => boolean;

const HANDLER_TABLES = ["onMessage", "onTimer", "onRequest", "onCommand"];
const FUNCTION_TABLES = ["rules", ...HANDLER_TABLES];
const SINGLE_HOOKS = ["onStart", "onSynced", "onDisconnect", "onDiskError", "onAnswer", "onPartEvent"];

const valueOf = (code: Fields, { hook, entry }: Member) => (entry === undefined ? code[hook] : code[hook]?.[entry]);

const withMember = (code: Fields, { hook, entry }: Member, value: unknown): AnyProtocol =>
  ({ ...code, [hook]: entry === undefined ? value : { ...code[hook], [entry]: value } }) as AnyProtocol;

const entriesOf = (code: Fields, tables: readonly string[]): Member[] =>
  tables.flatMap((hook) => Object.keys(code[hook] ?? {}).map((entry) => ({ hook, entry })));

/** The variant with the blamed replacement restored. Undefined if the reruns blame none. */
export function withBlamedRestored(variant: AnyProtocol, base: AnyProtocol, passes: Passes): AnyProtocol | undefined {
  const added = entriesOf(variant, FUNCTION_TABLES).filter((member) => valueOf(base, member) === undefined);

  const fixes: { readonly member: Member; readonly restored: AnyProtocol; readonly called: Set<Member> }[] = [];
  for (const [member, value] of replacedIn(variant, base)) {
    const restored = withMember(variant, member, value);
    const called = new Set<Member>();
    if (passes(notingCalls(restored, added, called))) fixes.push({ member, restored, called });
    if (fixes.length > 1) return undefined;
  }

  const [fix] = fixes;
  if (fix === undefined) return undefined;

  // A variant with more state or messages wraps its base's handlers, which then differ wherever its feature acts.
  const isHandler = [...HANDLER_TABLES, ...SINGLE_HOOKS].includes(fix.member.hook);
  const addsFeature = variant.boot !== base.boot || added.some(({ hook }) => hook !== "rules");
  if (isHandler && addsFeature) return undefined;

  const calledInFailure = new Set<Member>();
  if (added.length > fix.called.size) passes(notingCalls(variant, added, calledInFailure));
  return [...calledInFailure].every((member) => fix.called.has(member)) ? fix.restored : undefined;
}

/** What the variant replaces, each with the value that restores it. */
function replacedIn(variant: AnyProtocol, base: AnyProtocol): [Member, unknown][] {
  const members = [...entriesOf(base, [...FUNCTION_TABLES, "parts"]), ...SINGLE_HOOKS.map((hook) => ({ hook }))];
  const replaced = members
    .map((member): [Member, unknown] => [member, valueOf(base, member)])
    .filter(([member, value]) => value !== undefined && value !== valueOf(variant, member));

  const { durable = [] } = variant;
  const volatile = (base.durable ?? []).filter((field) => !durable.includes(field));
  if (volatile.length > 0) replaced.push([{ hook: "durable" }, [...durable, ...volatile]]);
  return replaced;
}

/** The same code, which adds each of `members` to `called` when it calls that. */
function notingCalls(code: AnyProtocol, members: readonly Member[], called: Set<Member>): AnyProtocol {
  let noting = code;
  for (const member of members) {
    noting = withMember(noting, member, (...args: unknown[]) => {
      called.add(member);
      return valueOf(code, member)(...args);
    });
  }
  return noting;
}
