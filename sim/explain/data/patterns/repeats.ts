/** Patterns in which a write takes effect twice. */
import { writesOf, type Exchange, type Work } from "../exchange.ts";
import { ancestryOf, treeOf, type Focus } from "../focus.ts";
import { applied, isBefore, type Match } from "./match.ts";
import { missingStep } from "./partial.ts";

/** A server that dies before it replies may have made the write. */
const mayHaveApplied = ({ applied, arrived, replied, protocol, commit }: Exchange): boolean =>
  applied !== undefined || (/^(sql|redis)$/.test(protocol) && arrived !== undefined && !replied && !commit);

/** What took effect because of it, among the data that the assertion read. */
function effectsOf(exchange: Exchange, focus: Focus): Exchange[] {
  const inner = exchange.handler === undefined ? [] : treeOf(exchange.handler).flatMap(applied);
  return [exchange, ...inner].filter((one) => mayHaveApplied(one) && focus.writes(one));
}

/** Repeating a `set` or a `delete` changes nothing. */
const accumulates = (one: Exchange): boolean =>
  writesOf(one).some(({ verb }) => verb === "insert" || verb === "change");
/** A retry may carry a new idempotency key, which is the bug then. */
const contentOf = ({ shape, values }: Exchange): string => `${shape} ${values.join()}`;

export function* retries(work: Work, focus: Focus): Generator<Match> {
  const firsts = new Map<string, Exchange>();
  for (const write of work.exchanges.filter((one) => effectsOf(one, focus).some(accumulates))) {
    const step = write.origin === undefined ? contentOf(write) : `${write.shape} ${write.origin.frames.join()}`;
    const first = firsts.get(step);
    firsts.set(step, write);
    if (first === undefined || first.sent.timeNs === write.sent.timeNs) continue;
    const { received, reply } = (first.commit ?? first) as Exchange;
    const isUnconfirmed =
      (received?.event ?? Infinity) > write.sent.event || (reply?.type === "status" && reply.status >= 500);
    const handlers = [first, write].flatMap(({ handler }) => (handler?.exchanges.length ? [handler] : []));
    if (isUnconfirmed) yield { name: "retry", works: [work, ...handlers], roles: { otherWrite: first, write } };
  }
}

/** The same write from two jobs or requests that share an identifier which few others have. */
export function* duplicates(works: readonly Work[], focus: Focus): Generator<Match> {
  const writes = works.flatMap(applied).filter((one) => focus.writes(one) && accumulates(one));
  writes.sort((a, b) => (isBefore(a, b) ? -1 : 1));
  const counts = new Map<string, number>();
  for (const { work, shape } of writes)
    for (const key of focus.identifiersOf(work).map((token) => `${token} ${shape}`))
      counts.set(key, (counts.get(key) ?? 0) + 1);
  const firsts = new Map<string, Exchange>();
  for (const write of writes)
    for (const token of focus.identifiersOf(write.work)) {
      const key = `${token} ${contentOf(write)}`;
      const first = firsts.get(key) ?? write;
      firsts.set(key, first);
      const isRare =
        (counts.get(`${token} ${write.shape}`) as number) <= Math.max(2, writes.length / 4) || focus.mentions([token]);
      // Separate calls of the test may well ask for the same thing, unless the assertion says otherwise.
      const [one, other] = [first, write].map(({ work }) => ancestryOf(work).at(-1));
      const isRepeat = one === other || one?.kind === "job" || (focus.isMentioned(write) && /\D/.test(token));
      if (first.work === write.work || !isRare || !isRepeat) continue;
      const missing = first.work.kind === "job" ? missingStep(first.work, first, focus) : undefined;
      const roles = { otherWrite: first, write };
      yield { name: "duplicate", works: [first.work, write.work], roles, ...(missing && { missing }) };
    }
}
