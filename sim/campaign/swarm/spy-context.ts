/** Wraps a protocol, so that every call that its nodes' handlers make on `ctx` is reported. */
import { mapValues } from "../../data/records.ts";
import type { AnyProtocol, Ctx } from "../../protocol.ts";
import { acceptsAnyMessage } from "../../runtime/any-message.ts";

type AnyFunction = (...args: unknown[]) => unknown;

type OnCall = (method: string, args: unknown[]) => void;

export function spyOnContext(protocol: AnyProtocol, onCall: OnCall): AnyProtocol {
  // Such a protocol only hosts a program. Its handlers are not the user's code, and its tables are not plain objects.
  if (acceptsAnyMessage(protocol)) return protocol;

  const wrap = (handler: AnyFunction): AnyFunction => {
    return (...args) => handler(...args.map((arg) => (isContext(arg) ? spyOn(arg, onCall) : arg)));
  };
  const wrapTable = (handlers: object = {}) => mapValues(handlers, wrap);

  const { boot, onStart, onMessage, onTimer, onRequest } = protocol;
  return {
    ...protocol,
    boot: wrap(boot as AnyFunction),
    ...(onStart !== undefined && { onStart: wrap(onStart as AnyFunction) }),
    onMessage: wrapTable(onMessage),
    onTimer: wrapTable(onTimer),
    onRequest: wrapTable(onRequest),
  };
}

/** From the arguments of `ctx.setTimer`: the delay, or the upper end of its range. */
export const timerDelayNs = ([, delay]: unknown[]): number => Number([delay].flat().at(-1));

function isContext(value: unknown): value is Ctx {
  return typeof (value as Partial<Ctx> | null | undefined)?.setTimer === "function";
}

function spyOn(ctx: Ctx, onCall: OnCall): Ctx {
  return new Proxy(ctx, {
    get(target, key) {
      const value: unknown = Reflect.get(target, key);
      if (typeof value !== "function") return value;

      return (...args: unknown[]): unknown => {
        onCall(String(key), args);
        return (value as AnyFunction).apply(target, args);
      };
    },
  });
}
