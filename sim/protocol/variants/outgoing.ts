/** An extension's `messageFields` and `onSend`, which change the messages that any handler or rule of a node sends. */
import type { AnyMessage, AnyProtocol, Ctx } from "../../protocol.ts";
import { hosted } from "./handlers.ts";

export interface Outgoing {
  readonly messageFields?: { readonly [type: string]: (state: object, ctx: Ctx, to: string) => object } | undefined;
  readonly onSend?:
    | { readonly [type: string]: (state: object, message: AnyMessage, to: string, ctx: Ctx) => void }
    | undefined;
}

export function withOutgoing(protocol: AnyProtocol, { messageFields = {}, onSend = {} }: Outgoing): AnyProtocol {
  if (Object.keys({ ...messageFields, ...onSend }).length === 0) return protocol;

  function context(state: object, ctx: Ctx): Ctx {
    const withFields = (to: string, message: AnyMessage): AnyMessage => {
      const fields = messageFields[message?.type]?.(state, ctx, to);
      return fields === undefined ? message : { ...fields, ...message };
    };
    // A hook's own sends skip the hooks, or it would call itself for ever.
    const ofHooks = withSend(ctx, (to, message) => ctx.send(to, withFields(to, message)));

    return withSend(ctx, (to, message) => {
      const hook = onSend[message?.type];
      if (hook === undefined) ofHooks.send(to, message);
      else hook(state, withFields(to, message), to, ofHooks);
    });
  }
  return hosted(protocol, { context });
}

/** The runtime's context has private fields, so its methods and getters must run on the original. */
function withSend(ctx: Ctx, send: Ctx["send"]): Ctx {
  return new Proxy(ctx, {
    get(original, field) {
      if (field === "send") return send;
      const value: unknown = Reflect.get(original, field);
      return typeof value === "function" ? value.bind(original) : value;
    },
  });
}
