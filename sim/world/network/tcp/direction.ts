/** The state of one direction of a TCP connection, at both of its ends. `connection.ts` has the rules. */
import type { Burst } from "../network.ts";
import { Backlog } from "./backlog.ts";
import { Sender } from "./sender.ts";

/** Positions count bytes of the stream. A timer is a handle of the event queue, or 0. */
export interface Direction {
  readonly from: number;
  readonly to: number;
  readonly sender: Sender;
  /** The messages that have been written to the stream, and not delivered yet. */
  readonly backlog: Backlog;
  /** The sending process. The kernel keeps sending what one wrote before it `ended`, unless the machine is `lost` too. */
  source: "running" | "ended" | "lost";

  // The sending end

  /** One timer serves for the probe, the retransmission and giving up. It fires at `retryAtNs`. */
  timer: number;
  retryAtNs: number;
  /** When the retransmission timeout is due. A probe may come before that. */
  timeoutAtNs: number;
  /** When the sender last had nothing outstanding, or had data acknowledged. Giving up counts from here. */
  lastProgressNs: number;
  /** When the latest data packet arrives. No later packet overtakes it. */
  lastArrivalNs: number;
  /** The packets that leave at one instant share one latency. */
  burst: Burst | undefined;
  /** The end of the last data that a fault may have delayed, and of the last that lost a packet. */
  delayedEnd: number;
  lostEnd: number;

  // The receiving end

  /** The highest number of a packet that has arrived, which is what an acknowledgement reports. */
  lastPacketSeen: number;
  lastDataSeenNs: number;
  highestByteSeen: number;
  unacknowledgedBytes: number;
  ackTimer: number;
  /** The receiver usually responds, so it delays an acknowledgement for its response to carry. */
  isInteractive: boolean;
}

export function newDirection(from: number, to: number, roundTripNs: number): Direction {
  return {
    from,
    to,
    sender: new Sender(roundTripNs),
    backlog: new Backlog(),
    source: "running",
    timer: 0,
    retryAtNs: 0,
    timeoutAtNs: 0,
    lastProgressNs: 0,
    lastArrivalNs: 0,
    burst: undefined,
    delayedEnd: 0,
    lostEnd: 0,
    lastPacketSeen: 0,
    lastDataSeenNs: -Infinity,
    highestByteSeen: 0,
    unacknowledgedBytes: 0,
    ackTimer: 0,
    isInteractive: false,
  };
}

export function copyDirection(direction: Direction): Direction {
  const { sender, backlog, burst } = direction;
  return { ...direction, sender: sender.copy(), backlog: backlog.copy(), burst: burst && { ...burst } };
}

export const isFullyAcknowledged = ({ sender }: Direction): boolean => sender.acknowledged === sender.written;

const hasUnsentData = ({ sender }: Direction): boolean => sender.sent < sender.written;

/** Whether a new message would have to wait behind the effects of a fault. */
export function isDelayed(direction: Direction): boolean {
  return direction.sender.acknowledged < direction.delayedEnd || hasUnsentData(direction);
}

/** Whether data waits because packets were lost: for a retransmission, or for the window that the loss has reduced. */
export function isStalledByLoss(direction: Direction): boolean {
  const { sender, lostEnd } = direction;
  if (sender.received < lostEnd) return true;

  const hasHadLoss = lostEnd > 0 || sender.isRecovering;
  return hasHadLoss && hasUnsentData(direction);
}
