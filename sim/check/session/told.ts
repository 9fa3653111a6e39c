/** Sentences on sessions that fell behind. */
import type { Operation } from "../history.ts";
import { versionText, type Version } from "../version.ts";
import { shown, who, Words } from "../words.ts";
import type { Duty } from "./duties.ts";
import type { Conflict } from "./walk.ts";
import { joined, say, type Text } from "../sentence.ts";

/** More are not what a person reads. */
const MOST_TOLD = 6;

/** `versions`: of what was seen and of what obliged, where only they show it. */
export function told({ reader, duty, involved }: Conflict, operations: readonly Operation[], versions?: readonly [Version, Version]): Text {
  const words = new Words(operations);
  const culprit = operations[reader]!;
  if (involved.length === 1) return say`${words.did(culprit)}${words.unwritten(culprit)}`;
  if (duty === undefined) {
    const all = involved.map((number) => words.did(operations[number]!));
    const more = all.length > MOST_TOLD ? `, and ${all.length - MOST_TOLD} more` : "";
    return say`in every order of the writes, ${who(culprit)} reads a stale value: ${joined(all.slice(-MOST_TOLD), "; ")}${more}`;
  }
  const byVersions = versions === undefined ? "" : `; the protocol reported version ${versionText(versions[0])}, which is older than ${versionText(versions[1])}`;
  return say`${words.did(culprit)}, ${foundBy(culprit)}a stale value, ${reasonOf(duty, operations, words)}${byVersions}`;
}

/** A comparison that was true says what it found only in its argument. */
function foundBy({ f, input, outcome }: Operation): string {
  if (outcome === "mismatch") return "so it observed ";
  return f === "cas" && outcome === "ok" ? `matching ${shown((input as readonly unknown[])[0])}, ` : "";
}

function reasonOf({ by, write, heard }: Duty, operations: readonly Operation[], words: Words): Text {
  if (heard === undefined) return say`after ${words.hadDone(operations[by]!, by === write ? "its own" : "its earlier")}`;
  const chain: Text[] = [];
  for (let one: typeof heard | undefined = heard; one !== undefined; one = one.via) chain.push(say`a later write by ${who(operations[one.write]!)} had been observed: ${words.hadDone(operations[one.reader]!)}`);
  return say`although ${words.hadDone(operations[by]!)}, and ${joined(chain, "; and ")}`;
}
