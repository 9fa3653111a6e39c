/** Ctrl-C reaches the whole process group and ends esbuild's child process, but a hunt still has its failure to bundle. */
import type * as Esbuild from "esbuild";

const hasEnded = (error: unknown): boolean =>
  /service (was stopped|is no longer running)|EPIPE/.test(String((error as Partial<Error> | null)?.message));

/** Calls esbuild, and again with a new child process if the old one has ended. */
export function restarting<Result>(esbuild: Pick<typeof Esbuild, "stop">, call: () => Result): Result {
  const retry = (error: unknown): Result => {
    if (!hasEnded(error)) throw error;
    void esbuild.stop();
    return call();
  };
  try {
    const result = call();
    return result instanceof Promise ? (result.catch(retry) as Result) : result;
  } catch (error) {
    return retry(error);
  }
}
