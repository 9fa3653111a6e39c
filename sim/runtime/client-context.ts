import { freeze } from "../data/freeze.ts";
import type { Completion, Operation, Value } from "../protocol.ts";
import { NodeContext } from "./context.ts";

/** The context of a client program. It completes operations, and it has no disk and receives no requests. */
export class ClientContext extends NodeContext {
  get kind(): string | undefined {
    return this.role;
  }

  invoke(f: string, key: string, value: Value): Operation {
    if (typeof key !== "string") throw new TypeError(`ctx.invoke: the key must be a string, not ${String(key)}`);
    const operation = freeze({ operation: this.ownOperation(f), sequence: 0, f, key, value: value ?? null });
    this.askFor({ type: "invoke", operation });
    return operation;
  }

  complete(operation: Operation, completion: Completion): void {
    requireCompletion(operation, completion);
    this.askFor({ type: "complete", operation: operation.operation, completion: freeze(completion) });
  }

  isOpen({ operation }: Operation): boolean {
    return this.isPending(operation);
  }

  override persist(): never {
    throw new TypeError("ctx.persist: a client has no disk; its state ends with its session");
  }

  override reply(): never {
    throw new TypeError(
      'ctx.reply: a client receives no requests; complete an operation with ctx.complete(operation, { type: "ok", … })',
    );
  }
}

/** JavaScript modules are not type-checked, so the arguments are checked here. */
function requireCompletion(operation: Operation, completion: Completion): void {
  if (typeof operation?.operation !== "number") {
    throw new TypeError("ctx.complete: the first argument must be the operation that onOperation received");
  }
  const { type } = completion;
  if (type !== "ok" && type !== "fail" && type !== "info") {
    throw new TypeError(`ctx.complete: the type must be ok, fail or info, not ${String(type)}`);
  }
  if (type !== "ok" && typeof completion.error !== "string") {
    throw new TypeError(`ctx.complete: a completion of type ${type} needs an error: { type: "${type}", error: "…" }`);
  }
}
