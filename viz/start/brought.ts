/**
 * Identifies the files that the user opens in the page ("brings"). The page sends a `BringAsk` to a worker for each,
 * and gets a `Brought`: a trace, a scenario, a history or a problem. All types here survive a structured clone.
 */
import type { HistoryData } from "../history/data.ts";
import type { CarriedModule } from "../model/navigation/carried.ts";
import type { ScenarioText } from "../model/wire.ts";

export interface BringAsk {
  readonly type: "bring";
  readonly file: File;
  /** The other files that were opened with it. A scenario may name tables among them. */
  readonly beside: readonly File[];
  /** Protocols and models that the page has. */
  readonly modules: readonly CarriedModule[];
}

/** Why something cannot be opened, and what would open it. */
export interface Problem {
  readonly title: string;
  readonly message: string;
  /** The text of a scenario that has input errors, so that the user can fix it in the page. */
  readonly scenario?: ScenarioText | undefined;
}

export type Brought =
  | { readonly type: "trace"; readonly trace: Blob }
  /** `used`: the names of the other files that it refers to, which are now inlined in its text. */
  | { readonly type: "scenario"; readonly scenario: ScenarioText; readonly used: readonly string[] }
  | { readonly type: "history"; readonly history: HistoryData }
  | ({ readonly type: "problem" } & Problem);

/**
 * Asks a worker what each file is, in order. A file that cannot be opened by itself is left out if a scenario uses it.
 * Returns undefined if the user has navigated away meanwhile.
 */
export async function bring(
  files: readonly File[],
  modules: readonly CarriedModule[],
  worker: Worker,
  cancelled: AbortSignal,
): Promise<readonly (readonly [file: File, brought: Brought])[] | undefined> {
  const brought: [File, Brought][] = [];
  const ended = new Promise<undefined>((resolve) =>
    cancelled.addEventListener("abort", () => resolve(undefined), { once: true }),
  );
  try {
    for (const file of files) {
      const answer = await Promise.race([
        answerOf(worker, { type: "bring", file, beside: files.filter((other) => other !== file), modules }),
        ended,
      ]);
      if (answer === undefined) return undefined;
      brought.push([file, answer]);
    }
    const used = brought.flatMap(([, result]) => (result.type === "scenario" ? result.used : []));
    return brought.filter(([{ name }, result]) => result.type !== "problem" || !used.includes(name));
  } finally {
    worker.terminate();
  }
}

function answerOf(worker: Worker, ask: BringAsk): Promise<Brought> {
  return new Promise((resolve) => {
    worker.onmessage = ({ data }: MessageEvent<Brought>) => resolve(data);
    worker.onerror = (event) =>
      resolve({
        type: "problem",
        title: `${ask.file.name} could not be read`,
        message: event.message || "The background worker could not be started.",
      });
    worker.postMessage(ask);
  });
}
