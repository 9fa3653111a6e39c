/** Translates a part's effects into those of its node, whose names have the part as a prefix: `config/election`. */
import type { Value } from "../protocol.ts";
import { outside } from "../protocol/parts.ts";
import type { Effect } from "./context.ts";

/** Wraps the token of a part's sync, so that it comes back to that part. */
type PartToken = { readonly "(part)": string; readonly token: Value };

export function isPartToken(token: Value): token is Value & PartToken {
  return typeof token === "object" && token !== null && "(part)" in token;
}

export function prefixedEffect(effect: Effect, part: string): Effect {
  switch (effect.type) {
    case "message": {
      if (effect.isNamed) return effect;
      const { to, message, session } = effect;
      const name = outside(part, effect.name ?? message.type);
      return session === undefined ? { type: "message", to, message, name } : { ...effect, name };
    }
    case "reply":
      return { ...effect, request: { ...effect.request, f: outside(part, effect.request.f) } };
    case "setTimer":
      return { type: "setTimer", name: outside(part, effect.name), key: effect.key, after: effect.after };
    case "cancelTimer":
      return { type: "cancelTimer", name: outside(part, effect.name), key: effect.key };
    case "sometimes":
      return { ...effect, name: outside(part, effect.name) };
    case "emit":
      return { type: "emit", event: outside(part, effect.event), fields: effect.fields };
    case "write":
      return { ...effect, file: outside(part, effect.file) };
    case "sync":
      return { ...effect, token: { "(part)": part, token: effect.token } };
    case "persist": {
      if (effect.capture === undefined) return effect;
      const fields = Object.entries(effect.capture).map(([field, value]) => [outside(part, field), value]);
      return { ...effect, capture: Object.fromEntries(fields) };
    }
    case "log":
      return { ...effect, text: `${part}: ${effect.text}` };
    default:
      return effect;
  }
}
