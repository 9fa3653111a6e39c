/**
 * Runs the failure that the same test or command last saved, before a new search. After a wrong fix, that answers in one
 * run, and the failure cannot be missed.
 *
 * A hidden file beside the failure has its shrunk and its original scenario, in the form in which the search ran them.
 * The failure's own file would not do, because it names modules by their paths, and leaves the guarantees implicit.
 */
import { savedRun, textForToday, type HuntedProtocol, type SavedRun } from "../../campaign/hunt/saved-run.ts";
import { isAborted } from "../../campaign/hunt/as-written.ts";
import type { Failure, Job, Outcome } from "../../campaign/jobs/job.ts";
import { builtin } from "../../platform/machine.ts";
import { VERSION } from "../../version.ts";
import { hashOfText } from "../files/record.ts";

interface SavedFailure {
  /** The name of the failure's scenario file. Deleting that file forgets the failure. */
  readonly file: string;
  readonly seed: number;
  /** The kind of run that found it, which shrinking and the report need. */
  readonly origin: Pick<Failure, "additional" | "longFault" | "isLarge">;
  readonly shrunk: SavedRun | undefined;
  readonly original: SavedRun;
}

/** A failure's scenarios. It lacks `shrunk` if shrinking was cut short. */
export interface FailureTexts {
  readonly shrunk: string | undefined;
  readonly original: string;
}

/** A saved failure that has occurred again. */
export interface Recurrence {
  /** Each failure's `walked` is the original scenario. */
  readonly outcome: Outcome;
  /** Set if the shrunk scenario still fails, so that it needs no shrinking. */
  readonly shrunk: string | undefined;
}

const isEnabled = (): boolean => process.env["SPLITBRAIN_LAST_FAILURE"] !== "0";

export class LastFailure {
  readonly #folder: string;
  readonly #path: string;
  readonly #hunted: HuntedProtocol;

  /** `identity` is equal for the same test or command, whatever its seed and its number of runs. */
  constructor(folder: string, identity: unknown, hunted: HuntedProtocol) {
    this.#folder = folder;
    this.#path = builtin("path").join(folder, `.splitbrain-last-${hashOfText(JSON.stringify([VERSION, identity]))}`);
    this.#hunted = hunted;
  }

  /** `file` is the path of the scenario that was written for it. */
  remember(file: string, seed: number, { additional, longFault, isLarge }: Failure, texts: FailureTexts): void {
    if (!isEnabled()) return;
    try {
      const saved: SavedFailure = {
        file: builtin("path").basename(file),
        seed,
        origin: { additional, longFault, isLarge },
        shrunk: texts.shrunk === undefined ? undefined : savedRun(texts.shrunk, this.#hunted),
        original: savedRun(texts.original, this.#hunted),
      };
      builtin("fs").writeFileSync(this.#path, JSON.stringify(saved));
    } catch {
      // That must not hide the failure. The next search finds it again.
    }
  }

  /** Runs the shrunk scenario, and then the original. If neither fails, it says why in one line. */
  async rerun(
    run: (job: Job) => Promise<Outcome | undefined> | Outcome,
    say: (line: string) => void,
  ): Promise<Recurrence | undefined> {
    const saved = this.#read();
    if (saved === undefined) return undefined;

    const { file, seed, origin, shrunk, original } = saved;
    let status = "was skipped, because the protocol's options, timeouts or assumptions have changed";
    for (const text of new Set([shrunk, original].filter((candidate) => candidate !== undefined))) {
      // The index keeps it out of the hunt's runs, and `recorded` leaves out the seed's other searches.
      const outcome = await run({ index: -1, seed, recorded: "fail", walked: text });
      if (outcome === undefined) return undefined;

      if (outcome.failures.length > 0) {
        const failures = outcome.failures.map((failure) => ({ ...failure, ...origin, walked: original ?? text }));
        return { outcome: { ...outcome, failures }, shrunk: text === shrunk ? text : undefined };
      }
      status = outcome.kind === "pass" ? "no longer fails" : "has no verdict now";
      // The other scenario would most likely hang too.
      if (isAborted(outcome)) break;
    }

    say(`The last saved failure (${builtin("path").join(this.#folder, file)}) ${status}. Searching as usual.`);
    return undefined;
  }

  /** The saved failure, with those of its scenarios that apply today. */
  #read() {
    if (!isEnabled()) return undefined;
    const { existsSync, readFileSync } = builtin("fs");
    const textOf = (run: SavedRun | undefined) => run && textForToday(run, this.#hunted);
    try {
      const saved: SavedFailure = JSON.parse(readFileSync(this.#path, "utf8"));
      if (!existsSync(builtin("path").join(this.#folder, saved.file))) return undefined;
      return { ...saved, shrunk: textOf(saved.shrunk), original: textOf(saved.original) };
    } catch {
      // There is none, it is damaged, or it has an option that the protocol no longer accepts.
      return undefined;
    }
  }
}
