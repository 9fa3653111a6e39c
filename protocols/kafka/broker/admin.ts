/** The operator's commands. A broker forwards them to the controllers, and responds when its metadata has the change. */
import type { Request } from "../../../sim/protocol.ts";
import type { Node, State } from "../state.ts";
import { partitionCount } from "../topics.ts";

export function onCreatePartitions(state: State, request: Request, ctx: Node): void {
  if (ctx.role !== "broker") return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.nodesOf("broker")) });
  const count = request.value as number;
  const current = partitionCount(state.image.partitions, ctx.options);
  // A retry may find that its first attempt has succeeded.
  if (count < current || (count === current && request.attempt === 1)) {
    return ctx.reply(request, { type: "fail", error: `orders already has ${current} partitions` });
  }

  state.commands = [...state.commands.filter(({ operation }) => operation !== request.operation), request];
  for (const controller of ctx.nodesOf("controller")) ctx.send(controller, { type: "CreatePartitions", count });
  completeCommands(state, ctx);
}

export function completeCommands(state: State, ctx: Node): void {
  if (state.commands.length === 0) return;
  const isDone = ({ value }: Request): boolean =>
    (value as number) <= partitionCount(state.image.partitions, ctx.options);
  for (const request of state.commands.filter(isDone)) ctx.reply(request, { type: "ok" });
  state.commands = state.commands.filter((request) => !isDone(request));
}
