/** Puts the content of rule files in place of their names, so that a trace or a hunt does not depend on the files. */
import { isMap, isScalar, isSeq, YAMLSeq, type Node } from "yaml";
import { InputError, type Diagnostic } from "../reading/diagnostics.ts";
import { parse, Source, type ScenarioDocument } from "../reading/document.ts";
import { quote } from "../values/quantities.ts";

type Files = (name: string) => string | undefined;

/** Returns what was wrong with the files. */
export function embedRuleFiles(document: ScenarioDocument, files: Files | undefined): Diagnostic[] {
  const { root } = document;
  const pair = isMap(root) ? root.items.find(({ key }) => isScalar(key) && key.value === "alerts") : undefined;
  if (pair === undefined) return [];
  const mistakes: Diagnostic[] = [];
  const outer = document.originOf(pair.value) ?? document.source;
  const embed = (item: unknown): unknown[] => {
    const node = document.resolve(item);
    if (!isScalar(node) || typeof node.value !== "string") return [item];
    const [from = 0, to = 1] = node.range ?? [];
    const complain = (message: string, hint?: string): InputError =>
      new InputError([(document.originOf(node) ?? outer).diagnostic(from, to, message, hint)]);
    try {
      const text = files?.(node.value);
      if (text === undefined) {
        const why = files === undefined ? "cannot be read here" : "was not found next to the scenario";
        throw complain(
          `the rule file ${quote(node.value)} ${why}`,
          "you can also write rules inline: alerts: [{ name: NodeDown, expr: up == 0 }]",
        );
      }
      return contentsOf(node.value, text).map(([content, source]) => {
        document.setOrigin(content, source);
        return content;
      });
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      mistakes.push(...error.diagnostics);
      return [item];
    }
  };
  const list = document.resolve(pair.value);
  if (!isSeq(list)) {
    const items = embed(pair.value);
    pair.value = items.length === 1 ? items[0] : Object.assign(new YAMLSeq(), { items });
  } else {
    list.items = list.items.flatMap(embed);
    if (list.items.some((item) => document.originOf(item) !== undefined)) list.flow = false;
  }
  return mistakes;
}

/** Kubernetes manifests often have several documents, and only some of them are rules. */
function contentsOf(file: string, text: string): [Node, Source][] {
  const starts = [0, ...[...text.matchAll(/^---(?=\s|$)/gm)].map(({ index }) => index)];
  const contents = starts.flatMap((start, at): [Node, Source][] => {
    const source = new Source(file, text.slice(0, starts[at + 1]), start);
    const content = /^[^#%\s]|^\s+[^#\s]/m.test(source.text.slice(start)) ? groupsIn(source) : undefined;
    return content === undefined ? [] : [[content, source]];
  });
  if (contents.length > 0) return contents;
  const hint = "a rule file looks like: groups: [{ name: example, rules: [{ alert: NodeDown, expr: up == 0 }] }]";
  const message = "this is not a Prometheus rule file: it has no `groups`";
  throw new InputError([new Source(file, text).diagnostic(0, 1, message, hint)]);
}

/** The map that holds `groups`: the whole document, or the `spec` of a Kubernetes PrometheusRule. */
function groupsIn(source: Source): Node | undefined {
  const { contents } = parse(source);
  const content = isMap(contents) && contents.has("spec") ? contents.get("spec", true) : contents;
  if (!isMap(content) || !content.has("groups")) return undefined;
  // Prometheus accepts a group whose rules have all been commented out.
  const groups = content.get("groups");
  if (isSeq(groups)) groups.items = groups.items.filter((group) => !isMap(group) || !isEmpty(group.get("rules", true)));
  return content;
}

const isEmpty = (node: unknown): boolean => isScalar(node) && node.value === null;
