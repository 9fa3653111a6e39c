// Each node answers by itself, and stops answering for good after half a second.
import { defineProtocol, ms, withAny, type Ctx, type Request } from "splitbrain";

function serve(_: unknown, request: Request, ctx: Ctx<never, never>): void {
  if (ctx.now < ms(500)) ctx.reply(request, { type: "ok", value: null });
}

export default defineProtocol<Record<string, never>>({
  name: "stall",
  promises: { progress: { within: "2s" } },
  staysLive: withAny,
  boot: () => ({}),
  onMessage: {},
  onRequest: { read: serve, write: serve },
});
