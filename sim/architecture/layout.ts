/** The diagram of an architecture: a box for each service, store and broker, and arrows for calls and consumers. */
import { factsOf } from "../protocol/variants/function-source.ts";
import type { ArchitectureArrow, ArchitectureBox, ArchitectureLayout } from "../trace/architecture.ts";
import type { Service, Use, Wiring } from "./wiring.ts";

function boxOf({ name, model, roles }: Use): ArchitectureBox {
  const kind = model.broker?.kind ?? (model.store!.isCache ? "cache" : "store");
  return { name, kind, model: model.name, roles: Object.keys(roles) };
}

/**
 * Those of `names` that a handler destructures or selects from its second parameter, its ports: `db` for
 * `*put(input, { db })`. Calling a generator evaluates only its parameters, so the body is analysed as source text, in
 * which `root` 1 is that parameter. A port that only a helper names is not found.
 */
function portsOf(handler: Service["handlers"][string], names: readonly string[]): string[] {
  const read = new Set<string | symbol>();
  const get = (_: object, name: string | symbol): object => {
    read.add(name);
    return {};
  };
  const ports = new Proxy({}, { get });
  try {
    handler({ key: "", value: {}, version: 0, id: "" }, ports);
  } catch {
    // Its first parameter needs a value of another shape.
  }
  const { accesses } = factsOf(handler);
  return names.filter((name) => read.has(name) || accesses.some(({ root, keys }) => root === 1 && keys[0] === name));
}

export const usesPort = ({ services }: Wiring, port: string): boolean =>
  Object.values(services).some(({ handlers }) =>
    Object.values(handlers).some((handler) => portsOf(handler, [port]).length > 0),
  );

export function layoutOf({ uses, services, sources }: Wiring): ArchitectureLayout {
  const names = [...Object.keys(services), ...Object.keys(uses)];
  const arrows = Object.values(services).flatMap(({ name, handlers, consumes }) => {
    const called = new Set(Object.values(handlers).flatMap((handler) => portsOf(handler, names)));
    return [
      ...consumes.map((from): ArchitectureArrow => ({ from, to: name, kind: "consume" })),
      ...[...called].map((to): ArchitectureArrow => ({ from: name, to, kind: "call" })),
    ];
  });
  const boxes = Object.keys(services).map((name): ArchitectureBox => ({ name, kind: "service", roles: [name] }));
  return { boxes: [...boxes, ...Object.values(uses).map(boxOf)], arrows, sources };
}
