/** The function with which a protocol's client program generates its operations. All clients of a run share one. */
import type { Generator } from "../../protocol/client.ts";
import { isProgram } from "../../runtime/program.ts";
import type { Topology } from "../../runtime/topology.ts";

const generators = new WeakMap<Topology, Generator | undefined>();

export function generatorOf(topology: Topology, keys: number): Generator | undefined {
  const { client } = topology.protocol;
  if (isProgram(client) && !generators.has(topology)) {
    generators.set(topology, client.generator?.(topology.options, keys));
  }
  return generators.get(topology);
}
