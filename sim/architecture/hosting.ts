/** Turns a model into parts of the architecture: one for the model, and one for each of its own parts. */
import {
  SortedMap,
  type Answer,
  type AnyProtocol,
  type Cluster,
  type ClusterNode,
  type EventMetric,
  type Invariant,
  type NodeId,
  type Observation,
  type Observer,
  type Role,
  type View,
} from "../protocol.ts";
import { ownedBy } from "../protocol/parts/nesting.ts";
import { fieldsOf, insideOf, outside } from "../protocol/parts.ts";
import { FORWARDED, HostedContext, isWriteCall, nestedName } from "./hosted-context.ts";
import { filterTable, mapTable, packetOf, SESSION, type Call, type HostCtx, type Table } from "./messages.ts";
import type { Use } from "./wiring.ts";

/** The field that the host adds to the model's state: the calls that have arrived since this boot. */
const RECEIVED = "(received)";

function withoutReceived(state: Table<unknown>): Table<unknown> {
  const { [RECEIVED]: _received, ...own } = state;
  return own;
}

const CALL_EVENTS = {
  "call.received": "A write from a service arrives. key: its key; operation: its number.",
  "call.written": "A write from a service takes effect. key, value: what it wrote; by: the handler; call: its number.",
  "call.rejected": "A condition of a write fails. The fields are those of call.written.",
};

export function partsOf(use: Use, isFollowed: boolean): Table<AnyProtocol> {
  const nested = Object.entries(use.model.protocol.parts ?? {}).map(([part, one]) => [
    nestedName(use.name, part),
    ownedBy(use.name, one),
  ]);
  // A part boots before its owner, which may ask it.
  return {
    ...Object.fromEntries(nested),
    [use.name]: { ...declarationsOf(use), ...handlersOf(use, isFollowed) },
  };
}

export function rolesOf({ name, model, roles }: Use): Table<Role> {
  const { roles: own, parts = {} } = model.protocol;
  return mapTable(roles, (role) => {
    const declared: Role = role === undefined ? { count: model.count ?? 1, parts: Object.keys(parts) } : own![role]!;
    return {
      summary: declared.summary ?? `Runs ${model.name}.`,
      count: declared.count ?? declared.atLeast ?? 1,
      // A single controller is enough where the controllers are not the subject.
      atLeast: declared.parts?.length ? 1 : (declared.atLeast ?? 1),
      parts: [name, ...(declared.parts ?? []).map((part) => nestedName(name, part))],
    };
  });
}

function handlersOf(use: Use, isFollowed: boolean): Pick<AnyProtocol, "boot" | "onMessage" | "onRequest"> {
  const { protocol, store } = use.model;
  const contexts = new WeakMap<HostCtx, HostedContext>();
  const inner = (ctx: HostCtx): HostedContext => {
    let known = contexts.get(ctx);
    if (known === undefined) contexts.set(ctx, (known = new HostedContext(ctx, use)));
    return known;
  };
  const own = <About extends { readonly part: string }>(about: About): About => ({
    ...about,
    part: about.part.slice(nestedName(use.name, "").length),
  });
  const onCall = (state: any, { request }: Call, _: NodeId, ctx: HostCtx): void => {
    const received = state[RECEIVED].set(packetOf(request), true);
    if (received === state[RECEIVED]) return;
    state[RECEIVED] = received;
    if (isFollowed && store?.contents === undefined && isWriteCall(request))
      ctx.emit("call.received", { key: request.key, operation: request.operation });
    return protocol.onRequest[request.f]!(state, request, inner(ctx));
  };
  const { onStart, onSynced, onPartEvent, onDisconnect, onDiskError } = protocol;
  const onMessage = mapTable<any, any>(
    protocol.onMessage,
    (handler) => (state: any, message: any, from: NodeId, ctx: HostCtx) =>
      handler(state, message, message[SESSION] ?? from, inner(ctx)),
  );
  const handlers: Partial<AnyProtocol> = {
    onTimer: mapTable<any, any>(
      protocol.onTimer,
      (handler) => (state: any, ctx: HostCtx, key: string) => handler(state, inner(ctx), key),
    ),
    onCommand: mapTable<any, any>(
      fieldsOf(protocol.onCommand ?? {}, protocol.parts ?? {}),
      (handler) => (state: any, request: any, ctx: HostCtx) => handler(state, request, inner(ctx)),
    ),
    ...(onStart && { onStart: (state, ctx) => onStart(state, inner(ctx)) }),
    ...(onSynced && { onSynced: (state, token, ctx) => onSynced(state, token, inner(ctx)) }),
    onAnswer: (state, answer, ctx) => answerOrRelay(protocol, state, own(answer), inner(ctx)),
    ...(onPartEvent && { onPartEvent: (state, event, ctx) => onPartEvent(state, own(event), inner(ctx)) }),
    ...(onDisconnect && { onDisconnect: (state, peer, lost, ctx) => onDisconnect(state, peer, lost, inner(ctx)) }),
    ...(onDiskError && { onDiskError: (state, error, ctx) => onDiskError(state, error, inner(ctx)) }),
  };
  return {
    ...handlers,
    boot: (ctx) => Object.assign(protocol.boot(inner(ctx)), store && { [RECEIVED]: SortedMap.of() }),
    onMessage: { ...onMessage, "(call)": onCall },
    onRequest: {},
  };
}

function answerOrRelay(protocol: AnyProtocol, state: unknown, answer: Answer, ctx: HostedContext): void {
  const forwarded = (answer.about as Table<any> | null)?.[FORWARDED];
  if (forwarded !== undefined) return ctx.reply(forwarded, answer.reply);
  if (protocol.onAnswer === undefined) throw new TypeError(`${protocol.name} has no onAnswer`);
  return protocol.onAnswer(state, answer, ctx);
}

function declarationsOf({ name, model, roles }: Use): Omit<AnyProtocol, "boot" | "onMessage" | "onRequest"> {
  const { protocol, fixed = {} } = model;
  const { parts = {}, rules, durable, recovery, validate, invariants = [] } = protocol;
  const own = <Item>(table: Table<Item> = {}): Table<Item> => fieldsOf(table, parts);
  const inside = (node: ClusterNode): ClusterNode => ({ ...node, role: roles[node.role!] });
  const clusterOf = ({ nodes, joining }: Cluster): Cluster => ({
    nodes: nodes.map(inside),
    joining: joining.map(inside),
  });
  const metrics = filterTable(protocol.metrics, (_, { event }) => insideOf(parts, event) === undefined);
  return {
    name: model.name,
    options: filterTable<any>(protocol.options, (option) => !(option in fixed) && !(option in parts)),
    ...(rules && { rules }),
    ...(model.mutants && { mutants: model.mutants }),
    ...(durable && { durable }),
    ...(recovery && { recovery }),
    ...(validate && {
      validate: (options, cluster, setup) =>
        validate({ ...options, ...fixed }, clusterOf(cluster), { ...setup, keys: undefined }),
    }),
    inspect: (state) => protocol.inspect?.(state) ?? withoutReceived(state),
    events: { ...own(protocol.events), ...(model.store && CALL_EVENTS) },
    sometimes: own(protocol.sometimes),
    words: own<any>(protocol.words),
    timeline: own(protocol.timeline),
    commands: own(protocol.commands),
    metrics: withObserversOutside(name, metrics),
    invariants: invariants.filter((one) => insideOf(parts, one.name) === undefined).map(amongOwnNodes),
  };
}

/** A metric's observer sees and derives events under their outside names. */
function withObserversOutside(use: string, metrics: Table<EventMetric>): Table<EventMetric> {
  const within = (at: Observation): Observation => ({
    timeNs: at.timeNs,
    source: at.source,
    emit: (event, fields) => at.emit(outside(use, event), fields),
  });
  const hosted = (observer: Observer): Observer => ({
    begin: () => observer.begin(),
    onEvent: Object.fromEntries(
      Object.entries(observer.onEvent).map(([event, handler]) => [
        outside(use, event),
        (memory, fields, at) => handler(memory, fields, within(at)),
      ]),
    ),
    onCrash: (memory, at) => observer.onCrash?.(memory, within(at)),
    onEnd: (memory, at) => observer.onEnd?.(memory, within(at)),
  });
  const observers = new Map(Object.values(metrics).map(({ derivedBy }) => [derivedBy, derivedBy && hosted(derivedBy)]));
  return mapTable(metrics, (metric) => ({
    ...metric,
    work: undefined,
    ...(metric.derivedBy && { derivedBy: observers.get(metric.derivedBy)! }),
  }));
}

type EventCheck = NonNullable<Invariant["onEvent"]>[string];

const narrowed = new WeakMap<View<any>, View<any>>();

/** A model's invariants take every node for one of the model's. Those are the nodes that show its state. */
function narrow(view: View<any>): View<any> {
  const known = narrowed.get(view);
  if (known !== undefined) return known;
  const own = { ...view, nodes: view.nodes.filter((node) => view.shown(node) !== undefined) };
  if (view.nodes.every((node) => view.incarnation(node) > 0 && view.isUp(node))) narrowed.set(view, own);
  return own;
}

function amongOwnNodes(invariant: Invariant): Invariant {
  const { onChange, onReply, onEnd, onEvent } = invariant;
  return {
    ...invariant,
    ...(onChange && { onChange: (memory, node, view) => onChange.call(invariant, memory, node, narrow(view)) }),
    ...(onReply && {
      onReply: (memory, node, request, reply, view) =>
        onReply.call(invariant, memory, node, request, reply, narrow(view)),
    }),
    ...(onEnd && { onEnd: (memory, view) => onEnd.call(invariant, memory, narrow(view)) }),
    ...(onEvent && {
      onEvent: mapTable(
        onEvent,
        (check): EventCheck =>
          (memory, source, fields, view) =>
            check(memory, source, fields, narrow(view)),
      ),
    }),
  };
}
