/**
 * The cells of an experiment may name configuration files. Workers cannot read those, and a journal must not hold their
 * passwords, so each such cell gets the options that its files set.
 */
import { isMap } from "yaml";
import type { SettingsFinding } from "../../configuration/findings.ts";
import { PROPERTIES } from "../protocol/properties.ts";
import { ScenarioDocument } from "../reading/document.ts";
import { applyOverrides, type Override } from "../reading/overrides.ts";
import type { Axis, Experiment } from "../scenario.ts";
import { removeExperiment } from "./experiment.ts";

const OPTIONS = "options";
const SIZE = /^(nodes|roles)\b/;
const FILES = `${OPTIONS}.${PROPERTIES}`;

export interface Embedder {
  /** The scenario as the user wrote it, with the command line's overrides. */
  readonly written: () => ScenarioDocument;
  /** Replaces `options.properties` with the options that it sets. */
  readonly embed: (document: ScenarioDocument) => void;
}

/** `first` is the document of the first cell, which gets its options too. */
export function withEmbeddedFiles(given: Experiment, first: ScenarioDocument, embedder: Embedder): Experiment {
  if (first.yaml.hasIn([OPTIONS, PROPERTIES]) && namesFile(optionsIn(first))) embedder.embed(first);
  const variesSize = given.axes.some(({ path }) => SIZE.test(path));
  const read: ScenarioDocument[] = [];
  const settingsOf = (overrides: readonly Override[]): Override[] => {
    const document = embedded(overrides, embedder);
    read.push(document);
    return [{ path: OPTIONS, value: optionsIn(document) }, ...(variesSize ? [] : document.settings.decided)];
  };
  const axes = given.axes.map((axis) => embeddedAxis(axis, settingsOf));
  const findings: SettingsFinding[] = read.flatMap(({ settings }) => settings.findings);
  const experiment = read.length === 0 ? given : { ...given, text: withoutSizes(given.text, first), findings };
  if (!experiment.axes.some(({ path, override }) => path === FILES && override === undefined))
    return { ...experiment, axes };
  // That axis now sets all options, so the axes of single options must be applied after it.
  const sorted = [...axes.filter((axis) => !isOfOption(axis)), ...axes.filter(isOfOption)];
  const plots = experiment.plots.map((plot) => ({ ...plot, by: plot.by.map((by) => (by === FILES ? OPTIONS : by)) }));
  return { ...experiment, axes: sorted, plots };
}

const isOfOption = ({ path }: Axis): boolean => path.startsWith(`${OPTIONS}.`);

/** The size that the first cell's file has decided is not the other cells'. */
function withoutSizes(text: string, { settings: { decided } }: ScenarioDocument): string {
  if (decided.length === 0) return text;
  const document = new ScenarioDocument(text, "-");
  for (const keys of decided.map(({ path }) => path.split(".")))
    if (document.yaml.hasIn(keys)) document.yaml.deleteIn(keys);
  document.isOverridden = true;
  return document.text;
}

/** `settingsOf` returns the options, and then any size that the files decide. */
function embeddedAxis(axis: Axis, settingsOf: (overrides: readonly Override[]) => Override[]): Axis {
  const { path, override } = axis;
  if (override !== undefined) return axis;
  const values = axis.values.map((value) => {
    const { text, overrides } = value;
    if (path === FILES || (path === OPTIONS && namesFile(text))) {
      const own = settingsOf([{ path, value: text }]);
      return { ...value, text: own[0]!.value, ...(own.length > 1 && { overrides: own }) };
    }
    if (!overrides?.some((one) => one.path === OPTIONS && namesFile(one.value))) return value;
    const own = settingsOf(overrides);
    return { ...value, overrides: overrides.flatMap((one) => (one.path === OPTIONS ? own : one)) };
  });
  return { ...axis, path: path === FILES ? OPTIONS : path, values };
}

/** `options` is JSON. A connection string is no file. */
function namesFile(options: string): boolean {
  const named: unknown = Object(JSON.parse(options))[PROPERTIES];
  return [named].flat().some((one) => typeof one === "string" && !one.includes("://"));
}

function embedded(overrides: readonly Override[], { written, embed }: Embedder): ScenarioDocument {
  const document = written();
  removeExperiment(document);
  applyOverrides(document, overrides);
  embed(document);
  return document;
}

function optionsIn(document: ScenarioDocument): string {
  const options = document.resolve(document.yaml.get(OPTIONS, true));
  return JSON.stringify(isMap(options) ? options.toJS(document.yaml) : {});
}
