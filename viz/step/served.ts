/** The user's own modules, which `splitbrain view` serves and, with `--live`, replaces after each save. */
import type { CarriedModule } from "../model/navigation/carried.ts";

export interface Served {
  /** Changes with each save. */
  readonly revision: number;
  /** The last ones that loaded. */
  readonly modules: readonly CarriedModule[];
  /** Why the latest save did not load, with file and line. */
  readonly problem?: string | undefined;
}

/** The server adds a `meta` element of this name to the page, and answers at these paths. */
export const SERVED = {
  meta: "splitbrain-modules",
  // oxlint-disable-next-line id-denylist -- The constant is exported, and the server reads this key.
  all: "modules.json",
  revision: "revision.json",
} as const;
const POLL_MS = 250;

let served: Served | undefined;

const get = (path: string): Promise<any> =>
  fetch(`./${path}`)
    .then((response) => response.json())
    .catch(() => undefined);

export async function loadServed(): Promise<void> {
  if (document.querySelector(`meta[name=${SERVED.meta}]`) !== null) served = (await get(SERVED.all)) ?? served;
}

export const allServedModules = (): readonly CarriedModule[] => served?.modules ?? [];

/** Those that a scenario's text names. */
export const servedModules = (source: string): CarriedModule[] =>
  served?.modules.filter(({ name }) => source.includes(name)) ?? [];

/** Calls `onSave` after each save, and at once if the present files have an error. */
export async function watchServed(
  onSave: (problem: string | undefined) => unknown,
  closed: AbortSignal,
): Promise<void> {
  if (served === undefined) return;
  if (served.problem !== undefined) onSave(served.problem);
  while (!closed.aborted) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    const revision = document.hidden ? undefined : await get(SERVED.revision);
    if (revision === undefined || revision === served.revision) continue;
    await loadServed();
    if (!closed.aborted) await onSave(served.problem);
  }
}
