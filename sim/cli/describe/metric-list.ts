/** `splitbrain list metrics`: one screen of the usual ones, or all that a protocol has. */
import { protocols } from "../../../protocols/index.ts";
import { COMMON_METRICS, metricsFor } from "../../metrics/index.ts";
import type { Listed } from "../../reference/entry.ts";
import type { Registry } from "../../scenario/load.ts";
import { fullProtocolName } from "../../scenario/protocol/protocol-names.ts";
import { suggestedMetrics } from "../../scenario/protocol/suggested-metrics.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import { UsageError } from "../exit.ts";

const registry: Registry = protocols;

/* oxlint-disable id-denylist -- The `list` command reads the fields `all` and `own`. */
interface MetricList {
  readonly all: readonly Listed[];
  readonly usual: readonly Listed[];
  /** One figure of each metric that the protocol declares. */
  readonly own: readonly string[];
}

function listOf(metrics: readonly Listed[], declared: readonly string[]): MetricList {
  return { all: metrics, usual: metrics.filter(({ name }) => COMMON_METRICS.includes(name)), own: declared };
}
/* oxlint-enable id-denylist */

/** The metrics of the bundled protocol `given`, or without one, those of the catalogue. */
export function metricList(catalogue: readonly Listed[], given: string | undefined): MetricList {
  if (given === undefined) return listOf(catalogue, []);

  const names = Object.keys(registry);
  const full = fullProtocolName(given, names);
  if (!names.includes(full)) {
    throw new UsageError(
      `there is no bundled protocol '${given}'${didYouMean(given, names)}`,
      "Run `splitbrain list protocols` to see them.",
    );
  }

  const protocol = registry[full]!;
  const infos = metricsFor(protocol);
  const metrics = suggestedMetrics(protocol).map((name) => ({ name, summary: infos[name]!.summary }));
  const declared = Object.keys(protocol.metrics ?? {}).flatMap(
    (family) =>
      ["sum", "max", "count"].map((statistic) => `${family}.${statistic}`).find((name) => name in infos) ?? [],
  );
  return listOf(metrics, declared);
}
