/** Ends a hunt whose services do not start. No fault comes before that, so further seeds would show nothing new. */

/** One run may have been unlucky. */
const ATTEMPTS = 2;

export const cannotStart = ({ runs, unstarted }: { runs: number; unstarted?: number | undefined }): boolean =>
  runs >= ATTEMPTS && unstarted === runs;
