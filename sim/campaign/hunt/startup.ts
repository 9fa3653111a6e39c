/** Ends a hunt whose services do not start. No fault comes before that, so further seeds would show nothing new. */
import type { RunResult } from "../../scenario/outcome/result.ts";

/** The expectations that are unknown if a process, a health check, a job or the test's `setup` never got going. */
const STARTUP = ["startup", "health", "jobs", "setup"];
/** One run may have been unlucky. */
const ATTEMPTS = 2;

export const hasNotStarted = ({ services, expectations }: RunResult): boolean =>
  services !== undefined && expectations.some(({ name, verdict }) => verdict === "unknown" && STARTUP.includes(name));

export const cannotStart = ({ runs, unstarted }: { runs: number; unstarted?: number | undefined }): boolean =>
  runs >= ATTEMPTS && unstarted === runs;
