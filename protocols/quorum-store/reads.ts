/** The read path: the coordinator contacts replicas, merges the first R responses, and repairs stale replicas. */
import { equal, type NodeId, type Request, type Value } from "../../sim/protocol.ts";
import { suspect } from "./failure-detector.ts";
import { hintFor } from "./hints.ts";
import { applyLocally, isBehind, mergeAll } from "./items.ts";
import { gossipTo } from "./members.ts";
import { digestOf } from "./merkle.ts";
import type { Get, GetReply, Repair, RepairReply } from "./messages.ts";
import { fallbacksOf, owns, planOf, readCandidates, readTargets, replicasOf } from "./placement.ts";
import { onReply, requiredVersion, tokenUpdate } from "./sessions.ts";
import type { Item, PendingRead, ReadResponse, State, StoreCtx } from "./state.ts";
import { purgedField } from "./tombstones.ts";
import { canRead, rejectAsUnavailable } from "./unavailable.ts";
import { traceRead } from "./visibility.ts";
import { onWrite, REQUEST_TIMEOUT } from "./writes.ts";

export function onRead(state: State, request: Request, ctx: StoreCtx): void {
  const { operation, key } = request;
  if (state.reads[operation]?.hasReplied === false) return; // A retry of a read that is still in progress.
  const replicas = replicasOf(state, key, ctx);
  if (!canRead(state, key, replicas, ctx)) return rejectAsUnavailable(request, ctx);
  const targets = readTargets(state, replicas, ctx);
  state.reads[operation] = {
    request,
    replicas,
    startedAt: ctx.now,
    responses: [],
    result: undefined,
    upToDate: [],
    hasReplied: false,
    contacted: targets.length,
    round: 1,
  };
  contact(state, request, targets, ctx);
}

/** `{ ...read, ...changes }`. In V8, each spread of an earlier spread gets a new hidden class, which slows all readers. */
function updated(read: PendingRead, changes: Partial<PendingRead>): PendingRead {
  const { request, replicas, startedAt, responses, result, upToDate, hasReplied, contacted, round } = read;
  const copy = { request, replicas, startedAt, responses, result, upToDate, hasReplied, contacted, round };
  return Object.assign(copy, changes);
}

function contact(state: State, { operation, key }: Request, replicas: readonly NodeId[], ctx: StoreCtx): void {
  ctx.setTimer("read", ctx.options.patience, String(operation));
  for (const node of replicas) if (node !== ctx.self) ctx.send(node, { type: "Get", operation, key });
  if (!replicas.includes(ctx.self) || !ctx.rules.serves(state, key, ctx)) return;
  const { purgedThrough } = purgedField(state);
  const item = state.items.get(key);
  onResponse(state, operation, { node: ctx.self, item, at: ctx.now, purgedThrough, isFallback: false }, ctx);
}

/** A former replica misses new writes and drops the key, so its response must not count towards R. */
export const serves = (state: State, key: string, ctx: StoreCtx): boolean =>
  state.memberships.size === 0 || owns(state, key, ctx);

export function onGet(state: State, { operation, key, instead }: Get, from: NodeId, ctx: StoreCtx): void {
  if (instead === undefined && !ctx.rules.serves(state, key, ctx)) return gossipTo(state, from, ctx);
  const item = instead === undefined ? state.items.get(key) : hintFor(state, instead, key);
  ctx.send(from, {
    type: "GetReply",
    operation,
    ...(item !== undefined && { item }),
    ...purgedField(state),
    ...(instead !== undefined && { instead }),
    ...(ctx.options.measure && { at: ctx.now }),
  });
}

export function onGetReply(state: State, m: GetReply, from: NodeId, ctx: StoreCtx): void {
  const { operation, item, purgedThrough, instead, at = 0 } = m;
  const isFallback = instead !== undefined;
  onResponse(state, operation, { node: instead ?? from, item, at, purgedThrough, isFallback }, ctx);
}

function onResponse(state: State, operation: number, response: ReadResponse, ctx: StoreCtx): void {
  const before = state.reads[operation];
  if (before === undefined || !before.replicas.includes(response.node)) return;
  if (ctx.rules.isCounted(before, response.node)) return;
  const read = updated(before, { responses: [...before.responses, response] });
  state.reads[operation] = read;
  if (read.result !== undefined && !read.hasReplied) repairBeforeReply(state, read, [response], ctx);
  else if (read.result === undefined && hasEnoughResponses(read, ctx)) resolve(state, read, ctx);
  finishIfDone(state, operation, ctx);
}

export const isCounted = ({ responses }: PendingRead, node: NodeId): boolean =>
  responses.some((response) => response.node === node);
export const repairsFirst = ({ options }: StoreCtx): boolean => options.readRepair === "blocking";

const nodesOf = (responses: readonly ReadResponse[]): NodeId[] => responses.map(({ node }) => node);

const hasEnoughResponses = ({ responses, replicas }: PendingRead, ctx: StoreCtx): boolean =>
  ctx.rules.isReached(ctx.options.R, nodesOf(responses), planOf(replicas, ctx));

/** Merges the responses. If the result is too old for the client's session, the read keeps waiting. */
function resolve(state: State, read: PendingRead, ctx: StoreCtx): void {
  const { request, responses, replicas } = read;
  const merged = mergeAll(responses, ctx);
  const isRecent = ctx.rules.suffices(merged, request);
  const returned = isRecent ? merged : ctx.rules.purgedTombstone(read);
  if (isRecent || returned !== undefined)
    return repairBeforeReply(state, updated(read, { result: { merged, returned } }), responses, ctx);
  if (responses.length === replicas.length)
    state.blockedRead = { operation: request.operation, key: request.key, needs: requiredVersion(request)! };
}

/**
 * Blocking read repair waits until R replicas have the result, so that no later quorum read returns an older version.
 * It does not wait for a replica that a fallback node responded for.
 */
function repairBeforeReply(state: State, read: PendingRead, responses: readonly ReadResponse[], ctx: StoreCtx): void {
  const { operation, key } = read.request;
  const merged = read.result?.merged;
  const stale = ctx.rules.repairsFirst(ctx)
    ? nodesOf(responses.filter(({ item, isFallback }) => isFallback !== true && isBehind(item, merged, ctx)))
    : [];
  const upToDate = [...read.upToDate, ...nodesOf(responses).filter((node) => !stale.includes(node))];
  replyIfRepaired(state, updated(read, { upToDate }), ctx);
  if (merged === undefined || stale.length === 0) return;
  sendRepairs(read.request, merged, stale, ctx);
  if (!stale.includes(ctx.self)) return;
  applyLocally(state, key, merged, ctx);
  onRepairReply(state, { type: "RepairReply", operation, digest: digestOf(merged) }, ctx.self, ctx);
}

function replyIfRepaired(state: State, read: PendingRead, ctx: StoreCtx): void {
  const { request, replicas, result, upToDate, hasReplied } = read;
  const isRepaired = ctx.rules.isReached(ctx.options.R, upToDate, planOf(replicas, ctx));
  state.reads[request.operation] = hasReplied || !isRepaired ? read : updated(read, { hasReplied: true });
  if (hasReplied || !isRepaired) return;
  traceRead(state, read, ctx);
  if (request.f === "cas") compareAndWrite(state, request, result?.returned, ctx);
  else ctx.reply(request, ctx.rules.found(result?.returned, request, ctx));
}

/** A read followed by a write, as many applications do it. It is not atomic, unlike a lightweight transaction. */
function compareAndWrite(state: State, request: Request, item: Item | undefined, ctx: StoreCtx): void {
  const [expected, value] = request.value as readonly [Value, Value];
  // The write must be ordered after the version that it replaces, and so must the session's later reads.
  const seen = tokenUpdate({ ...request, f: "read" }, item, ctx);
  const token = onReply(request.token, request, { type: "ok", ...seen });
  if (equal(item?.value ?? null, expected)) return onWrite(state, { ...request, value, token }, ctx);
  // A retry may have read the value that its own earlier attempt wrote, so only a first attempt can report a mismatch.
  if (request.attempt === 1)
    ctx.reply(request, { type: "fail", error: "mismatch", ...ctx.rules.tokenOfMismatch(item, request, ctx) });
}

function sendRepairs({ operation, key }: Request, item: Item, stale: readonly NodeId[], ctx: StoreCtx): void {
  for (const node of stale) if (node !== ctx.self) ctx.send(node, { type: "Repair", operation, key, item });
  ctx.emit("read.repaired", { key, replicas: stale.length });
}

export function onRepair(state: State, { operation, key, item }: Repair, from: NodeId, ctx: StoreCtx): void {
  applyLocally(state, key, item, ctx);
  ctx.send(from, { type: "RepairReply", operation, digest: digestOf(item) });
}

export function onRepairReply(state: State, { operation, digest }: RepairReply, from: NodeId, ctx: StoreCtx): void {
  const read = state.reads[operation];
  const merged = read?.result?.merged;
  if (read === undefined || merged === undefined || read.upToDate.includes(from)) return;
  if (!ctx.rules.isAckOf(merged, digest)) return;
  replyIfRepaired(state, updated(read, { upToDate: [...read.upToDate, from] }), ctx);
  finishIfDone(state, operation, ctx);
}

/** Speculative retry: contacts every replica that has not responded, or all again if their responses were too old. */
export function onReadTimeout(state: State, ctx: StoreCtx, id: string): void {
  const operation = Number(id);
  const read = state.reads[operation];
  if (read === undefined) return;
  if (read.hasReplied || read.round * ctx.options.patience >= REQUEST_TIMEOUT) return finish(state, read, ctx);

  const replicas = read.result === undefined ? replicasOf(state, read.request.key, ctx) : read.replicas;
  const startsOver = read.result === undefined && (hasEnoughResponses(read, ctx) || !equal(replicas, read.replicas));
  const responses = startsOver ? [] : read.responses;
  const candidates = readCandidates(replicas, ctx);
  state.reads[operation] = updated(read, { replicas, responses, contacted: candidates.length, round: read.round + 1 });

  const missing = candidates.filter((node) => !responses.some((response) => response.node === node));
  for (const node of missing) suspect(state, node, ctx);
  contact(state, read.request, missing, ctx);
  contactFallbacks(state, read.request, missing, ctx);
}

function contactFallbacks(state: State, { operation, key }: Request, missing: readonly NodeId[], ctx: StoreCtx): void {
  const fallbacks = fallbacksOf(state, key, ctx);
  missing.slice(0, fallbacks.length).forEach((instead, nth) => {
    const fallback = fallbacks[nth]!;
    if (fallback !== ctx.self) return ctx.send(fallback, { type: "Get", operation, key, instead });
    const item = hintFor(state, instead, key);
    onResponse(state, operation, { node: instead, item, at: ctx.now, isFallback: true, ...purgedField(state) }, ctx);
  });
}

function finishIfDone(state: State, operation: number, ctx: StoreCtx): void {
  const read = state.reads[operation];
  if (read?.hasReplied === true && read.responses.length >= read.contacted) finish(state, read, ctx);
}

/** Forgets the read, and repairs in the background the replicas that are still known to be stale. */
function finish(state: State, { request, responses, upToDate, result }: PendingRead, ctx: StoreCtx): void {
  delete state.reads[request.operation];
  ctx.cancelTimer("read", String(request.operation));
  if (ctx.options.readRepair === "off") return;
  const merged = mergeAll(responses, ctx);
  const isRepaired = (node: NodeId): boolean =>
    ctx.rules.repairsFirst(ctx) && upToDate.includes(node) && !isBehind(result?.merged, merged, ctx);
  const stale = nodesOf(responses.filter(({ node, item }) => isBehind(item, merged, ctx) && !isRepaired(node)));
  if (merged === undefined || stale.length === 0) return;
  if (stale.includes(ctx.self)) applyLocally(state, request.key, merged, ctx);
  sendRepairs(request, merged, stale, ctx);
}
