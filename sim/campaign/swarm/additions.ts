/**
 * Whether a hunt may choose a store's operations and consistency levels, and the options that go with them. Those
 * choices are its "additions" to the settings that the user stated.
 */
import type { AnyProtocol, Shape } from "../../protocol.ts";
import { synonymsOf } from "../../scenario/protocol/synonyms.ts";
import { levelsOf } from "../../scenario/workload/levels.ts";

const OPERATIONS = ["operations", "levels", "script"];

interface Stated {
  readonly [key: string]: unknown;
  readonly options?: object | null;
  readonly workload?: object | null;
}

/** False if the settings include the operations or a consistency level, which the additions would override. */
export function allowsAdditions(protocol: AnyProtocol, stated: Stated): boolean {
  const synonyms = synonymsOf(protocol);
  const levels = levelsOf(protocol) ?? [];
  const isLevel = (option: string): boolean => {
    const shape: Shape | undefined = protocol.options?.[synonyms[option] ?? option];
    return shape?.type === "choice" && shape.of.some((choice) => levels.includes(choice));
  };
  return (
    !Object.keys(stated.workload ?? {}).some((key) => OPERATIONS.includes(key)) &&
    !Object.keys(stated.options ?? {}).some(isLevel)
  );
}
