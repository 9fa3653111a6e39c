/**
 * Embeds a model, such as a database or a broker, in an architecture (a system of services and the models they
 * call). A *use* is a model under the name that the architecture gave it, such as `db`. A *part* is a protocol
 * nested in another. Each use becomes one part of the architecture, and each of the model's own parts becomes
 * another.
 *
 * The model was written as a standalone protocol, so it is adapted in three ways. Its handlers get a
 * `HostedContext` instead of the node's context, a service's call reaches it as a client's request, and its
 * invariants see only its own nodes.
 */
import { getOrAdd } from "../data/maps.ts";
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

/** An extra field in the model's state: the calls that have arrived since this boot, to detect duplicates. */
const RECEIVED = "(received)";

function withoutReceived(state: Table<unknown>): Table<unknown> {
  const { [RECEIVED]: _received, ...modelState } = state;
  return modelState;
}

const CALL_EVENTS = {
  "call.received": "A write from a service arrives. key: its key; operation: its number.",
  "call.written": "A write from a service takes effect. key, value: what it wrote; by: the handler; call: its number.",
  "call.rejected": "A condition of a write fails. The fields are those of call.written.",
};

/** The parts for one use, by name. `isFollowed`: whether an end-of-run check may read this store's contents. */
export function partsOf(use: Use, isFollowed: boolean): Table<AnyProtocol> {
  const nested = Object.entries(use.model.protocol.parts ?? {}).map(([part, protocol]) => [
    nestedName(use.name, part),
    ownedBy(use.name, protocol),
  ]);
  // A part boots before its owner, which may call it.
  return {
    ...Object.fromEntries(nested),
    [use.name]: { ...declarationsOf(use), ...handlersOf(use, isFollowed) },
  };
}

/** The roles of the model's nodes, by their names in the architecture. */
export function rolesOf({ name, model, roles }: Use): Table<Role> {
  const { roles: modelRoles, parts = {} } = model.protocol;
  return mapTable(roles, (role) => {
    // A model that declares no roles gets one, which runs all its parts.
    const declared: Role =
      role === undefined ? { count: model.count ?? 1, parts: Object.keys(parts) } : modelRoles![role]!;
    return {
      summary: declared.summary ?? `Runs ${model.name}.`,
      count: declared.count ?? declared.atLeast ?? 1,
      // A single controller is enough where the controllers are not the subject.
      atLeast: declared.parts?.length ? 1 : (declared.atLeast ?? 1),
      parts: [name, ...(declared.parts ?? []).map((part) => nestedName(name, part))],
    };
  });
}

/** Returns a function that wraps a node's context, always in the same `HostedContext`. */
function contextCacheFor(use: Use): (ctx: HostCtx) => HostedContext {
  const contexts = new WeakMap<HostCtx, HostedContext>();
  return (ctx: HostCtx): HostedContext => {
    return getOrAdd(contexts, ctx, () => new HostedContext(ctx, use));
  };
}

/** The model's handlers, each wrapped to run with a `HostedContext`. */
function handlersOf(use: Use, isFollowed: boolean): Pick<AnyProtocol, "boot" | "onMessage" | "onRequest"> {
  const { protocol, store } = use.model;
  const hostedCtx = contextCacheFor(use);
  // The model knows its parts without the use's prefix.
  const withInnerPartName = <About extends { readonly part: string }>(about: About): About => ({
    ...about,
    part: about.part.slice(nestedName(use.name, "").length),
  });

  const onCall = (state: any, { request }: Call, _: NodeId, ctx: HostCtx): void => {
    const withThisPacket = state[RECEIVED].set(packetOf(request), true);
    // `set` returns the same map if the key was there already.
    if (withThisPacket === state[RECEIVED]) return; // A duplicate packet.
    state[RECEIVED] = withThisPacket;

    // A custom store has no `contents` function, so the end-of-run checks reconstruct its contents from its
    // replies. This event tells them about writes that never get a reply.
    const tracksWrites = isFollowed && store?.contents === undefined;
    if (tracksWrites && isWriteCall(request)) {
      ctx.emit("call.received", { key: request.key, operation: request.operation });
    }
    return protocol.onRequest[request.f]!(state, request, hostedCtx(ctx));
  };

  const { onStart, onSynced, onPartEvent, onDisconnect, onDiskError } = protocol;
  const onMessage = mapTable<any, any>(
    protocol.onMessage,
    (handler) => (state: any, message: any, from: NodeId, ctx: HostCtx) =>
      // A client program inside a service is addressed by its session, and not by the service's node.
      handler(state, message, message[SESSION] ?? from, hostedCtx(ctx)),
  );
  const handlers: Partial<AnyProtocol> = {
    onTimer: mapTable<any, any>(
      protocol.onTimer,
      (handler) => (state: any, ctx: HostCtx, key: string) => handler(state, hostedCtx(ctx), key),
    ),
    onCommand: mapTable<any, any>(
      fieldsOf(protocol.onCommand ?? {}, protocol.parts ?? {}),
      (handler) => (state: any, request: any, ctx: HostCtx) => handler(state, request, hostedCtx(ctx)),
    ),
    ...(onStart && { onStart: (state, ctx) => onStart(state, hostedCtx(ctx)) }),
    ...(onSynced && { onSynced: (state, token, ctx) => onSynced(state, token, hostedCtx(ctx)) }),
    onAnswer: (state, answer, ctx) => answerOrRelay(protocol, state, withInnerPartName(answer), hostedCtx(ctx)),
    ...(onPartEvent && {
      onPartEvent: (state, event, ctx) => onPartEvent(state, withInnerPartName(event), hostedCtx(ctx)),
    }),
    ...(onDisconnect && { onDisconnect: (state, peer, lost, ctx) => onDisconnect(state, peer, lost, hostedCtx(ctx)) }),
    ...(onDiskError && { onDiskError: (state, error, ctx) => onDiskError(state, error, hostedCtx(ctx)) }),
  };

  return {
    ...handlers,
    boot: (ctx) => Object.assign(protocol.boot(hostedCtx(ctx)), store && { [RECEIVED]: SortedMap.of() }),
    onMessage: { ...onMessage, "(call)": onCall },
    // Requests reach a hosted model only as `(call)` messages.
    onRequest: {},
  };
}

/** A part's answer to a forwarded request goes to the caller. Any other answer goes to the model. */
function answerOrRelay(protocol: AnyProtocol, state: unknown, answer: Answer, ctx: HostedContext): void {
  const forwarded = (answer.about as Table<any> | null)?.[FORWARDED];
  if (forwarded !== undefined) return ctx.reply(forwarded, answer.reply);
  if (protocol.onAnswer === undefined) throw new TypeError(`${protocol.name} has no onAnswer`);
  return protocol.onAnswer(state, answer, ctx);
}

/** Everything of the model's protocol except its handlers, without what belongs to its parts. */
function declarationsOf({ name, model, roles }: Use): Omit<AnyProtocol, "boot" | "onMessage" | "onRequest"> {
  // `fixed` has the options that the architecture sets, and the user cannot.
  const { protocol, fixed = {} } = model;
  const { parts = {}, rules, durable, recovery, validate, invariants = [] } = protocol;
  const withoutParts = <Item>(table: Table<Item> = {}): Table<Item> => fieldsOf(table, parts);
  const withModelRole = (node: ClusterNode): ClusterNode => ({ ...node, role: roles[node.role!] });
  const clusterOf = ({ nodes, joining }: Cluster): Cluster => ({
    nodes: nodes.map(withModelRole),
    joining: joining.map(withModelRole),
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
    events: { ...withoutParts(protocol.events), ...(model.store && CALL_EVENTS) },
    sometimes: withoutParts(protocol.sometimes),
    words: withoutParts<any>(protocol.words),
    timeline: withoutParts(protocol.timeline),
    commands: withoutParts(protocol.commands),
    metrics: withPrefixedObservers(name, metrics),
    invariants: invariants
      .filter((invariant) => insideOf(parts, invariant.name) === undefined)
      .map(restrictToModelNodes),
  };
}

/**
 * An observer derives metrics from events, and knows them by the model's names. In the architecture, event names
 * start with the use's name, which `outside(use, event)` adds.
 */
function withPrefixedObservers(use: string, metrics: Table<EventMetric>): Table<EventMetric> {
  const prefixed = (at: Observation): Observation => ({
    timeNs: at.timeNs,
    source: at.source,
    emit: (event, fields) => at.emit(outside(use, event), fields),
  });
  const hosted = (observer: Observer): Observer => ({
    begin: () => observer.begin(),
    onEvent: Object.fromEntries(
      Object.entries(observer.onEvent).map(([event, handler]) => [
        outside(use, event),
        (memory, fields, at) => handler(memory, fields, prefixed(at)),
      ]),
    ),
    onCrash: (memory, at) => observer.onCrash?.(memory, prefixed(at)),
    onEnd: (memory, at) => observer.onEnd?.(memory, prefixed(at)),
  });

  // Metrics that share an observer must still share one.
  const observers = new Map(Object.values(metrics).map(({ derivedBy }) => [derivedBy, derivedBy && hosted(derivedBy)]));
  return mapTable(metrics, (metric) => ({
    ...metric,
    work: undefined,
    ...(metric.derivedBy && { derivedBy: observers.get(metric.derivedBy)! }),
  }));
}

type EventCheck = NonNullable<Invariant["onEvent"]>[string];

const modelViews = new WeakMap<View<any>, View<any>>();

/** A model's invariants assume that every node is the model's, so this view has only the nodes that show its state. */
function modelViewOf(view: View<any>): View<any> {
  const known = modelViews.get(view);
  if (known !== undefined) return known;

  const modelView = { ...view, nodes: view.nodes.filter((node) => view.shown(node) !== undefined) };
  // A node that has not booted yet (incarnation 0) or is down may show its state later, so the list is not cached
  // then.
  const areAllUp = view.nodes.every((node) => view.incarnation(node) > 0 && view.isUp(node));
  if (areAllUp) modelViews.set(view, modelView);
  return modelView;
}

function restrictToModelNodes(invariant: Invariant): Invariant {
  const { onChange, onReply, onEnd, onEvent } = invariant;
  return {
    ...invariant,
    ...(onChange && { onChange: (memory, node, view) => onChange.call(invariant, memory, node, modelViewOf(view)) }),
    ...(onReply && {
      onReply: (memory, node, request, reply, view) =>
        onReply.call(invariant, memory, node, request, reply, modelViewOf(view)),
    }),
    ...(onEnd && { onEnd: (memory, view) => onEnd.call(invariant, memory, modelViewOf(view)) }),
    ...(onEvent && {
      onEvent: mapTable(
        onEvent,
        (check): EventCheck =>
          (memory, source, fields, view) =>
            check(memory, source, fields, modelViewOf(view)),
      ),
    }),
  };
}
