/**
 * Whether a journal of another release began with the same input from the user. Each release derives its own checks,
 * times and faults from that input, so the derived texts cannot decide this.
 *
 * Since 0.20, a plan has a digest of the input, `given`. For an older journal, the input is recovered from its plan.
 */
import { parseDocument } from "yaml";
import { equal } from "../../data/equal.ts";
import { isRecord } from "../../data/is-record.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import type { SweepCell } from "../sweep/matrix.ts";
import { digestOf, isSameScenario, type JournalHeader } from "./journal.ts";

type Data = { readonly [key: string]: unknown };
type StoredPlan = JournalHeader["plan"];

const dataOf = (text: string): Data => parseDocument(text, { merge: true }).toJS({ maxAliasCount: -1 }) ?? {};

/**
 * A digest of a scenario's settings, its overrides and the contents of the files that it names. Layout and comments do
 * not count. Nor does `experiment.repeat`, because a sweep may be resumed with more seeds.
 */
export function digestOfInput(text: string, overrides: readonly Override[], files: readonly unknown[]): string {
  const { experiment, ...settings } = dataOf(text);
  const varied = isRecord(experiment) ? { ...experiment, repeat: undefined } : {};
  const set = overrides.flatMap(({ path, value }) => (path === "experiment.repeat" ? [] : [path, value]));
  return digestOf(JSON.stringify([{ ...settings, writtenBy: undefined }, varied, set, files]));
}

/** `stated` is the user's scenario with its overrides, and `unchecked` are the guarantees that today's plan skips. */
export function isSameHunt(
  begun: StoredPlan,
  plan: CampaignPlan,
  stated: string,
  unchecked: readonly string[],
): boolean {
  if ((begun.swarm === undefined) !== (plan.swarm === undefined)) return false;
  if (begun.given !== undefined) return begun.given === plan.given;
  if (begun.written && plan.written) return isSameScenario(begun.written.text, plan.written.text);
  if (!isSameScenario(begun.text, plan.text, { expect: undefined, guarantees: undefined })) return false;

  // A release adds the protocol's guarantees to the user's `expect`.
  const [earlier, today, users] = [begun.text, plan.text, stated].map(checksIn) as [Data, Data, Data];
  const isGuarantee = (name: string): boolean => name in today || unchecked.includes(name);
  const isUnchanged = (name: string): boolean => [users[name], today[name]].some((now) => equal(now, earlier[name]));
  return Object.keys({ ...earlier, ...users }).every((name) => (name in users ? isUnchanged : isGuarantee)(name));
}

function checksIn(text: string): Data {
  const { expect } = dataOf(text);
  return isRecord(expect) ? expect : {};
}

/** A sweep sets these in each cell, so that all cells cover the same period. */
const DERIVED_TIMES = new Set(["duration", "workload.from", "workload.until"]);

/** Whether a journal's cell has the settings that the user gives this cell, and otherwise only derived times. */
export function isSameCell(begun: SweepCell, given: SweepCell): boolean {
  const isGiven = ({ path }: Override): boolean => given.overrides.some((override) => override.path === path);
  const stated = begun.overrides.filter((override) => isGiven(override) || !DERIVED_TIMES.has(override.path));
  return given.overrides.every((override) => stated.some((other) => equal(other, override))) && stated.every(isGiven);
}
