/**
 * Finds the values that were wrong: those that a failed assertion read, and does not read in a rerun that passes.
 * Each of its reads is paired with the rerun's read of the same text, and their results are compared. The two runs
 * may have made different calls, so a difference that those could account for is marked as doubtful.
 *
 * For example, `SMEMBERS paid` returns `order-1`, and in the rerun `order-1, order-2`. The wrong value is the missing
 * member `order-2`. Its `fact` is what the report prints, its `ids` are the wrong members or rows, and its `otherIds`
 * are the rest of the result. The entry point is `wrongValuesOf`.
 */
import type { Difference } from "../../../explain/data/differences.ts";
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import { isRead } from "../../../wire/operation.ts";
import { treeOf, type Focus } from "../data/focus.ts";
import type { Recording } from "../data/recorder.ts";
import { tokensIn } from "../data/tokens.ts";
import { writeTo } from "./amounts.ts";
import { lostSoFar } from "./midway.ts";
import { differencesIn, MAX_VALUES, selectorOf, shortValue, type WrongValue } from "./results.ts";
import { ComparedRun, includesValue, keyTokensOf } from "./runs.ts";
import { tablesOf } from "./tables.ts";

/** The test's last reads are the closest to its assertion. */
const MAX_READS = 200;
/** How many wrong values are kept. Each is compared with each match. */
const MAX_WRONG = 12;
const MAX_FACTS = 4;

const isQuery = (step: Exchange): boolean => step.accesses.length > 0 && isRead(step);

/** The last execution of each read. */
const lastOfEach = (reads: readonly Exchange[]): Exchange[] => [
  ...new Map(reads.map((step) => [`${step.server} ${step.text}`, step])).values(),
];

/** The reads with which a service answered the request. */
const innerReadsOf = ({ handler }: Exchange): Exchange[] =>
  lastOfEach((handler ? treeOf(handler) : []).flatMap(({ exchanges }) => exchanges).filter(isQuery));

export const lastCheckOf = ({ works }: Recording): Work | undefined =>
  works.findLast(({ kind, exchanges }) => kind === "check" && exchanges.length > 0);

/** Returns a function that compares one read with the rerun's. That gives undefined if the read cannot be compared. */
function comparerOf(focus: Focus, rerun: Recording): (read: Exchange) => WrongValue[] | undefined {
  // A read of the final `check` is paired with the rerun's last such read. Any other is paired with the first one at
  // or after the same time.
  const isFinal = focus.failure.name === "check";
  const fromEvent = isFinal ? (lastCheckOf(rerun)?.start.event ?? Infinity) : 0;
  const rerunReads = rerun.works.flatMap(({ exchanges }) => exchanges).filter(({ sent }) => sent.event >= fromEvent);
  const failed = new ComparedRun(focus.recording.works);
  const passed = new ComparedRun(rerun.works);
  const fewerCalls = passed.callsBeyond(failed);
  const moreCalls = failed.callsBeyond(passed);

  return (read) => {
    const alike = rerunReads.filter(({ text }) => text === read.text);
    // After a failover, another server answers.
    const last = alike.findLast(({ server }) => server === read.server) ?? alike.at(-1);
    const rerunRead = isFinal ? last : (alike.find(({ sent }) => sent.timeNs >= read.sent.timeNs) ?? last);
    const tables = tablesOf(read);
    const rerunTables = rerunRead && tablesOf(rerunRead);
    if (tables === undefined || rerunRead === undefined || rerunTables === undefined) return undefined;

    const accesses = [read, ...innerReadsOf(read)].flatMap((step) => step.accesses);
    // The rerun ends once `check` passes, which may be before background work is done.
    const late = failed.writes.filter((step) => step.sent.timeNs > rerunRead.sent.timeNs && writeTo(accesses, step));
    const source = { read, accesses, failed, passed, fewerCalls, moreCalls: moreCalls + late.length };
    const paths = new Set([...tables.keys(), ...rerunTables.keys()]);
    return [...paths].flatMap((path) => differencesIn(source, tables.get(path), rerunTables.get(path)));
  };
}

/**
 * The wrong values that the assertion's message names, with the named ids first; or all, if it names none.
 *
 * A message that also names correct members may just print the whole result, so it does not single out an extra or
 * changed value. A missing member is not in the result, so naming it always counts.
 */
function namedIn(message: string, wrong: readonly WrongValue[]): readonly WrongValue[] {
  const words = new Set(tokensIn([message]));
  // A small number may be a count that only happens to equal an id.
  const isNamed = (id: string): boolean =>
    includesValue(words, id) && keyTokensOf(id).some((token) => !/^\d{1,3}$/.test(token));
  const isSelective = ({ ids, otherIds, fact }: WrongValue): boolean =>
    ids.some(isNamed) && (fact.type === "missing" || !otherIds.some(isNamed));
  const named = wrong.filter(isSelective).map((value): WrongValue => {
    const ids = [...value.ids.filter(isNamed), ...value.ids.filter((id) => !isNamed(id))];
    const values = ids.slice(0, MAX_VALUES).map(shortValue);
    return { ...value, ids, fact: value.fact.type === "changed" ? value.fact : { ...value.fact, values } };
  });
  return named.length > 0 ? named : wrong;
}

/** At most `count` values. One of each type comes first, so that many differences of one type hide no other. */
function varied(wrong: readonly WrongValue[], count: number): WrongValue[] {
  const kindOf = ({ fact, isDoubtful = false }: WrongValue): string => `${fact.type} ${isDoubtful}`;
  const firsts = wrong.filter((value, index) => wrong.findIndex((other) => kindOf(other) === kindOf(value)) === index);
  return [...new Set([...firsts, ...wrong])].slice(0, count);
}

/** Whether the failed assertion made a read whose result can be compared with a rerun's. */
export const isComparable = ({ failed, failure }: Focus): boolean =>
  failure.name !== "setup" && failed?.exchanges.some((step) => isQuery(step) && tablesOf(step) !== undefined) === true;

/** Empty if nothing can be compared, or if nothing differs beyond doubt. */
export function wrongValuesOf(focus: Focus, rerun: Recording | undefined): readonly WrongValue[] {
  const { failed, failure } = focus;
  if (rerun === undefined || failed === undefined || !isComparable(focus)) return [];

  const compare = comparerOf(focus, rerun);
  const reads = lastOfEach(failed.exchanges.filter(isQuery)).slice(-MAX_READS);
  const found = reads.flatMap((read) => {
    const outer = compare(read);
    if (outer?.every(({ fact }) => fact.type !== "changed")) return outer;
    // A service returned a changed value, such as a count or a sum. Prefer the differences in the data that it read.
    const inner = innerReadsOf(read).flatMap((step) => compare(step) ?? []);
    return inner.some(({ isDoubtful }) => !isDoubtful) ? inner : (outer ?? []);
  });

  // A lookup's result has no other members, so the keys of the test's other lookups of that shape stand in.
  const withPeers = found.map((value) => {
    const peers = reads
      .filter((read) => read !== value.source.read && read.shape === value.source.read.shape)
      .flatMap(selectorOf);
    return value.otherIds.length > 0 ? value : { ...value, otherIds: peers };
  });

  const named = namedIn(failure.message, withPeers);
  // For a failure before the final `check`, only dropped members count, together with any repeated ones.
  const wrong = varied(failure.name === "check" ? named : lostSoFar(named, failure.atNs), MAX_WRONG);
  return wrong.some(({ isDoubtful }) => !isDoubtful) ? wrong : [];
}

export const factsOf = (wrong: readonly WrongValue[]): Difference[] =>
  varied(
    wrong.filter(({ isDoubtful }) => !isDoubtful),
    MAX_FACTS,
  ).map(({ fact }) => fact);

/**
 * The first id of each wrong value, as a token to search requests for. A changed value's id is skipped if it has no
 * digit, since it may be the name of a field, which any request has.
 */
export const subjectsOf = (wrong: readonly WrongValue[]): string[] =>
  wrong.flatMap(({ ids: [id = ""], isDoubtful, fact }) => {
    const mayBeField = fact.type === "changed" && !/\d/.test(id);
    return isDoubtful || mayBeField ? [] : keyTokensOf(id).slice(0, 1);
  });
