/** What an event is about, where two runs differ in it: something that chance decides, a handler's doing, a fault, the end. */
import type { TraceEvent } from "../trace/event.ts";

/** `chance`: what is drawn from the seed. `effects`: what a handler or a client did. `fault`: a fault and what it does to nodes. */
export type DifferenceKind = "chance" | "effects" | "fault" | "end" | "encoding" | "state" | "verdict";

export interface Matter {
  readonly kind: DifferenceKind;
  /** A noun phrase, as in “the first difference is …”. */
  readonly what: string;
}

const chance = (what: string): Matter => ({ kind: "chance", what });
const byHandler: Matter = { kind: "effects", what: "a handler's behaviour" };
const byFault: Matter = { kind: "fault", what: "a fault's effect, target or timing" };
const theEnd: Matter = { kind: "end", what: "the end of the run" };

/** What decides that this event comes, and when. `nodes`: how many there are; endpoints beyond them are clients. */
export function matterOf(event: TraceEvent, nodes: number): Matter {
  switch (event.kind) {
    case "end":
      return theEnd;
    case "fault":
    case "faultEnd":
      return byFault;
    case "deliver":
    case "arrive":
    case "wait":
      return chance("a message's latency");
    case "drop":
    case "packetLoss":
      return event.fault >= 0 || event.reason === "cut" || event.reason === "down" ? byFault : chance("a message loss");
    case "timer":
      return chance("a timer's delay");
    case "synced":
      return chance("a disk sync's latency");
    case "invoke":
      return chance("the client workload");
    case "info":
      // A run that ends lets go of what its clients wait for, just before its last event.
      return event.reason === "end of run" ? theEnd : { kind: "effects", what: "an operation's outcome" };
    case "ok":
    case "fail":
      return { kind: "effects", what: "an operation's outcome" };
    case "send":
      return event.node >= nodes ? { kind: "effects", what: "a client request's target or timing" } : byHandler;
    default:
      return matterOfWorld(event);
  }
}

function matterOfWorld(event: TraceEvent): Matter {
  if (event.fault >= 0) return byFault;
  switch (event.kind) {
    case "boot":
      return chance("a node's boot");
    case "duplicate":
      return chance("a duplicated message");
    case "corrupt":
      return chance("a corrupted message");
    case "connect":
    case "disconnect":
      return chance("a disconnect or reconnect");
    case "diskError":
    case "damage":
      return chance("a disk's behaviour");
    case "crash":
    case "pause":
    case "resume":
      return event.reason === "" ? byFault : byHandler;
    default:
      return byHandler;
  }
}
