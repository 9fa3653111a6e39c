/** `date`: the day on which a run of services starts, at midnight in UTC. */
import type { AnyProtocol } from "../../protocol.ts";
import type { ScenarioDocument } from "../reading/document.ts";
import { applyOverrides } from "../reading/overrides.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import { loaderOf } from "./config.ts";

export const DEFAULT_DATE = "2025-01-01";
export const DEFAULT_EPOCH_MS = Date.parse(DEFAULT_DATE);

/** Replaces `today` with the next midnight, so that whatever stores the scenario's text repeats on any later day. */
export function pinDate(document: ScenarioDocument, protocol: () => AnyProtocol | undefined): void {
  const value = document.yaml.get("date") === "today" ? loaderOf(protocol())?.tomorrow : undefined;
  if (value !== undefined) applyOverrides(document, [{ path: "date", value }]);
}

/** Nanoseconds since 1970 must be positive and fit into 63 bits, also after a clock's jump. */
export function checkDate(date: string | undefined, reader: Reader): void {
  if (date === undefined) return;
  const [, year = 0, month = 0] = /^(\d{4})-(0[1-9]|1[0-2])-\d\d$/.exec(date)?.map(Number) ?? [];
  // Date.parse takes 30 February for a day in March.
  if (year >= 1971 && year < 2200 && Date.parse(date) < Date.UTC(year, month)) return;
  reader.report(reader.spotOf("date"), `${quote(date)} is not a day from 1971 to 2199`, "write 2026-06-01, or `today`");
}
