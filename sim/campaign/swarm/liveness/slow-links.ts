/** The options that a protocol needs with limited bandwidth. They narrow a hunt, so its report counts them. */
import { equal, type AnyProtocol } from "../../../protocol.ts";
import { nodeNames } from "../cluster.ts";
import { isFields, type Fields, type SwarmData } from "../data.ts";
import { DeclarationError } from "../declared.ts";
import { optionPaths, readOptions } from "../written-options.ts";
import { toleranceOf, toleratesLoad } from "../../../scenario/contract/sufficiency.ts";

/** The alternatives in `onSlowLinks`. */
export function slowLinkOptions(protocol: AnyProtocol, nodes: readonly string[]): Fields[] {
  const { onSlowLinks } = toleranceOf(protocol, { nodes, options: readOptions(protocol, {}) });
  const alternatives: unknown[] = [onSlowLinks].flat();
  if (alternatives.every(isFields)) return alternatives;
  throw new DeclarationError(
    `the protocol's \`swarm.tolerates\` returned ${JSON.stringify(onSlowLinks)} as \`onSlowLinks\`; ` +
      "it must be options, such as { batchSize: 8 }, or a list of them",
  );
}

/** The first alternative that a run with limited bandwidth has, such as `maxEntries=8`. */
export function slowLinkOptionsIn(protocol: AnyProtocol, data: SwarmData): string | undefined {
  if (!toleratesLoad(protocol) || data.network?.["bandwidth"] === undefined) return undefined;
  const actual = new Map(optionPaths(protocol, data.options));
  return slowLinkOptions(protocol, nodeNames(protocol, data))
    .map((options) => optionPaths(protocol, options).filter(([, value]) => value !== undefined))
    .find((paths) => paths.length > 0 && paths.every(([path, value]) => equal(actual.get(path), value)))
    ?.map(([path, value]) => `${path}=${JSON.stringify(value)}`)
    .join(" ");
}
