/** Compares two traces in a separate worker, which ends after its reply, so that the runs' own workers stay free. */
import type { TraceFile } from "../model/indexing/served.ts";
import type { Answer, Ask } from "../model/wire.ts";
import type { Compared } from "./data.ts";

export function compareIn(worker: Worker, a: TraceFile, b: TraceFile, until: AbortSignal): Promise<Compared> {
  until.addEventListener("abort", () => worker.terminate(), { once: true });
  return new Promise((resolve, reject) => {
    worker.onerror = (event) => reject(new Error(event.message || "the background worker could not be started"));
    worker.onmessage = ({ data: answer }: MessageEvent<Answer>) => {
      worker.terminate();
      if (answer.type === "compared") resolve(answer.compared);
      else {
        reject(new Error(answer.type === "failed" ? answer.message : "the background worker sent an unexpected reply"));
      }
    };
    const ask: Ask = { type: "compare", a, b };
    worker.postMessage(ask);
  });
}
