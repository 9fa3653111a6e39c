/** The JSON Schema of the `alerts` and `slo` fields of a run's result. */

const text = { type: "string" } as const;
const number = { type: "number", minimum: 0 } as const;
const list = (items: object): object => ({ type: "array", items });

function object(properties: { readonly [name: string]: object }, optional: readonly string[] = []): object {
  const required = Object.keys(properties).filter((name) => !optional.includes(name));
  return { type: "object", properties, required };
}

const detection = {
  anyOf: [object({ alert: text, afterNs: number }), { type: "null" }],
  description: "The first alert, and how long after the start it fired. Null if none did.",
};

const fired = {
  name: text,
  labels: { type: "object", additionalProperties: text },
  summary: text,
  pendingNs: number,
  firedNs: number,
  resolvedNs: { type: ["number", "null"], description: "Null if it was still firing at the end." },
  isFalseAlarm: { type: "boolean" },
  firesWithoutFaults: { const: true },
};

const symptoms = list({ enum: ["unavailable", "errors", "latency", "freshness"] });

const unknown = {
  description: "Set if the outage is neither caught nor missed: the rules that might have caught it.",
  ...object({ reason: { enum: ["cannot fire", "still pending"] }, rules: list(text) }),
};

const outage = {
  fromNs: number,
  untilNs: number,
  event: number,
  symptoms,
  detection,
  pending: text,
  unrelated: text,
  onRecovery: text,
  unknown,
};

export const alertsSchema: object = {
  description: "For a scenario with `alerts`: the alerts that fired, and how they relate to outages and faults.",
  ...object(
    {
      scrapeIntervalNs: number,
      minOutageNs: number,
      rules: list(text),
      canFire: number,
      blind: list(object({ name: text, lacks: list(text), unsupported: text }, ["unsupported"])),
      before: { enum: ["steady", "empty"] },
      fired: list(object(fired, ["summary", "firesWithoutFaults"])),
      outages: list(object(outage, ["pending", "unrelated", "onRecovery", "unknown"])),
      faults: list(object({ fault: { ...number, description: "A position in `faults`." }, fromNs: number, detection })),
    },
    ["canFire", "blind", "before"],
  ),
};

export const sloSchema: object = {
  description: "For a scenario with `slo`: the objective, and how many operations missed it.",
  ...object(
    { objective: number, windowNs: number, latencyNs: number, measuredNs: number, operations: number, bad: number },
    ["latencyNs"],
  ),
};
