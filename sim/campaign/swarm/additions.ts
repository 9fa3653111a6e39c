/** Whether a hunt may generate what a bundled protocol gained after its first release, such as deletes. */
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { synonymsOf } from "../../scenario/protocol/synonyms.ts";
import { levelsOf } from "../../scenario/workload/levels.ts";

/** The keys that describe the world. Any other may hold a check of the user's, which knows of no addition. */
const WORLD = "version name protocol seed nodes duration network disk cpu clocks faults options workload".split(" ");
const OPERATIONS = ["operations", "levels", "script"];

interface Stated {
  readonly [key: string]: unknown;
  readonly options?: object | null;
  readonly workload?: object | null;
}

/** False if the settings include a check, the operations or a consistency level. */
export function allowsAdditions(protocol: AnyProtocol, stated: Stated): boolean {
  const synonyms = synonymsOf(protocol);
  const levels = levelsOf(protocol) ?? [];
  const isLevel = (option: string): boolean => {
    const shape: Shape | undefined = protocol.options?.[synonyms[option] ?? option];
    return shape?.type === "choice" && shape.of.some((one) => levels.includes(one));
  };
  return (
    Object.keys(stated).every((key) => WORLD.includes(key)) &&
    !Object.keys(stated.workload ?? {}).some((key) => OPERATIONS.includes(key)) &&
    !Object.keys(stated.options ?? {}).some(isLevel)
  );
}
