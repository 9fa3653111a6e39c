/**
 * Wording for alerts, shared by the report, the post-mortem and the replay. The user's Prometheus alerting rules are
 * evaluated during a run. Each outage is then *graded* by whether an alert caught it, and each alert by whether it
 * was a false alarm.
 *
 * A rule is *pending* while its condition holds but its `for` has not passed. It is *blind* if it cannot fire in this
 * run, for example because it reads a metric that the run lacks.
 */
import type { AlertGrades, BlindRule, Detection, FiredAlert, GradedOutage } from "../metrics/alerts/grade.ts";
import type { Symptom } from "../metrics/alerts/impact.ts";
import { formatDuration } from "../text/units.ts";

const SYMPTOMS: { readonly [Name in Symptom]: string } = {
  unavailable: "no operation succeeded",
  errors: "operations failed",
  latency: "operations were slower than the SLO",
  freshness: "the backlog was older than the SLO",
};

/** Labels that identify the scraped target, which adds nothing to a `node` label. */
const TARGET_LABELS = ["instance", "namespace", "pod", "kubernetes_pod_name", "strimzi_io_name"];

/** `NodeDown{node="n1"}`. It leaves out `job`, and the labels that only repeat the node. */
export function alertName({ name, labels }: FiredAlert): string {
  const isRedundant = (label: string): boolean =>
    label === "job" || ("node" in labels && TARGET_LABELS.includes(label));
  const shown = Object.entries(labels).filter(([label]) => !isRedundant(label));
  if (shown.length === 0) return name;

  const pairs = shown.map(([label, value]) => `${label}=${JSON.stringify(value)}`);
  return `${name}{${pairs.join(", ")}}`;
}

export function describeDetection(detection: Detection | null): string {
  if (detection === null) return "no alert fired";
  const { alert, afterNs } = detection;
  return afterNs === 0
    ? `${alert} fired at once or was already firing`
    : `${alert} fired after ${formatDuration(afterNs)}`;
}

/** `outage of 4 s (operations failed): no alert fired` */
export function describeOutage(outage: GradedOutage): string {
  const { fromNs, untilNs, symptoms, detection, pending, unrelated, onRecovery, unknown } = outage;
  // "No operation succeeded" is left out if there is a more specific symptom.
  const shown = symptoms.filter((symptom) => symptoms.length === 1 || symptom !== "unavailable");
  const title = `outage of ${formatDuration(untilNs - fromNs)} (${shown.map((symptom) => SYMPTOMS[symptom]).join("; ")})`;

  let grade = describeDetection(detection);
  // An alert that fired for one of these reasons did not catch the outage.
  if (onRecovery !== undefined) grade = `${onRecovery} fired only because the system recovered`;
  else if (unrelated !== undefined) grade = `${unrelated} would have fired without this fault too`;

  const notes = [grade];
  if (pending !== undefined) notes.push(`${pending} was only pending`);
  if (unknown !== undefined) notes.push(describeUnknown(unknown));
  return `${title}: ${notes.join("; ")}`;
}

const MOST_NAMED = 5;

function namesText(names: readonly string[]): string {
  const shown =
    names.length > MOST_NAMED ? [...names.slice(0, MOST_NAMED - 1), `${names.length - MOST_NAMED + 1} more`] : names;
  return shown.length < 2 ? shown.join("") : `${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`;
}

/** Why it is not known whether an alert would have caught an outage. */
export function describeUnknown({ reason, rules }: NonNullable<GradedOutage["unknown"]>): string {
  return reason === "cannot fire"
    ? `${namesText(rules)} might have caught it, but cannot fire in this run`
    : `${namesText(rules)} ${rules.length === 1 ? "was" : "were"} still pending when the run ended`;
}

/** Why a rule cannot fire in this run. */
export const describeBlind = ({ lacks, unsupported }: BlindRule): string => unsupported ?? `lacks ${namesText(lacks)}`;

export function describeAlert(alert: FiredAlert): string {
  const { firedNs, resolvedNs, isFalseAlarm, firesWithoutFaults, summary } = alert;
  const length = resolvedNs === null ? "until the end" : `for ${formatDuration(resolvedNs - firedNs)}`;
  // The rule's summary, on one line and without control characters.
  const note = summary === undefined ? "" : `: ${summary.replace(/[\s\p{Cc}]+/gu, " ").trim()}`;
  const falseAlarmNote = firesWithoutFaults === true ? ", with or without the faults" : ", without an outage";
  const why = isFalseAlarm ? falseAlarmNote : "";
  return `${alertName(alert)} fires ${length}${why}${note}`;
}

export function gradeOf({ detection, unknown }: GradedOutage): "caught" | "missed" | "unknown" {
  if (detection !== null) return "caught";
  return unknown === undefined ? "missed" : "unknown";
}

export interface AlertMoment {
  readonly timeNs: number;
  readonly kind: "missed" | "unknown" | "caught" | "alert" | "false alarm";
  readonly text: string;
}

/** Outages and alerts in order of time. */
export function alertMoments({ outages, fired }: AlertGrades): AlertMoment[] {
  const moments: AlertMoment[] = [
    ...outages.map((outage): AlertMoment => ({
      timeNs: outage.fromNs,
      kind: gradeOf(outage),
      text: describeOutage(outage),
    })),
    ...fired.map((alert): AlertMoment => ({
      timeNs: alert.firedNs,
      kind: alert.isFalseAlarm ? "false alarm" : "alert",
      text: describeAlert(alert),
    })),
  ];
  return moments.sort((a, b) => a.timeNs - b.timeNs);
}
