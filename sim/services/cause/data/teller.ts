/**
 * Builds the lanes and steps of a story, which is the diagram that explains a failed assertion. Each `…Steps` method
 * returns one kind of step, and the caller merges them by time.
 *
 * - work: a call of the test, a request that a service handles, or a job. A lane is the column of one work.
 * - exchange: one request that a work sent, with its reply.
 * - suspects: the works to show in full. A landmark is a single exchange of any work that is shown too.
 * - role: a step's part in the bug's pattern, such as the stale `read` of a lost update.
 * - subjects: the first ids in the assertion's message, such as `order-7`.
 * - weight: a step's priority when a long story is shortened. Steps of weight 0 are never shown.
 * - mark: the record of which thread of a real program made a system call.
 */
import { endpointName, isClient } from "../../../explain/names.ts";
import { shortenAmong } from "../../../text/shorten.ts";
import { abridge } from "../../../wire/bytes.ts";
import { abbreviateWith } from "../../../wire/sql/statements.ts";
import {
  writesOf,
  type Exchange,
  type MarkId,
  type Moment,
  type Reply,
  type Wait,
  type Work,
  type Fault,
} from "../../../explain/data/exchange.ts";
import { replyValues, treeOf, type Focus } from "./focus.ts";
import type { Hang } from "./hangs.ts";
import { helpersIn } from "./helpers.ts";
import type { LoggedError, Recording } from "./recorder.ts";
import { scriptOf } from "./scripts.ts";
import { sourceOf } from "./sources.ts";
import { tokensIn } from "./tokens.ts";
import {
  ESSENTIAL,
  ROUTINE,
  type DataStep,
  type ExchangeStep,
  type Lane,
  type StepBase,
  type PatternName,
  type Role,
} from "../../../explain/data/story.ts";
import { hasGoneWrong, hasMissed, isDuring, LOG_DELAY_NS, spanOf, type Suspects } from "./suspects.ts";

const MAX_TEXT = 300;
/** A long text is compared with at most this many others, so that shortening keeps the parts that differ. */
const MAX_ALIKE = 30;
const MAX_ERRORS = 2;
const WEIGHT = {
  /** The steps of a pattern. */
  role: 100,
  /** Faults, errors, and other steps that every report shows. */
  fault: ESSENTIAL,
  /** Steps on the assertion's data, and those that went wrong. */
  related: 55,
  /** Any other step. */
  context: 35,
  /** Empty polls, and steps for other items. */
  routine: ROUTINE,
} as const;

/**
 * In a nested Redis list, drops the entries before the first that has a subject, so that truncation keeps that
 * entry.
 */
function fromSubject(list: string, { subjects }: Focus): string {
  const elements = list.split(", [");
  const index = elements.findIndex((element) => tokensIn([element]).some((token) => subjects.includes(token)));
  // A stream's name and an entry's id precede its fields.
  return index > 2 ? ["[…", ...elements.slice(index - 1)].join(", [") : list;
}

/** Shortens a reply for display, preferring rows that the assertion names. An HTML error page is left out. */
function shortReply(reply: Reply, focus: Focus): Reply {
  if (reply.type === "value") {
    return { ...reply, value: reply.value && abridge(fromSubject(reply.value, focus), MAX_TEXT) };
  }
  if (reply.type === "status") return { ...reply, body: /^\s*</.test(reply.body) ? "" : abridge(reply.body, MAX_TEXT) };
  if (reply.type !== "rows") return reply;

  const named = reply.rows.filter((row) => focus.mentions(row.map(String)));
  const rows = (named.length > 0 ? named : reply.rows).slice(0, 3);
  return { ...reply, rows: rows.map((row) => row.slice(0, 12).map((cell) => cell && abridge(cell, 60))) };
}

/** What went wrong with the exchange. Undefined if it completed. */
function fateOf(exchange: Exchange): ExchangeStep["fate"] {
  const { arrived, replied, received, applied, isRolledBack, reply, isOneWay } = exchange;
  if (arrived === undefined) return "undelivered";
  if (isRolledBack === true) return "rolledBack";
  if (replied === undefined && isOneWay === true) return undefined;
  if (replied === undefined) return applied === undefined ? "unanswered" : "unconfirmed";

  const affectedRows = reply !== undefined && "count" in reply && reply.count !== 0;
  // `applied` is when the write took effect. A write that has a reply and never took effect was not committed.
  const hasChanged = affectedRows && writesOf(exchange).length > 0;
  if (hasChanged && applied === undefined) return "uncommitted";
  return received === undefined ? "replyLost" : undefined;
}

/** The moment at which the step is shown: when its server executed it, as far as that is known. */
function executionOf({ protocol, sent, arrived, replied, isOneWay }: Exchange): Moment {
  if (/^(http|grpc|tcp)$/.test(protocol)) return arrived ?? sent;
  if (replied !== undefined) return replied;
  return isOneWay === true ? sent : (arrived ?? sent);
}

/** A step that was sent before the failure, and executed after it, is shown where it was sent. */
function asOfFailure(step: ExchangeStep, { sent, isPushed }: Exchange, atNs: number): ExchangeStep {
  if (step.timeNs <= atNs || isPushed === true) return step;
  const { reply: _reply, receivedNs: _received, committedNs: _committed, servedAt: _served, ...known } = step;
  return { ...known, ...sent, fate: "pending" };
}

function markOf(mark: MarkId | undefined): Pick<StepBase, "mark"> {
  if (mark === undefined) return {};
  const { node, boot, index, process, thread, call, atNs } = mark;
  return { mark: { node, boot, index, process, thread, call, atNs } };
}

export class Teller {
  readonly #focus: Focus;
  readonly #suspects: Suspects;
  readonly #helpers: Set<string>;
  readonly #roles: Map<Exchange, Role>;
  readonly works: readonly Work[];

  /** Set if an experiment supports it. */
  readonly pattern: PatternName | undefined;

  constructor(focus: Focus, suspects: Suspects, pattern?: PatternName) {
    this.#focus = focus;
    this.pattern = pattern;
    this.#suspects = suspects;
    this.#helpers = helpersIn(focus.recording);
    this.#roles = new Map(
      Object.entries(this.#suspects.match?.roles ?? {}).map(([role, step]) => [step, role as Role]),
    );

    // Lanes are ordered by their first step in the pattern, or else by their start, unless a landmark is earlier.
    const firstOf = (work: Work): number =>
      Math.min(
        (work.exchanges.find((step) => this.#roles.has(step))?.replied ?? work.start).event,
        ...this.#landmarksIn(work).map(({ sent }) => sent.event),
      );
    const { works, landmarks } = this.#suspects;
    this.works = [...new Set([...works, ...landmarks.values()])].sort((a, b) => firstOf(a) - firstOf(b));
  }

  #landmarksIn(lane: Work): Exchange[] {
    return [...this.#suspects.landmarks].flatMap(([step, work]) => (work === lane ? step : []));
  }

  laneOf(work: Work): Lane {
    const textOf = ({ request, delivery }: Work): string => abridge((request ?? delivery)?.text ?? "", Infinity);
    const text = textOf(work);
    const times = [...spanOf(work), ...this.#landmarksIn(work).map(({ sent }) => sent.timeNs)];
    return {
      kind: work.kind,
      node: this.name(work.node),
      ...(text && { request: shortenAmong(text, this.works.map(textOf), 80) }),
      spanNs: [Math.min(...times), Math.max(...times)],
      ...this.#published(work),
    };
  }

  /**
   * Which process published the job's message, and when. It matters only for a redelivery, or for messages out of
   * order.
   */
  #published(work: Work): Pick<Lane, "published"> {
    const source = sourceOf(
      work,
      this.#focus,
      work.exchanges.find((step) => this.#roles.has(step)),
    );

    if (source === undefined || (source.attempt === 1 && this.pattern !== "stale-message")) return {};
    const { publish, attempt } = source;
    // The test's clients can share a connection, which belongs to the one that opened it.
    const by = isClient(publish.client, this.#focus.recording.names) ? "the test" : this.name(publish.client);
    return { published: { by, atNs: publish.sent.timeNs, attempt } };
  }

  name(node: number): string {
    return endpointName(node, this.#focus.recording.names);
  }

  /** Where the step is in the code. `helpers` counts the innermost frames that are in shared helpers. */
  #place({ origin, mark }: Exchange): Pick<StepBase, "frames" | "helpers" | "mark"> {
    const frames = origin?.frames ?? [];
    const firstCaller = frames.findIndex((frame) => !this.#helpers.has(frame));
    return { frames, ...markOf(mark), helpers: Math.max(0, firstCaller) };
  }

  /** The index of the lane whose uncommitted write this query missed, or -1. */
  #unseenLane(exchange: Exchange): number {
    return this.works.findIndex((work) => work !== exchange.work && hasMissed(exchange, work));
  }

  /** A query that missed a write, or a row that both sides of a write skew read, and so could have locked. */
  #isRevealingQuery(exchange: Exchange): boolean {
    const { work, order, reply, text, protocol } = exchange;
    if (protocol !== "sql" || reply?.type !== "rows") return false;
    if (this.#unseenLane(exchange) >= 0) return true;
    if (this.pattern !== "write-skew" || reply.count !== 1) return false;

    const precedesPattern = work.exchanges.some((step) => step.order > order && this.#roles.has(step));
    const isShared = this.works.some((other) => other !== work && other.exchanges.some((step) => step.text === text));
    return precedesPattern && isShared;
  }

  /** Whether its job has finished with the item that the assertion names, and has gone on to another. */
  #isPastSubject({ work, order }: Exchange): boolean {
    if (work.kind !== "job") return false;
    const last = work.exchanges.findLast((step) => this.#focus.subjectsOf(step).length > 0);
    if (last === undefined) return false;

    const next = work.exchanges.find((step) => step.order > last.order && this.#focus.isAboutOthers(step));
    return next !== undefined && order >= next.order;
  }

  /** How much the step matters to the story. The first rule that applies decides. */
  #weightOf(exchange: Exchange): number {
    const { accesses, protocol, work, reply, receipt, isPoll } = exchange;
    const focus = this.#focus;
    if (this.#roles.has(exchange)) return WEIGHT.role;
    if (this.#suspects.landmarks.has(exchange) || this.#isRevealingQuery(exchange)) return WEIGHT.fault;
    // A write to data that the assertion read, which either sends one of its ids or got no reply, an error or a 5xx.
    if (focus.writes(exchange) && (focus.names(exchange) || hasGoneWrong(exchange))) return WEIGHT.fault;

    // Deliveries and acknowledgements (`receipt` is set on both) show why a message was lost or repeated.
    const isDelivery = protocol === "http" && exchange.deliveries?.[0] !== undefined;
    if (receipt !== undefined || isDelivery || exchange.shape.startsWith("OffsetCommit")) return WEIGHT.fault;

    if (this.#isPastSubject(exchange)) return WEIGHT.routine;
    const isHousekeeping = accesses.length === 0 && (protocol !== "sql" || work.exchanges.length === 1);
    if (isHousekeeping) return 0;
    if (hasGoneWrong(exchange) && isPoll !== true) return WEIGHT.related;

    // The reply is an empty string or `[]`.
    const isEmpty = reply?.type !== "rows" && replyValues(exchange).every((value) => /^(\[\])?$/.test(value));
    const isTake = reply?.type === "value" && accesses.some(({ verb }) => verb === "take" || verb === "change");
    const isEmptyPoll = isEmpty && (isTake || isPoll === true);
    if (isEmptyPoll && !focus.isMentioned(exchange)) return WEIGHT.routine;
    return focus.touches(exchange) || focus.isMentioned(exchange) ? WEIGHT.related : WEIGHT.context;
  }

  #textOf(exchange: Exchange): string {
    const fullText = ({ text }: Exchange): string => abridge(abbreviateWith(text), Infinity);
    const text = fullText(exchange);
    if (text.length <= MAX_TEXT) return text;
    const exchanges = [...this.#suspects.landmarks.keys(), ...this.works.flatMap(({ exchanges }) => exchanges)];
    const alike = exchanges.filter(({ shape }) => shape === exchange.shape).slice(0, MAX_ALIKE);
    return shortenAmong(text, alike.map(fullText), MAX_TEXT);
  }

  #exchangeStep(exchange: Exchange, lane: number | undefined, weight: number): ExchangeStep {
    const { protocol, accesses, reply, sent, received, lockNs, idempotencyKey, replyOrigin } = exchange;
    const role = this.#roles.get(exchange);
    const fate = fateOf(exchange);
    const access = writesOf(exchange)[0] ?? accesses[0];
    const servedAt = replyOrigin?.frames[0];
    const unseenLane = this.#unseenLane(exchange);

    // A request that only wakes a background flusher looks like the author of the sync, unless its thread is known.
    const isOfOtherGoroutine = role === "sync" && exchange.origin === undefined && exchange.work.kind === "request";
    const isLaneGuessed = lane !== undefined && (exchange.isGuessed === true || isOfOtherGoroutine);
    const isRepeat = role === "write" && (this.pattern === "retry" || this.pattern === "duplicate");
    // The repeat sent other values than the first write did.
    const isVariant = isRepeat && exchange.values.join() !== this.#suspects.match?.roles.otherWrite?.values.join();

    return {
      type: "exchange",
      ...executionOf(exchange),
      ...(lane !== undefined && { lane }),
      ...this.#place(exchange),
      weight,
      protocol,
      text: this.#textOf(exchange),
      client: this.name(exchange.client),
      server: this.name(exchange.server),
      order: exchange.order,
      sentNs: sent.timeNs,
      ...(role && this.pattern && { role }),
      ...(access && { access }),
      ...(reply && { reply: shortReply(reply, this.#focus) }),
      ...(received && { receivedNs: received.timeNs }),
      ...(exchange.commit && exchange.applied && { committedNs: exchange.applied.timeNs }),
      ...(fate && { fate }),
      ...(lockNs !== undefined && { lockNs }),
      ...(idempotencyKey && { idempotencyKey: abridge(idempotencyKey, 60) }),
      ...(isVariant && { isVariant }),
      ...scriptOf(exchange, this.#focus.recording),
      ...(isLaneGuessed && { isGuessed: true }),
      ...(lane === undefined && exchange.work.kind === "request" && { isIndirect: true }),
      ...(unseenLane >= 0 && { unseenLane }),
      ...(servedAt !== undefined && { servedAt }),
    };
  }

  #waitStep(wait: Wait, lane: number, weight: number): DataStep {
    // A wait that ended because a connection was refused, or not established in time, is shown as `refused`.
    const { from, until, frames, mark, isDescheduled, refusedBy, unreached } = wait;
    const place = { lane, frames, ...markOf(mark) };
    const server = refusedBy ?? unreached;
    if (server !== undefined) {
      const facts = { server: this.name(server), ...(unreached !== undefined && { isAttempt: true }) };
      return { type: "refused", ...until, ...place, weight: WEIGHT.fault, ...facts };
    }
    const span = { event: until.event, timeNs: from.timeNs, untilNs: until.timeNs };
    return { type: "wait", ...span, ...place, ...(isDescheduled && { isDescheduled }), weight };
  }

  /** A suspect's lane has all its exchanges and waits, and its response. Any other lane has only its landmarks. */
  laneSteps(work: Work, lane: number): DataStep[] {
    const { exchanges, waits, request } = work;
    const isSuspect = this.#suspects.works.includes(work);
    const shown = new Set([...(isSuspect ? exchanges : []), ...this.#landmarksIn(work)]);
    const steps: DataStep[] = [...shown].map((step) =>
      asOfFailure(this.#exchangeStep(step, lane, this.#weightOf(step)), step, this.#focus.failure.atNs),
    );
    if (!isSuspect) return steps;

    const hasData = exchanges.some(({ protocol }) => protocol !== "file");
    // A timeout ends the wait for a reply, which the exchange shows already.
    const sleeps = waits.filter(
      ({ frames, mark }) =>
        mark !== undefined || !exchanges.some(({ origin }) => origin?.frames.join() === frames.join()),
    );
    const waitWeight = hasData || work.kind === "job" ? WEIGHT.context : WEIGHT.related;
    steps.push(...sleeps.map((wait) => this.#waitStep(wait, lane, waitWeight)));

    // Work that never ended shows where it was last waiting, unless that was at its last exchange.
    const { suspended } = work;
    const isAtExchange = exchanges.at(-1)?.origin?.frames[0] === suspended?.frames[0];
    if (suspended !== undefined && work.end === undefined && !isAtExchange) {
      steps.push({ type: "suspended", ...suspended.at, lane, frames: suspended.frames, weight: WEIGHT.related });
    }

    if (request?.replied === undefined || request.reply === undefined) return steps;

    // In these patterns, the response itself is the step that came too early.
    const isBlamed =
      /^(memory-only|unsynced-response|unsynced-rename)$/.test(this.pattern ?? "") && work === this.#suspects.works[0];
    // Its caller's step shows the response.
    if (this.works.includes(request.work) && !isBlamed) return steps;

    let weight: number = WEIGHT.context;
    if (isBlamed) weight = WEIGHT.role;
    else if (!hasData || hasGoneWrong(request) || this.pattern === "partial-write") weight = WEIGHT.related;

    const reply = shortReply(request.reply, this.#focus);
    const frames = request.replyOrigin?.frames ?? [];
    const place = { ...request.replied, lane, frames, ...markOf(request.replyMark) };
    return [...steps, { type: "response", ...place, weight, reply, isLost: !request.received }];
  }

  /** Each request that is still without a response at the failure. A rerun adds where its thread is. */
  stuckSteps({ requests, node: instance }: Hang): DataStep[] {
    const { recording, failure } = this.#focus;
    const at = { event: recording.lastEventAt(failure.atNs), timeNs: failure.atNs, frames: [], weight: WEIGHT.fault };
    if (requests.length === 0) return [{ type: "stuck", ...at, node: this.name(instance) }];
    return this.works.flatMap((work, lane): DataStep[] => {
      const { start, node, thread } = work;
      const step = { ...at, lane, node: this.name(node), sinceNs: start.timeNs, ...(thread && { thread }) };
      return requests.includes(work) ? [{ type: "stuck", ...step }] : [];
    });
  }

  /**
   * The step that the pattern's first work never took. It follows that lane's last step, or the crash that
   * prevented it.
   */
  missingSteps(steps: readonly DataStep[]): DataStep[] {
    const { missing, roles, works: [work] = [] } = this.#suspects.match ?? {};
    if (missing === undefined || work === undefined) return [];
    if (this.pattern === undefined && work.exchanges.some(({ shape }) => shape === missing.shape)) return [];

    const lane = this.works.indexOf(work);
    const earliest = this.pattern === "early-ack" ? (roles?.end?.sent ?? work.start) : work.start;
    const last = steps
      .filter((step) => step.lane === lane)
      .reduce((latest: Moment, step) => (step.timeNs > latest.timeNs ? step : latest), earliest);
    const mayBeCutShort = work.kind === "job" || !work.end || work.exchanges.length === 0;
    const { event, timeNs } = mayBeCutShort ? (work.interruption ?? last) : last;

    const text = abridge(abbreviateWith(missing.text), MAX_TEXT);
    const server = this.name(missing.server);
    return [{ type: "missing", event, timeNs, lane, ...this.#place(missing), weight: WEIGHT.role, text, server }];
  }

  /** The last changes of leader before the failure. */
  get #failovers(): Recording["elections"] {
    const { recording, failure } = this.#focus;
    const { elections } = recording;
    const changes = elections.filter(({ node }, index) => index > 0 && elections[index - 1]?.node !== node);
    return changes.filter(({ timeNs }) => timeNs <= failure.atNs).slice(-2);
  }

  leaderSteps(): DataStep[] {
    const weight = WEIGHT.fault;
    return this.#failovers.map((election) => ({
      type: "leader",
      ...election,
      node: this.name(election.node),
      frames: [],
      weight,
    }));
  }

  /**
   * The last four of the faults that may matter: those that affected the suspects, those that may have caused a
   * change of leader, and, unless a match suffices, all of them if there are at most three.
   */
  faultSteps(): DataStep[] {
    const { recording, failure } = this.#focus;
    const earlier = recording.faults.filter(({ from }) => from.timeNs <= failure.atNs);

    // The fault that caused a failover need not have affected any request. If there are only one or two faults, they
    // count as causes. Otherwise a fault must have been active at the election.
    const isActiveAt = ({ from, until }: Fault, timeNs: number): boolean =>
      from.timeNs <= timeNs && timeNs <= (until?.timeNs ?? Infinity);
    const isOfFailover = (fault: Fault): boolean =>
      this.#failovers.some(({ timeNs }) => earlier.length <= 2 || isActiveAt(fault, timeNs));

    // After shrinking, each of a few faults is needed. `isNarrow` means that the match alone shows the bug.
    const areFew = this.#suspects.isNarrow !== true && earlier.length <= 3;
    const mayMatter = (fault: Fault): boolean => {
      if (this.#suspects.faults.includes(fault)) return true;
      return earlier.includes(fault) && (areFew || isOfFailover(fault));
    };
    const faults = recording.faults.filter(mayMatter);

    return faults.slice(-4).map(({ name, nodes, data, from, until, losesData, lostFiles }, index, { length }) => {
      const isEssential = areFew || index >= length - 2 || Boolean(lostFiles?.length);
      const optional = {
        ...(until && { untilNs: until.timeNs }),
        ...(losesData !== undefined && { losesData }),
        ...(lostFiles && { lostFiles }),
      };
      return {
        type: "fault",
        ...from,
        frames: [],
        weight: isEssential ? WEIGHT.fault : WEIGHT.context,
        name,
        nodes,
        ...(data && { data }),
        ...optional,
      };
    });
  }

  /** The errors that the lanes' programs logged meanwhile. One may belong to another request, so they get no lane. */
  errorSteps(): DataStep[] {
    const { recording, failure } = this.#focus;
    // A job may be one iteration of a worker's loop. A later error on its node may be what ended that loop.
    const mayEnd = ({ node, timeNs }: LoggedError, work: Work): boolean =>
      this.pattern === undefined && work.kind === "job" && work.node === node && work.start.timeNs <= timeNs;
    const during = recording.errors.filter(
      (error) =>
        error.timeNs <= failure.atNs + LOG_DELAY_NS &&
        this.works.some((work) => isDuring(error, work) || mayEnd(error, work)),
    );

    // Reversed, so that the map keeps the earliest of equal errors.
    const distinct = new Map(during.toReversed().map((error) => [`${error.place} ${error.message}`, error]));
    return [...distinct.values()].slice(-MAX_ERRORS).map(({ node, message, place, ...at }) => ({
      type: "error",
      ...at,
      node: this.name(node),
      message: abridge(message, MAX_TEXT),
      frames: place === undefined ? [] : [place],
      weight: WEIGHT.fault,
    }));
  }

  /** What the assertion saw, unless a lane shows that. */
  readSteps(): DataStep[] {
    const { failed, reads } = this.#focus;
    if (failed === undefined || treeOf(failed).some((work) => this.works.includes(work))) return [];
    const answered = reads.filter(
      (step) => step.reply !== undefined && step.accesses.length > 0 && this.#focus.touches(step),
    );

    // Prefer reads with a subject, then reads with any other id or number from the message, and then all of them.
    const named = answered.filter((step) => this.#focus.subjectsOf(step).length > 0);
    const mentioned = answered.filter((step) => this.#focus.isMentioned(step));
    const shown = [named, mentioned].find(({ length }) => length > 0) ?? answered;

    // A request to a service is omitted if the query that the service made for it is shown.
    const isRelay = ({ handler }: Exchange): boolean =>
      handler?.exchanges.some((step) => shown.includes(step)) === true;
    const isLastOfItsText = (read: Exchange, index: number, steps: Exchange[]): boolean =>
      !steps.slice(index + 1).some(({ text, server }) => text === read.text && server === read.server);
    return shown
      .filter((step) => !isRelay(step))
      .filter(isLastOfItsText)
      .slice(-2)
      .map((step) => this.#exchangeStep(step, undefined, WEIGHT.related));
  }
}
