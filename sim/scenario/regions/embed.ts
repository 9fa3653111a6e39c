/** Puts a table of regions in place of its file's name, so that traces, hunts and workers do not depend on the file. */
import { isMap, isScalar, isSeq, type Scalar } from "yaml";
import { InputError, misspelt, type Diagnostic } from "../reading/diagnostics.ts";
import type { ScenarioDocument, Source } from "../reading/document.ts";
import { quote } from "../values/quantities.ts";
import { CLOUDS, isCloud } from "./clouds.ts";
import { readRoundTrips } from "./read.ts";

type Files = (name: string) => string | undefined;

const SECTION = /^(network|experiment|question|incident)\b/;
/** The setting itself, and its values in experiments, questions and incidents. */
const PATHS = [
  /^(experiment\.cells\..+\.|question\.change\.|incident\.cure\.)?network\.regions$/,
  /^experiment\.vary\.network\.(regions\..+|.+\.regions)$/,
];
/** A zone may be called `regions`. */
const OF_ZONE = /\.zones\.regions$/;

export const isInline = (value: string): boolean => value.includes("\n");

/** Replaces each file name at one of the `PATHS` with its table, as CSV text. Returns the errors. */
export function embedRegions(document: ScenarioDocument, files: Files | undefined): Diagnostic[] {
  const embedBelow = (item: unknown, path: string, parentSource: Source): readonly Diagnostic[] => {
    if (path !== "" && !SECTION.test(path)) return [];
    const source = document.originOf(item) ?? parentSource;
    const childPath = (name: unknown): string => (path === "" ? String(name) : `${path}.${String(name)}`);

    if (isSeq(item)) return item.items.flatMap((child, at) => embedBelow(child, childPath(at), source));
    if (isMap(item)) {
      return item.items.flatMap(({ key, value }) =>
        embedBelow(value, childPath(key), document.originOf(key) ?? source),
      );
    }

    if (!isScalar(item) || typeof item.value !== "string") return [];
    const isFileName = !isCloud(item.value) && !isInline(item.value);
    const isRegionsSetting = PATHS.some((pattern) => pattern.test(path)) && !OF_ZONE.test(path);
    if (!isFileName || !isRegionsSetting) return [];

    document.isOverridden = true;
    return embed(item as Scalar<string>, source, files);
  };
  return [...embedBelow(document.root, "", document.source)];
}

function embed(scalar: Scalar<string>, source: Source, files: Files | undefined): readonly Diagnostic[] {
  const name = scalar.value;
  try {
    const text = name === "" ? undefined : files?.(name);
    if (text !== undefined) {
      scalar.value = readRoundTrips(name, text).toCsv();
      scalar.type = "BLOCK_LITERAL";
      return [];
    }
  } catch (error) {
    if (error instanceof InputError) return error.diagnostics;
    throw error;
  }

  // There is no such file. A name without a dot or a slash was probably meant as a bundled table.
  const [from = 0, to = 1] = scalar.range ?? [];
  const whyMissing = files === undefined ? "cannot be read here" : "was not found next to the scenario";
  const message = /[./\\]/.test(name)
    ? `the file ${quote(name)} ${whyMissing}`
    : misspelt(`there is no bundled table of regions called ${quote(name)}`, name, Object.keys(CLOUDS));
  return [source.diagnostic(from, to, message, "use aws, gcp, or a CSV file of round trips such as ./rtt.csv")];
}
