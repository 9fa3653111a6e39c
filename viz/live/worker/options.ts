/** The options of a protocol that fit into a form field. */
import type { AnyProtocol, Shape } from "../../../sim/protocol.ts";
import { defaultOf } from "../../../sim/scenario/reading/collections.ts";
import { formatDuration, formatDurationRange, formatRatio } from "../../../sim/scenario/values/quantities.ts";
import type { OptionView } from "../wire.ts";

/** The protocol's scalar options, after a choice of mutants if it has any. `usual` is an option's default, as text. */
export function optionViews({ options = {}, mutants = {} }: AnyProtocol): OptionView[] {
  const views = Object.entries(options as { readonly [name: string]: Shape }).flatMap(([name, declared]) => {
    const shape = declared.type === "either" ? declared.scalar : declared;
    if (["fields", "list", "map"].includes(shape.type)) return [];
    let choices: OptionView["choices"];
    if (shape.type === "choice") choices = shape.of;
    else if (shape.type === "boolean") choices = ["true", "false"];
    return [{ name, summary: declared.summary ?? "", usual: defaultText(shape), choices }];
  });
  const choices = Object.keys(mutants);
  return choices.length === 0
    ? views
    : [{ name: "mutant", summary: "A bug to inject.", usual: "none", choices }, ...views];
}

function defaultText(shape: Shape): string {
  const value: any = defaultOf(shape);
  if (value === undefined) return "";
  if (shape.type === "duration") return formatDuration(value);
  if (shape.type === "durationRange") return formatDurationRange(value);
  return shape.type === "ratio" ? formatRatio(value) : String(value);
}
