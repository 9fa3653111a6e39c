/** A scenario that reproduces a public outage: the reported figures, and a second run with the fix. */
import { worst } from "../../check/verdict.ts";
import type { ScenarioFile } from "../file.ts";
import { readOtherwise, type Parse } from "./otherwise.ts";
import { quote } from "../values/quantities.ts";
import type { Reader } from "../reading/reader.ts";
import type { RunResult } from "../../result/result.ts";
import type { Incident } from "../scenario.ts";

/** Reads the incident, and loads the scenario again with its `cure`. The file must be valid. */
export function incidentOf({ incident }: ScenarioFile, reader: Reader, parse: Parse): Incident | undefined {
  if (incident === undefined) return undefined;
  const { date = "", source = "", reported: { note, ...figures } = {}, fitted = {}, differences } = incident;
  const { settings, scenario } = readOtherwise(reader, ["incident", "cure"], "with the fix", parse, (yaml) =>
    yaml.getIn(["incident", "cured"], true),
  );
  return {
    date,
    source,
    ...(note !== undefined && { note: String(note) }),
    reported: figures as Incident["reported"],
    ...(Object.keys(fitted).length > 0 && { fitted: fitted as Incident["fitted"] }),
    ...(differences !== undefined && { differences }),
    cure: settings,
    cured: scenario,
  };
}

const DATE = /^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/;

/** Warns about a malformed date. It is not an error, because the date is only printed. */
export function misdated({ incident }: ScenarioFile): string[] {
  const date = incident?.date;
  return date === undefined || DATE.test(date)
    ? []
    : [`\`incident.date\` is ${quote(date)}, which is not a date in the form 2020-11-02`];
}

/** Attaches the result of the run with the fix. The worse of the two verdicts counts. */
export function withCure(result: RunResult, incident: Incident, cured: RunResult): RunResult {
  const { date, source, note, reported, fitted, differences } = incident;
  return {
    ...result,
    verdict: worst([result.verdict, cured.verdict]),
    incident: {
      date,
      source,
      ...(note !== undefined && { note }),
      reported,
      ...(fitted !== undefined && { fitted }),
      ...(differences !== undefined && { differences }),
    },
    cured,
  };
}
