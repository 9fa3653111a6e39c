/** Steps of any work that show what became of the failure's data: its identifiers, its files and its locks. */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import { replyValues, type Focus } from "./focus.ts";

/** A long trail keeps its start, where the item was made, and its end. */
const KEPT = { first: 3, last: 5 };
const MAX_FILE_STEPS = 6;
/** A longer reply is usually a listing, which differs each time. */
const MAX_ANSWER = 24;

const byOrder = (a: Exchange, b: Exchange): number => a.order - b.order;

/** Tells the processes of one node apart. */
const processOf = ({ client, work }: Exchange): string => `${client} ${(work.loop ?? work).interruption?.event}`;

function firstOfEach(exchanges: readonly Exchange[], keyOf: (one: Exchange) => string): Exchange[] {
  return [...new Map(exchanges.toReversed().map((one) => [keyOf(one), one])).values()].sort(byOrder);
}

/** The steps that sent or received an identifier from the assertion's message. A repeat with the same answer is left out. */
function ofIdentifiers(steps: readonly Exchange[], focus: Focus): Exchange[] {
  const keyOf = (one: Exchange): string => {
    // A program that saves all of its state writes each identifier again and again.
    if (one.protocol === "file") return [one.client, focus.subjectsOf(one)].join(" ");
    const answer = replyValues(one).join();
    const gist = answer.length > MAX_ANSWER ? "" : answer;
    return [processOf(one), one.server, one.text, focus.subjectsOf(one), one.reply?.type, gist].join(" ");
  };
  // A database's own files only repeat its statements.
  const stores = new Set(
    steps.flatMap(({ protocol, server }) => (/^(http|grpc|tcp|file)$/.test(protocol) ? [] : server)),
  );
  const all = firstOfEach(
    steps.filter((one) => focus.subjectsOf(one).length > 0 && !(one.protocol === "file" && stores.has(one.client))),
    keyOf,
  );
  return all.filter((_, at) => at < KEPT.first || at >= all.length - KEPT.last);
}

/** What later processes did with the files that these wrote. It follows a file through renames. */
function ofFiles(works: readonly Work[], steps: readonly Exchange[], focus: Focus): Exchange[] {
  const writes = works.flatMap(({ exchanges }) => exchanges).filter((one) => one.protocol === "file" && one.applied);
  const named = writes.filter((one) => focus.subjectsOf(one).length > 0 || focus.relevanceOf(one.work) >= 1);
  const [first] = (named.length > 0 ? named : writes).toSorted(byOrder);
  if (first === undefined || (first.work.loop ?? first.work).interruption === undefined) return [];
  const paths = new Set([first.values[0]]);
  const later: Exchange[] = [];
  for (const one of steps.filter(({ protocol, client }) => protocol === "file" && client === first.client)) {
    const [path, to] = [one.values[0], one.shape === "rename" ? one.values[1] : undefined];
    if (one.order < first.order || !(paths.has(path) || paths.has(to))) continue;
    if (to !== undefined) paths.add(to);
    const isReplacement = /^(rename|remove|truncate)$/.test(one.shape);
    if (processOf(one) === processOf(first) ? isReplacement : isReplacement || one.shape === "read") later.push(one);
  }
  return firstOfEach(later, (one) => `${processOf(one)} ${one.text}`).slice(0, MAX_FILE_STEPS);
}

const takesLock = ({ lockNs, protocol, shape }: Exchange): boolean =>
  lockNs !== undefined || (protocol === "sql" && /\b(pg_(try_)?advisory_lock|get_lock)\b/.test(shape));

/** A lock can outlive the job that took it, as a leader's does. These are the last attempts before each job. */
function ofLocks(works: readonly Work[], steps: readonly Exchange[]): Exchange[] {
  const locks = steps.filter(takesLock);
  return works.flatMap(({ kind, node, start }) =>
    kind === "job" ? locks.filter(({ client, sent }) => client === node && sent.event <= start.event).slice(-1) : [],
  );
}

/** The first request with each idempotency key that these sent. It decides what a repeat does. */
function ofKeys(works: readonly Work[], steps: readonly Exchange[]): Exchange[] {
  const keys = new Set(
    works.flatMap(({ exchanges }) => exchanges.flatMap(({ idempotencyKey }) => idempotencyKey || [])),
  );
  const keyed = steps.filter(({ idempotencyKey = "", arrived }) => keys.has(idempotencyKey) && arrived !== undefined);
  return firstOfEach(keyed, ({ idempotencyKey = "" }) => idempotencyKey).slice(-KEPT.first);
}

/** The most telling come first. */
export function trailOf(works: readonly Work[], focus: Focus): Exchange[] {
  const steps = focus.works
    .flatMap(({ kind, exchanges }) => (kind === "call" ? [] : exchanges))
    .filter(({ sent }) => sent.timeNs <= focus.failure.atNs)
    .sort(byOrder);
  const named = ofIdentifiers(steps, focus);
  const sent = named.filter(({ protocol }) => protocol !== "file");
  return [
    ...new Set([...ofLocks(works, steps), ...ofKeys(works, steps), ...sent, ...ofFiles(works, steps, focus), ...named]),
  ];
}
