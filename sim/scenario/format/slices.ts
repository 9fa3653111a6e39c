/** `slices`: parts of the workload that get their own figures. */
import type { FileShape } from "../reading/shape.ts";

export const slices: FileShape = {
  type: "map",
  summary:
    "Named parts of the workload with their own latency, availability, throughput and staleness, as in " +
    "`latency.p50@europe`. Each region that has clients is a slice already.",
  values: {
    type: "fields",
    noun: "key of a slice",
    fields: {
      clients: { type: "ends", summary: "A client, zone(eu), or a list of these. Default: all clients." },
      between: {
        type: "window",
        summary: "When the operations were invoked: [5s, 10s]. Default: any time after the warm-up.",
      },
    },
  },
};
