/** The JSON Schema of a result's `configuration`. */
import type { Configuration } from "../result/configuration.ts";
import type { FieldsOf } from "./schema-fields.ts";

const text = { type: "string" } as const;
const count = { type: "integer", minimum: 0 } as const;
const flag = { type: "boolean" } as const;
const value = { type: ["string", "number", "boolean"] } as const;

const listOf = (properties: object, required: readonly string[], description: string) => ({
  type: "array",
  items: { type: "object", properties, required },
  description,
});

const FINDINGS: Record<Configuration["findings"][number]["type"], true> = {
  ignored: true,
  unread: true,
  fixed: true,
  listed: true,
  include: true,
  services: true,
  chart: true,
  member: true,
  size: true,
};

export const configurationSchema = {
  type: "object",
  description: "For a preset and for Kafka: the real system's configuration that was simulated.",
  required: ["system", "cluster", "settings", "findings"],
  properties: {
    system: text,
    cluster: listOf({ role: text, count }, ["role", "count"], "The nodes at the start."),
    racks: listOf({ dataCentre: text, rack: text, count }, ["dataCentre", "rack", "count"], "Cassandra's nodes."),
    client: { ...text, description: "The real client that the clients behave like." },
    settings: listOf(
      { option: text, name: text, value, default: value, isDefault: flag, file: text, line: count },
      ["option", "name", "value", "isDefault"],
      "Every setting. One without a file is a default, or follows from the others.",
    ),
    findings: listOf(
      {
        type: { enum: Object.keys(FINDINGS) },
        file: text,
        line: count,
        name: text,
        remedy: text,
        node: text,
        role: text,
        count,
        simulated: count,
        isComplete: flag,
        isStated: flag,
      },
      ["type", "file", "line"],
      "What was not read from the files, or not as they have it. The remarks repeat these.",
    ),
    sizesAt: {
      type: "object",
      additionalProperties: { type: "object", properties: { file: text, line: count }, required: ["file", "line"] },
      description: "By role: where its number of nodes is given.",
    },
    unknownFiles: listOf(
      {
        file: text,
        resources: { type: "array", items: text },
        problem: { type: "object", properties: { line: count, text } },
      },
      ["file", "resources"],
      "The files that were not understood, with the kinds of their Kubernetes resources.",
    ),
    conflicts: { type: "array", items: text, description: "The settings that have several values in the files." },
    unmodelled: {
      type: "array",
      items: text,
      description: "The settings that matter under faults, and have no model.",
    },
    weakening: {
      type: "object",
      additionalProperties: text,
      description: "The settings that can weaken durability, and are not modelled.",
    },
  } satisfies FieldsOf<Configuration>,
};
