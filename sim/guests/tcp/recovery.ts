/** The congestion window of a program's connection, from a timeout until no acknowledgement is missing. */
import { CongestionWindow, PACKET_BYTES } from "../../kernel/congestion-window.ts";

type Unacknowledged<Segment> = readonly { readonly segment: Segment; readonly bytes: number }[];

/** New data waits meanwhile. Each method returns the segments to retransmit now. */
export class Recovery<Segment extends { readonly seq?: number; urgent?: true }> {
  readonly #window = new CongestionWindow();
  /** The last segment that was retransmitted since the timeout. */
  #lastSeq = -1;
  #bytesInFlight = 0;

  onTimeout(open: Unacknowledged<Segment>): Segment[] {
    this.#window.onTimeout();
    this.#lastSeq = -1;
    return this.#fill(open);
  }

  onAcknowledged(open: Unacknowledged<Segment>, nowNs: number): Segment[] {
    const left = open.reduce((sum, { segment, bytes }) => sum + (segment.seq! <= this.#lastSeq ? bytes : 0), 0);
    this.#window.onAcknowledged(Math.ceil((this.#bytesInFlight - left) / PACKET_BYTES), nowNs);
    return this.#fill(open);
  }

  /** Small segments share a packet, and a large one is not divided. */
  #fill(open: Unacknowledged<Segment>): Segment[] {
    const due: Segment[] = [];
    this.#bytesInFlight = 0;
    for (const { segment, bytes } of open) {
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
