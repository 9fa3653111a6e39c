import type { Shape, Value } from "../../protocol.ts";
import type { Selector } from "../config.ts";
import { select } from "./select.ts";
import { NOBODY, type FaultDefinition } from "./fault.ts";

/**
 * An operator's command, which a scenario lists among its faults under the protocol's name for it. The operator sends
 * it to the leader, or to `to`, and retries until it gets a response or `for` is over.
 */
export const command: FaultDefinition = {
  kind: "command",
  summary: "An operator sends a command to the protocol.",
  source: "",
  params: { type: "text" },
  isAnswered: true,
  choose(world, fault) {
    const value = commandValue(
      shapeOfCommand(world.protocol.commands?.[fault.kind] ?? {}),
      fault.params.value,
      (selector) => select(world, selector, fault.stream).map((node) => world.nameOf(node)),
    );
    const to = fault.params["to"] as Selector | undefined;
    const [node] =
      to === undefined
        ? world.operator.candidates(fault.kind, fault.stream)
        : select(world, to, fault.stream).filter((index) => world.operator.serves(index, fault.kind));
    return value === undefined || node === undefined ? NOBODY : { nodes: [node], did: true, data: { command: value } };
  },
  begin(world, fault, { nodes: [node], data }) {
    if (node === undefined) return;
    world.operator.give(
      {
        fault: fault.id,
        name: fault.kind,
        value: data?.["command"] as Value,
        node,
        isBound: fault.params["to"] !== undefined,
      },
      world.cause,
    );
  },
  end(world, fault) {
    world.operator.giveUp(fault.id);
  },
};

/** The shape of a command's argument, which is declared as one shape or as named parameters. */
export function shapeOfCommand(declared: Shape | { readonly [parameter: string]: Shape }): Shape {
  return typeof declared.type === "string"
    ? (declared as Shape)
    : { type: "fields", fields: declared as { readonly [parameter: string]: Shape } };
}

/**
 * A command's argument as plain data, with selectors resolved to node names. Undefined if a selector matches no node.
 */
export function commandValue(shape: Shape, value: any, namesOf: (selector: Selector) => string[]): Value | undefined {
  if (value === undefined) return null;
  if (shape.type === "either") {
    return commandValue(typeof value === "object" && !("type" in value) ? shape.map : shape.scalar, value, namesOf);
  }
  if (shape.type === "selector" || shape.type === "node") {
    const names = namesOf(value as Selector);
    if (names.length === 0) return undefined;
    return shape.type === "node" ? names[0] : names;
  }
  if (shape.type !== "fields") return value as Value;
  const fields = Object.entries(shape.fields).flatMap(([name, field]) =>
    value[name] === undefined ? [] : [[name, commandValue(field, value[name], namesOf)] as const],
  );
  return fields.some(([, fieldValue]) => fieldValue === undefined) ? undefined : (Object.fromEntries(fields) as Value);
}
