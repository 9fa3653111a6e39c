/** The Lua scripts of Redis commands. Their logic runs in the server, so no stack shows it. */
import type { Exchange } from "../../../explain/data/exchange.ts";
import { replyValues } from "./focus.ts";
import type { Recording } from "./recorder.ts";

/** A longer script is usually a library's. */
const MAX_LENGTH = 1_000;

/** For EVALSHA: the script that was loaded with that digest, or else the only one that was sent for such keys. */
function textOf({ script, shape }: Exchange, { works }: Recording): string | undefined {
  if (script?.digest === undefined) return script?.text;

  const sent = works.flatMap(({ exchanges }) => exchanges.filter((step) => step.script?.text !== undefined));
  const loaded = sent.find((step) => replyValues(step).join() === script.digest);
  const alike = new Set(sent.flatMap((step) => (step.shape === shape ? [step.script?.text] : [])));
  return loaded?.script?.text ?? (alike.size === 1 ? [...alike][0] : undefined);
}

export function scriptOf(exchange: Exchange, recording: Recording): { script?: string } {
  const script = exchange.accesses.length === 0 ? undefined : textOf(exchange, recording);
  return script === undefined || script.length > MAX_LENGTH ? {} : { script };
}
