/**
 * The trail of a failure: steps of any work that show what became of its data. They are shown beside the suspects' own
 * steps, and follow the identifiers in the assertion's message and the suspects' files, locks and idempotency keys.
 *
 * If the message names `order-7` (a subject), the trail may be its INSERT, its publish and a worker's UPDATE. The
 * suspects, `works` below, are the requests and jobs that the explanation shows in full.
 */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import { replyValues, type Focus } from "./focus.ts";

/** A long trail keeps its start, where the item was made, and its end. */
const KEPT = { first: 3, last: 5 };
const MAX_FILE_STEPS = 6;
/** A longer reply is usually a listing, which differs each time. */
const MAX_ANSWER = 24;

const byOrder = (a: Exchange, b: Exchange): number => a.order - b.order;

/**
 * Identifies the process that sent a step, by its node and the crash or kill that ended it (`interruption`). For one
 * round of a background loop, that is recorded on the whole `loop`.
 */
const processOf = ({ client, work }: Exchange): string => `${client} ${(work.loop ?? work).interruption?.event}`;

function firstOfEach(exchanges: readonly Exchange[], keyOf: (step: Exchange) => string): Exchange[] {
  return [...new Map(exchanges.toReversed().map((step) => [keyOf(step), step])).values()].sort(byOrder);
}

/** The steps that sent or received an identifier from the assertion's message. A repeat with the same answer is left out. */
function identifierSteps(steps: readonly Exchange[], focus: Focus): Exchange[] {
  const keyOf = (step: Exchange): string => {
    // A program that saves all of its state writes each identifier again and again.
    if (step.protocol === "file") return [step.client, focus.subjectsOf(step)].join(" ");
    const answer = replyValues(step).join();
    const shortAnswer = answer.length > MAX_ANSWER ? "" : answer;
    return [processOf(step), step.server, step.text, focus.subjectsOf(step), step.reply?.type, shortAnswer].join(" ");
  };

  // A database's own files only repeat its statements.
  const databases = new Set(
    steps.flatMap(({ protocol, server }) => (/^(http|grpc|tcp|file)$/.test(protocol) ? [] : server)),
  );
  const isDatabaseFile = ({ protocol, client }: Exchange): boolean => protocol === "file" && databases.has(client);
  const named = steps.filter((step) => focus.subjectsOf(step).length > 0 && !isDatabaseFile(step));
  const trail = firstOfEach(named, keyOf);
  return trail.filter((_, index) => index < KEPT.first || index >= trail.length - KEPT.last);
}

/**
 * What became of the first file that the suspects wrote, if their process was then killed: its renames, removals and
 * truncations, and the reads of later processes. It follows the file through renames.
 */
function fileSteps(works: readonly Work[], steps: readonly Exchange[], focus: Focus): Exchange[] {
  const writes = works.flatMap(({ exchanges }) => exchanges).filter((step) => step.protocol === "file" && step.applied);
  const named = writes.filter((step) => focus.subjectsOf(step).length > 0 || focus.relevanceOf(step.work) >= 1);
  const [first] = (named.length > 0 ? named : writes).toSorted(byOrder);
  if (first === undefined || (first.work.loop ?? first.work).interruption === undefined) return [];

  const paths = new Set([first.values[0]]);
  const later: Exchange[] = [];
  for (const step of steps.filter(({ protocol, client }) => protocol === "file" && client === first.client)) {
    const path = step.values[0];
    const newPath = step.shape === "rename" ? step.values[1] : undefined;
    const isOnFile = paths.has(path) || paths.has(newPath);
    if (step.order < first.order || !isOnFile) continue;
    if (newPath !== undefined) paths.add(newPath);

    const isReplacement = /^(rename|remove|truncate)$/.test(step.shape);
    const isReadAfterRestart = step.shape === "read" && processOf(step) !== processOf(first);
    if (isReplacement || isReadAfterRestart) later.push(step);
  }
  return firstOfEach(later, (step) => `${processOf(step)} ${step.text}`).slice(0, MAX_FILE_STEPS);
}

const takesLock = ({ lockNs, protocol, shape }: Exchange): boolean =>
  lockNs !== undefined || (protocol === "sql" && /\b(pg_(try_)?advisory_lock|get_lock)\b/.test(shape));

/**
 * For each suspect job, its node's last attempt to take a lock before the job began. A lock can outlive the job that
 * took it, as a leader's does.
 */
function lockSteps(works: readonly Work[], steps: readonly Exchange[]): Exchange[] {
  const locks = steps.filter(takesLock);
  return works.flatMap(({ kind, node, start }) =>
    kind === "job" ? locks.filter(({ client, sent }) => client === node && sent.event <= start.event).slice(-1) : [],
  );
}

/**
 * For each idempotency key that the suspects sent, the first request that arrived with it. That one decides what a
 * repeat does.
 */
function idempotencyKeySteps(works: readonly Work[], steps: readonly Exchange[]): Exchange[] {
  const keys = new Set(
    works.flatMap(({ exchanges }) => exchanges.flatMap(({ idempotencyKey }) => idempotencyKey || [])),
  );
  const keyed = steps.filter(({ idempotencyKey = "", arrived }) => keys.has(idempotencyKey) && arrived !== undefined);
  return firstOfEach(keyed, ({ idempotencyKey = "" }) => idempotencyKey).slice(-KEPT.first);
}

/** The trail for these suspects. The most informative steps come first. */
export function trailOf(works: readonly Work[], focus: Focus): Exchange[] {
  const steps = focus.works
    .flatMap(({ kind, exchanges }) => (kind === "call" ? [] : exchanges))
    .filter(({ sent }) => sent.timeNs <= focus.failure.atNs)
    .sort(byOrder);
  const named = identifierSteps(steps, focus);
  const sent = named.filter(({ protocol }) => protocol !== "file");

  return [
    ...new Set([
      ...lockSteps(works, steps),
      ...idempotencyKeySteps(works, steps),
      ...sent,
      ...fileSteps(works, steps, focus),
      ...named,
    ]),
  ];
}
