import type { HuntResult } from "../../app/hunt/result.ts";
import { exitCodeOf, exitCodes } from "../exit.ts";

export function huntExitCode({ verdict, ended, outcomes }: HuntResult): number {
  if (ended === "interrupted") return exitCodes.interrupted;
  if (verdict !== "fail" && outcomes.error > 0) return exitCodes.internal;
  return exitCodeOf(verdict);
}
