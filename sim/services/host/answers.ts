/** What the machines of a test last received, to compare with the exit codes of its commands. */
import type { Doubt } from "../../runtime/assertions.ts";

const NOTHING = { segmentNs: -1, resetNs: -1, servedNs: -1, errorNs: -1, status: 0 };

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
    Object.assign(this.#of(machine), status >= 500 ? { errorNs: nowNs, status } : { servedNs: nowNs });
  }

  since(machine: string, ns: number): { readonly doubt?: Doubt; readonly wasServed: boolean } {
    const { segmentNs, resetNs, servedNs, errorNs, status } = this.#of(machine);
    if (errorNs > ns && servedNs <= ns) return { doubt: { type: "status", status }, wasServed: false };
    if (resetNs > ns && segmentNs <= ns) return { doubt: { type: "refused" }, wasServed: false };
    return { wasServed: servedNs > ns && Math.max(errorNs, resetNs) <= ns };
  }
}
