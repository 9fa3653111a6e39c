/**
 * Limits a connection's retransmissions by a congestion window, from a timeout until everything is acknowledged.
 * After a timeout it starts again at the oldest unacknowledged segment, and each acknowledgement lets further ones
 * follow.
 */
import { sumBy } from "../../data/sum.ts";
import { CongestionWindow, PACKET_BYTES } from "../../kernel/congestion-window.ts";

type Unacknowledged<Segment> = readonly { readonly segment: Segment; readonly bytes: number }[];

/** New data waits meanwhile. Each method returns the segments to retransmit now. */
export class Recovery<Segment extends { readonly seq?: number; urgent?: true }> {
  readonly #window = new CongestionWindow();
  /** The last segment that was retransmitted since the timeout. */
  #lastSeq = -1;
  #bytesInFlight = 0;

  onTimeout(unacknowledged: Unacknowledged<Segment>): Segment[] {
    this.#window.onTimeout();
    this.#lastSeq = -1;
    return this.#fill(unacknowledged);
  }

  onAcknowledged(unacknowledged: Unacknowledged<Segment>, nowNs: number): Segment[] {
    const stillInFlight = sumBy(unacknowledged, ({ segment, bytes }) => (segment.seq! <= this.#lastSeq ? bytes : 0));
    this.#window.onAcknowledged(Math.ceil((this.#bytesInFlight - stillInFlight) / PACKET_BYTES), nowNs);
    return this.#fill(unacknowledged);
  }

  /** Small segments share a packet, and a large one is not divided. */
  #fill(unacknowledged: Unacknowledged<Segment>): Segment[] {
    const due: Segment[] = [];
    this.#bytesInFlight = 0;
    for (const { segment, bytes } of unacknowledged) {
      if (segment.seq! > this.#lastSeq) {
        if (this.#bytesInFlight >= this.#window.packets * PACKET_BYTES) {
          // Linux acknowledges at once after a loss.
          for (const resent of due) resent.urgent = true;
          break;
        }
        due.push(segment);
        this.#lastSeq = segment.seq!;
      }
      this.#bytesInFlight += bytes;
    }
    return due;
  }
}
