/**
 * The cells of an experiment may name configuration files in `options.properties`, such as two versions of redis.conf.
 * The sweep's workers cannot read those, and its journal must not hold their passwords. So each file is *embedded*:
 * replaced by the options that it sets. An *axis* is one varied setting, and a *cell* is one combination of values.
 */
import { isMap } from "yaml";
import type { SettingsFinding } from "../../configuration/findings.ts";
import { PROPERTIES } from "../protocol/properties.ts";
import { ScenarioDocument } from "../reading/document.ts";
import { applyOverrides, type Override } from "../reading/overrides.ts";
import type { Axis, Experiment } from "../scenario.ts";
import { removeExperiment } from "./experiment.ts";

const OPTIONS = "options";
const SIZE_PATH = /^(nodes|roles)\b/;
const FILES_PATH = `${OPTIONS}.${PROPERTIES}`;

export interface Embedder {
  /** The scenario as the user wrote it, with the command line's overrides. */
  readonly written: () => ScenarioDocument;
  /** Replaces `options.properties` with the options that it sets. */
  readonly embed: (document: ScenarioDocument) => void;
}

/** The experiment with every file embedded. `first` is the document of the first cell, which is changed in place. */
export function withEmbeddedFiles(given: Experiment, first: ScenarioDocument, embedder: Embedder): Experiment {
  const firstNamesFile = first.yaml.hasIn([OPTIONS, PROPERTIES]) && namesFile(optionsIn(first));
  if (firstNamesFile) embedder.embed(first);

  const variesSize = given.axes.some(({ path }) => SIZE_PATH.test(path));
  const documents: ScenarioDocument[] = [];
  const settingsOf = (overrides: readonly Override[]): Override[] => {
    const document = embeddedDocument(overrides, embedder);
    documents.push(document);
    // A file may also decide the cluster's size, unless the experiment varies that itself.
    const sizes = variesSize ? [] : document.settings.decided;
    return [{ path: OPTIONS, value: optionsIn(document) }, ...sizes];
  };
  const axes = given.axes.map((axis) => embeddedAxis(axis, settingsOf));

  const findings: SettingsFinding[] = documents.flatMap(({ settings }) => settings.findings);
  const experiment = documents.length === 0 ? given : { ...given, text: withoutSizes(given.text, first), findings };
  const variesFiles = experiment.axes.some(({ path, override }) => path === FILES_PATH && override === undefined);
  if (!variesFiles) return { ...experiment, axes };

  // The axis of files has become an axis of the whole `options` map. An axis of one option must be applied after it.
  const sorted = [...axes.filter((axis) => !variesOneOption(axis)), ...axes.filter(variesOneOption)];
  const plots = experiment.plots.map((plot) => ({
    ...plot,
    by: plot.by.map((by) => (by === FILES_PATH ? OPTIONS : by)),
  }));
  return { ...experiment, axes: sorted, plots };
}

const variesOneOption = ({ path }: Axis): boolean => path.startsWith(`${OPTIONS}.`);

/**
 * Removes the cluster size that the first cell's files have set (`decided`), as it does not apply to the other cells.
 */
function withoutSizes(text: string, { settings: { decided } }: ScenarioDocument): string {
  if (decided.length === 0) return text;
  const document = new ScenarioDocument(text, "-");

  for (const keys of decided.map(({ path }) => path.split("."))) {
    if (document.yaml.hasIn(keys)) document.yaml.deleteIn(keys);
  }
  document.isOverridden = true;
  return document.text;
}

/** Replaces file names in an axis's values. `settingsOf` returns the options, then any size that the files decide. */
function embeddedAxis(axis: Axis, settingsOf: (overrides: readonly Override[]) => Override[]): Axis {
  const { path, override } = axis;
  if (override !== undefined) return axis;

  const values = axis.values.map((value) => {
    const { text, overrides } = value;
    const isFileChoice = path === FILES_PATH || (path === OPTIONS && namesFile(text));
    if (isFileChoice) {
      const settings = settingsOf([{ path, value: text }]);
      return { ...value, text: settings[0]!.value, ...(settings.length > 1 && { overrides: settings }) };
    }
    // A named cell has its settings in `overrides`.
    if (!overrides?.some((setting) => setting.path === OPTIONS && namesFile(setting.value))) return value;
    const settings = settingsOf(overrides);
    return { ...value, overrides: overrides.flatMap((setting) => (setting.path === OPTIONS ? settings : setting)) };
  });
  return { ...axis, path: path === FILES_PATH ? OPTIONS : path, values };
}

/** Whether `options`, which is JSON, names a configuration file. A connection string does not count. */
function namesFile(options: string): boolean {
  const named: unknown = Object(JSON.parse(options))[PROPERTIES];
  return [named].flat().some((entry) => typeof entry === "string" && !entry.includes("://"));
}

/** The scenario with these overrides applied and its files embedded. */
function embeddedDocument(overrides: readonly Override[], { written, embed }: Embedder): ScenarioDocument {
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
