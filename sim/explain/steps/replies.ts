/** Collects the replies to each write, to find operations that were acknowledged twice. */
import type { TraceEvent } from "../../trace/event.ts";
import { isClient, type Names } from "../names.ts";

export interface Reply {
  readonly event: number;
  readonly timeNs: number;
  readonly node: number;
  readonly attempt: number;
  isLost?: true;
}

interface Write {
  readonly invocation: number;
  readonly replies: Reply[];
}

export class Replies {
  /** The writes by operation, in order of time. */
  readonly writes = new Map<number, Write>();
  readonly #names: Names;

  constructor(names: Names) {
    this.#names = names;
  }

  event(event: TraceEvent): void {
    const { id, kind, operation, data } = event;
    if (kind === "invoke" && isWrite(event)) this.writes.set(operation, { invocation: id, replies: [] });
    else if (kind === "send" && isClient(event.peer, this.#names) && Object(data).type === "ok") this.#reply(event);
    else if (kind === "drop") {
      const reply = this.writes.get(operation)?.replies.find((candidate) => candidate.event === event.cause);
      if (reply !== undefined) reply.isLost = true;
    }
  }

  #reply({ id, time, node, attempt, operation }: TraceEvent): void {
    this.writes.get(operation)?.replies.push({ event: id, timeNs: time, node, attempt });
  }
}

function isWrite({ name, data }: TraceEvent): boolean {
  if (name === "txn") return Array.isArray(data) && data.some((step) => Object(step)[0] !== "r");
  return name !== "read" && data !== null;
}
