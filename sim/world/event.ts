import type { RequestTimer } from "../runtime/requests/requester.ts";
import type { Insistence } from "./config.ts";
import type { CardEvent } from "./network/cards.ts";
import type { TcpEvent } from "./network/tcp/connection.ts";
import type { UserTimeout } from "./network/tcp/transport.ts";
import type { ConnectionEvent } from "./network/connection.ts";
import type { Flight } from "./network/message.ts";
import type { SupervisorEvent } from "./node/supervisor.ts";

/** What the kernel's queue holds: plain and immutable, so that copies of a world may share it. */
export type WorldEvent =
  /** A message arrives. */
  | Flight
  /** What arrives is corrupt, and its checksum tells. */
  | { readonly type: "corrupt"; readonly flight: Flight; readonly fault: number }
  | ConnectionEvent
  | TcpEvent
  | UserTimeout
  | CardEvent
  | SupervisorEvent
  | { readonly type: "timer"; readonly node: number; readonly timer: string; readonly serial: number }
  | { readonly type: "synced"; readonly node: number; readonly cause: number }
  /** A node hears of what found no space on its disk. */
  | { readonly type: "diskError"; readonly node: number }
  | { readonly type: "served"; readonly node: number; readonly serial: number }
  | { readonly type: "arrival"; readonly client: number; readonly extraFor?: number }
  | { readonly type: "insist"; readonly insistence: Insistence }
  | RequestTimer
  | { readonly type: "timeout"; readonly client: number; readonly operation: number }
  | { readonly type: "fault"; readonly index: number; readonly occurrence: number; readonly cause: number; readonly emitter?: number }
  | { readonly type: "faultStep"; readonly fault: number; readonly step: number }
  /** Of the whole fault, or for one node that it lay in wait for. */
  | { readonly type: "faultEnd"; readonly fault: number; readonly node?: number }
  | { readonly type: "ambush"; readonly node: number; readonly fault: number; readonly cause: number }
  /** What clogs held goes on, where nobody clogs its way any more. */
  | { readonly type: "release" }
  | { readonly type: "settle" }
  /** The step of an explicit schedule at this position is due. */
  | { readonly type: "step"; readonly index: number }
  /** Everything is looked at for the last time. */
  | { readonly type: "lastLook" };
