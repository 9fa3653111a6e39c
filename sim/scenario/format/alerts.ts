/** `alerts`, `monitoring` and `slo`. */
import { ms, seconds } from "../../kernel/time.ts";
import { exporters } from "../../metrics/series/exporters/index.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { FieldsShape, FileShape } from "../reading/shape.ts";

export const monitoringDefaults = { scrapeInterval: seconds(1), minOutage: seconds(1), minErrorRatio: 0.05 } as const;

// Durations and expressions follow Prometheus's syntax, so sim/scenario/alerts reads them.
const ruleFields: FieldsShape["fields"] = {
  alert: { type: "text", summary: "The alert's name." },
  record: { type: "text", summary: "For a recording rule: the name of the series that it writes." },
  expr: { type: "scalar", summary: "A PromQL expression." },
  for: { type: "scalar", summary: "How long the expression must return a series before its alert fires. Default: 0s." },
  keep_firing_for: {
    type: "scalar",
    summary: "How long an alert keeps firing after the expression stops returning it.",
  },
  labels: { type: "anything", summary: "Labels to add." },
  annotations: { type: "anything", summary: "Annotations. The report shows `summary`." },
};

const group: FieldsShape = {
  type: "fields",
  noun: "key of a rule group",
  required: ["name", "rules"],
  fields: {
    name: { type: "scalar", summary: "The group's name." },
    interval: { type: "scalar", summary: "How often its rules are evaluated. Default: the scrape interval." },
    query_offset: { type: "scalar", summary: "Its rules query the data of this much earlier. Default: 0s." },
    limit: { type: "integer", min: 0, summary: "A rule that gives more alerts or series fails. Default: 0, no limit." },
    partial_response_strategy: { type: "text", summary: "A setting of Thanos. It has no effect." },
    labels: { type: "anything", summary: "Labels to add to every rule." },
    rules: {
      type: "list",
      summary: "Alerting and recording rules, with the keys above.",
      of: {
        type: "fields",
        noun: "key of a rule",
        fields: ruleFields,
        required: ["expr"],
        oneOf: [["alert", "record"]],
      },
    },
  },
};

export const alerts: FileShape = {
  type: "oneOrMany",
  summary:
    "Prometheus rules to evaluate and grade: the path of a rule file, a rule such as { name, expr, for }, or a list of these.",
  of: {
    type: "either",
    scalar: { type: "text", summary: "The path of a Prometheus rule file, relative to the scenario." },
    map: {
      type: "fields",
      noun: "key of a rule",
      oneOf: [["name", "alert", "record", "groups"]],
      fields: {
        name: { type: "text", summary: "The alert's name. The same as `alert`." },
        ...ruleFields,
        groups: { type: "list", of: group, summary: "The content of a rule file." },
      },
    },
  },
};

export const monitoring: FileShape = {
  type: "fields",
  summary: "How the run is scraped, and what counts as an outage when alerts are graded.",
  aliases: { scrape_interval: "scrapeInterval" },
  fields: {
    exporter: {
      type: "choice",
      of: Object.keys(exporters),
      summary:
        "Adds the series, labels and job of a real system: etcd for raft, kafka, or postgres or redis for primary-backup.",
    },
    labels: { type: "anything", summary: "Target labels to add or replace, such as { job: my-etcd, cluster: prod }." },
    ignore: { type: "oneOrMany", of: { type: "text" }, summary: "The names of rules to leave out." },
    before: {
      type: "choice",
      of: ["steady", "empty"],
      default: "steady",
      summary: "What ranges and offsets find before the run: a healthy and steady system, or no samples.",
    },
    scrapeInterval: {
      type: "duration",
      min: ms(1),
      default: monitoringDefaults.scrapeInterval,
      summary: "The time between scrapes, and between rule evaluations.",
    },
    minOutage: {
      type: "duration",
      min: ms(1),
      default: monitoringDefaults.minOutage,
      summary: "The shortest outage that needs an alert.",
    },
    minErrorRatio: {
      type: "ratio",
      default: monitoringDefaults.minErrorRatio,
      summary: "The share of operations that must be bad for a partial outage.",
    },
  },
};

export function slo(protocol: AnyProtocol | undefined): FileShape {
  const ages = Object.entries(protocol?.metrics ?? {})
    .filter(([, { unit, field, derivedBy }]) => unit === "duration" && field !== undefined && derivedBy === undefined)
    .map(([name]) => name);
  const summary = "One of the protocol's duration metrics, such as queue.age.";
  return {
    type: "fields",
    summary: "A service level objective. The report gives the error budget that the run spent.",
    required: ["objective"],
    aliases: { availability: "objective", target: "objective" },
    fields: {
      objective: { type: "ratio", summary: "The share of operations that must be good, such as 99.9%." },
      window: { type: "scalar", summary: "The period that the error budget covers. Default: 30d." },
      latency: { type: "duration", min: 1, summary: "An operation that takes longer is bad, even if it succeeds." },
      freshness: {
        type: "fields",
        summary: "Counts the time in which a backlog is too old as an outage. It does not spend error budget.",
        required: ["metric", "within"],
        fields: {
          metric: { type: "event", noun: "duration metric", ...(protocol && { of: ages }), summary },
          within: { type: "duration", min: 1, summary: "The limit on its value." },
        },
      },
    },
  };
}
