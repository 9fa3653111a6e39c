/** Lists a protocol's options with their values, as a scenario writes them. Only the worker imports this file. */
import { remediesOf } from "../../sim/campaign/assess/remedies.ts";
import type { AnyProtocol, Shape } from "../../sim/protocol.ts";
import type { FileShape } from "../../sim/scenario/reading/shape.ts";
import { writtenText } from "../../sim/scenario/reading/written.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import type { Choice } from "../model/navigation/whatIf.ts";
import type { OptionShown } from "../model/wire.ts";

type Values = { readonly [name: string]: unknown };
type Shapes = { readonly [name: string]: Shape };

export function optionsShown({ options = {} }: AnyProtocol, values: Values): OptionShown[] {
  return shown(options as Shapes, values, "");
}

/** Flattens the options. A part's options are prefixed with its name, as in `config.preVote`. */
function shown(shapes: Shapes, values: Values, under: string): OptionShown[] {
  return Object.entries(shapes).flatMap(([name, shape]): OptionShown[] => {
    const value = values[name];
    if (shape.type === "fields") return shown(shape.fields, (value ?? {}) as Values, `${under}${name}.`);
    if (value === undefined || value === null) return [];
    const text = writtenText(shape as FileShape, value);

    let of: OptionShown["of"];
    if (shape.type === "boolean") of = ["true", "false"];
    else if (shape.type === "choice") of = shape.of;
    return [{ path: `${under}${name}`, value: text, of, summary: shape.summary ?? "" }];
  });
}

/** A main setting's other values are offered only if it has at most this many. */
const MOST_VALUES = 4;

/**
 * The What if menu's changes of settings. The protocol's remedies (named changes that may fix a failure) come first.
 * Then come the other values of its main settings (`live.settings`) that no remedy changes.
 */
export function settingChoices(scenario: Scenario): Choice[] {
  const { protocol, world } = scenario;
  const remedies = remediesOf(scenario);
  const isMain = ({ path }: OptionShown): boolean =>
    protocol.live?.settings?.includes(path) === true && !remedies.some(({ options = {} }) => path in options);
  const others = optionsShown(protocol, world.options as Values)
    .filter((option) => isMain(option) && (option.of?.length ?? Infinity) <= MOST_VALUES)
    .flatMap(({ path, value: current, of }) =>
      of!.flatMap((value): Choice[] => {
        const change = { type: "option", name: `${path}: ${value}`, path, value } as const;
        return value === current ? [] : [{ title: change.name, below: `Compare it with ${current}`, change }];
      }),
    );
  const offered = remedies.map(({ name, cost }): Choice => {
    const below =
      cost === undefined ? "Rerun from the start, and compare" : `Rerun and compare. Expected cost: ${cost}`;
    return { title: name, below, change: { type: "remedy", name } };
  });
  return [...offered, ...others];
}
