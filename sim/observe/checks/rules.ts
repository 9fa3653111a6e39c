import type { Run } from "../../run/run.ts";
import { SuspectRules } from "../warnings/suspect-rules.ts";
import type { Observer } from "../../run/observer.ts";

/** Real processes call their rules where this process cannot see it. */
export const observeRules = ({ scenario, options }: Run): Observer =>
  options.host === undefined ? new SuspectRules(scenario.protocol) : {};
