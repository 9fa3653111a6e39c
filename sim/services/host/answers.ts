/** What the machines of a test last received, to compare with the exit codes of its commands. */
import type { Doubt } from "../../runtime/assertions.ts";

const NOTHING = { segmentNs: -1, resetNs: -1, servedNs: -1, acceptedNs: -1, errorNs: -1, status: 0 };
/** The request itself is wrong, or what it names is gone. A conflict or a rate limit is an ordinary result. */
const REJECTIONS = new Set([400, 401, 403, 404, 405]);

export class Answers {
  readonly #latest = new Map<string, typeof NOTHING>();

  #of(machine: string): typeof NOTHING {
    if (!this.#latest.has(machine)) this.#latest.set(machine, { ...NOTHING });
    return this.#latest.get(machine) as typeof NOTHING;
  }

  /** A FIN or an ACK may be left from an earlier command. */
  onSegment(machine: string, type: string, nowNs: number): void {
    if (type !== "FIN" && type !== "ACK") this.#of(machine)[type === "RST" ? "resetNs" : "segmentNs"] = nowNs;
  }

  onStatus(machine: string, status: number, nowNs: number): void {
    const latest = Object.assign(this.#of(machine), { status });
    latest[status >= 500 ? "errorNs" : "servedNs"] = nowNs;
    if (status < 500 && !REJECTIONS.has(status)) latest.acceptedNs = nowNs;
  }

  /** One call of a workload may well get only a 404. A final check that does has read no data. */
  rejectionSince(machine: string, ns: number): Doubt | undefined {
    const { servedNs, acceptedNs, status } = this.#of(machine);
    return servedNs > ns && acceptedNs <= ns ? { type: "status", status } : undefined;
  }

  since(machine: string, ns: number): { readonly doubt?: Doubt; readonly wasServed: boolean } {
    const { segmentNs, resetNs, servedNs, errorNs, status } = this.#of(machine);
    if (errorNs > ns && servedNs <= ns) return { doubt: { type: "status", status }, wasServed: false };
    if (resetNs > ns && segmentNs <= ns) return { doubt: { type: "refused" }, wasServed: false };
    return { wasServed: servedNs > ns && Math.max(errorNs, resetNs) <= ns };
  }
}
