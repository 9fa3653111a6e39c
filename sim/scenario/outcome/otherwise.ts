/**
 * Reads a scenario a second time with some settings changed, for a second run to compare with: an incident with its
 * fix, or a question with its `change`. Errors of that second reading are reported at the changed settings.
 */
import {
  isMap,
  isScalar,
  LineCounter,
  parseDocument,
  stringify,
  visit,
  type Document,
  type Node,
  type Scalar,
} from "yaml";
import { type Diagnostic, InputError } from "../reading/diagnostics.ts";
import { ScenarioDocument } from "../reading/document.ts";
import type { Override } from "../reading/overrides.ts";
import type { Reader } from "../reading/reader.ts";
import type { Scenario } from "../scenario.ts";
import { found, type Spot } from "../reading/spot.ts";
import { keysDroppedBy } from "../derived.ts";

/** Reads a text with overrides. */
export type Parse = (text: string, overrides: readonly Override[]) => Scenario;

/** Reports an error unless the value at `path` in the file is absent or a non-empty map of settings. */
export function checkSettings(reader: Reader, path: string): void {
  const settings = reader.at(path);
  if (settings === undefined || (isMap(settings.node) && settings.node.items.length > 0)) return;
  reader.report(
    settings,
    `expected a map from setting paths to values, such as { options.preVote: true }, found ${found(settings)}`,
  );
}

/**
 * Parses the scenario with the settings at `path`, such as `["question", "change"]`, applied, and with the expectations
 * that `expect` returns. `what` prefixes each error, as in "with the change". The file itself must be valid.
 */
export function readOtherwise(
  reader: Reader,
  path: readonly [string, string],
  what: string,
  parse: Parse,
  expect: (yaml: Document) => unknown,
): { readonly settings: readonly Override[]; readonly scenario: Scenario } {
  const document = new ScenarioDocument(reader.document.text, reader.document.source.file);
  const { yaml } = document;
  const settings = settingsIn(yaml.getIn(path, true));
  const expected = expect(yaml);
  for (const key of keysDroppedBy("secondRun")) yaml.delete(key);
  if (expected !== undefined) yaml.set("expect", expected);
  try {
    return { settings, scenario: parse(yaml.toString({ lineWidth: 0 }), settings) };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    for (const diagnostic of error.diagnostics) {
      reader.report(spotOfError(diagnostic, reader, path.join(".")), `${what}: ${diagnostic.message}`, diagnostic.hint);
    }
    throw new InputError(reader.diagnostics);
  }
}

/** Where to report a diagnostic: at a setting's key or value if that is invalid, and otherwise at the whole map. */
function spotOfError({ file, line, column }: Diagnostic, reader: Reader, at: string): Spot {
  const settings = reader.spotOf(at);
  const items = isMap(settings.node) ? settings.node.items : [];
  // The settings are applied like `--set` flags, so their diagnostics name `--set` as the file.
  const setting = items.find(({ key }) => isScalar(key) && file.startsWith(`--set ${String(key.value)}=`));
  if (setting === undefined) return settings;
  const path = String((setting.key as Scalar).value);
  const valueColumn = line === 1 ? column - `${path}=`.length : column;
  return reader.below(
    settings,
    valueColumn <= 0 ? setting.key : partAt(setting.value as Node, line, valueColumn),
    path,
  );
}

const flowText = (value: unknown): string => stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trim();

function nodesOf(root: Node | null): Node[] {
  const nodes: Node[] = [];
  visit(root, { Node: (_, node) => void nodes.push(node) });
  return nodes;
}

/** The innermost node of a value at a position in its `flowText`, which has the same nodes in another layout. */
function partAt(value: Node, line: number, column: number): Node {
  const lineCounter = new LineCounter();
  const copies = nodesOf(parseDocument(flowText(value), { lineCounter }).contents);
  const offset = (lineCounter.lineStarts[line - 1] ?? 0) + column - 1;
  const index = copies.findLastIndex(({ range }) => range && range[0] <= offset && offset < range[1]);
  return nodesOf(value)[index] ?? value;
}

function settingsIn(settings: unknown): Override[] {
  if (!isMap(settings)) return [];
  return settings.items.flatMap(({ key, value }) =>
    isScalar(key) ? [{ path: String(key.value), value: flowText(value) }] : [],
  );
}
