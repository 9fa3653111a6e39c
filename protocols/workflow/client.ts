/** A client starts workflows, and later sends their signals and cancellations. It retries each request. */
import {
  defineClient,
  sample,
  seconds,
  SortedMap,
  type ClientCtx,
  type NodeId,
  type Operation,
} from "../../sim/protocol.ts";
import type { Options } from "./options.ts";
import { planOf, happens, rolesOf, slower } from "./plan.ts";
import type { Rules } from "./rules.ts";
import type { Message, Of } from "./state.ts";

interface Client {
  readonly server: NodeId;
  pending: SortedMap<
    number,
    { readonly operation: Operation; readonly request: Of<"Request">; readonly retryAfter: number }
  >;
}

type Timer = "retry" | "signal" | "cancel";
type Context = ClientCtx<Message, Timer, Options, Rules>;

/** The first retry comes after this share of `connectTimeout`, so that it fits into the workload's timeout. */
const FIRST_RETRY = 0.25;

function send(
  client: Client,
  operation: Operation,
  target: Pick<Of<"Request">, "workflow" | "step">,
  ctx: Context,
): void {
  const request: Of<"Request"> = { type: "Request", operation: operation.operation, f: operation.f, ...target };
  client.pending = client.pending.set(request.operation, {
    operation,
    request,
    retryAfter: Math.ceil(FIRST_RETRY * ctx.options.connectTimeout),
  });
  attempt(client, ctx, String(request.operation));
}

function retry(client: Client, ctx: Context, key: string): void {
  if (ctx.isOpen(client.pending.get(Number(key))!.operation)) attempt(client, ctx, key);
  else client.pending = client.pending.delete(Number(key));
}

function attempt(client: Client, ctx: Context, key: string): void {
  const pending = client.pending.get(Number(key))!;
  client.pending = client.pending.set(Number(key), { ...pending, retryAfter: slower(pending.retryAfter) });
  ctx.setTimer("retry", pending.retryAfter, key);
  ctx.send(client.server, pending.request);
}

function onResponse(client: Client, { operation: number, response }: Of<"Response">, _: NodeId, ctx: Context): void {
  const { operation } = client.pending.get(number) ?? {};
  if (operation === undefined) return;
  const { workflow, error } = response;
  client.pending = client.pending.delete(number);
  ctx.cancelTimer("retry", String(number));
  ctx.complete(operation, error === undefined ? { type: "ok", value: workflow } : { type: "fail", error });
  if (error !== undefined) return;
  if (operation.f === "signal") ctx.emit("signal.acknowledged", { workflow, request: String(number) });
  if (operation.f === "start") planRequests(`${number} ${workflow}`, ctx);
}

/** A timer's key is the start's operation number, the workflow id, and for a signal the step and how many are left. */
function planRequests(start: string, ctx: Context): void {
  const { steps, iterations, cancelRate, cancelAfter } = ctx.options;
  for (const [name, { signal }] of Object.entries(steps)) {
    if (signal !== undefined && happens(ctx, signal.sentRate)) {
      ctx.setTimer("signal", sample(ctx, signal.sentAfter), `${start} ${name} ${iterations}`);
    }
  }
  if (cancelRate > 0 && happens(ctx, cancelRate)) {
    ctx.setTimer("cancel", cancelAfter === undefined ? seconds(1) : sample(ctx, cancelAfter), start);
  }
}

export const client = defineClient<Client, Message, Timer, Options, Rules>({
  boot: (ctx) => ({ server: rolesOf(planOf(ctx.options), ctx.nodes).server[0] as NodeId, pending: SortedMap.of() }),
  onOperation: {
    start(state, operation, ctx) {
      const workflow = ctx.options.workflowId === "key" ? operation.key : `wf-${operation.operation}`;
      send(state, operation, { workflow }, ctx);
    },
  },
  invokes: ["signal", "cancel"],
  onMessage: { Response: onResponse },
  onTimer: {
    retry,
    signal(state, ctx, key) {
      const [start, workflow = "", step = "", left] = key.split(" ");
      send(state, ctx.invoke("signal", workflow, step), { workflow, step }, ctx);
      const { sentAfter } = ctx.options.steps[step]!.signal!;
      if (Number(left) > 1) {
        ctx.setTimer("signal", sample(ctx, sentAfter), `${start} ${workflow} ${step} ${Number(left) - 1}`);
      }
    },
    cancel(state, ctx, key) {
      const [, workflow = ""] = key.split(" ");
      send(state, ctx.invoke("cancel", workflow, null), { workflow }, ctx);
    },
  },
});
