/** The digests of a scenario's images, which a failure file records. */
import { ScenarioDocument } from "../../../scenario/reading/document.ts";

/** By the image's name in the scenario. */
export type Digests = { readonly [label: string]: string };

/** As `docker images` shows an id. */
export const shortDigest = (digest: string): string => digest.replace(/^sha256:/, "").slice(0, 12);

export function withDigests(text: string, file: string, digests: Digests | undefined): string {
  if (digests === undefined) return text;
  const { yaml } = new ScenarioDocument(text, file);
  yaml.set("imageDigests", yaml.createNode(digests));
  return yaml.toString({ lineWidth: 0 });
}

export function digestWarnings(recorded: Digests, present: Digests): string[] {
  return Object.entries(present).flatMap(([label, digest]) => {
    const earlier = Object.hasOwn(recorded, label) ? (recorded[label] as string) : digest;
    if (earlier === digest) return [];
    const change = `is ${shortDigest(digest)} here, and was ${shortDigest(earlier)} when this file was written`;
    return `the image ${label} ${change}, so the run may differ`;
  });
}
