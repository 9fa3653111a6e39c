/** A live page's address: `#live=raft,lww-register`, `#challenge=ID`, `#continue=SCENARIO`, or a packed `#session=`. */
import { pack, unpack } from "../model/navigation/origin.ts";
import { challengeOf } from "./challenges.ts";
import { setupOfScenario } from "./scenario.ts";
import type { Recording } from "./wire.ts";

export const isLive = (hash: string): boolean => /^#(live|challenge|continue|session)(=|$)/.test(hash);

/** The URL fragment for a session: `live=…` if it is only protocol names, and otherwise the packed recording. */
export async function fragmentOf(recording: Recording): Promise<string> {
  const { setups, actions, now, challenge } = recording;
  const areNames = setups.every((setup) => Object.keys(setup).length === 1 && /^[\w-]+$/.test(setup.protocol));
  const isPlain = areNames && actions.length === 0 && (now ?? challenge) === undefined;
  return isPlain
    ? `live=${setups.map(({ protocol }) => protocol).join()}`
    : `session=${await pack(JSON.stringify(recording))}`;
}

/**
 * The recording (the setups and the user's actions) that a URL fragment describes. `sourceOf` looks up a bundled
 * scenario. Errors are worded for the user. The worker checks the recording's contents.
 */
export async function recordingIn(hash: string, sourceOf?: (id: string) => string | undefined): Promise<Recording> {
  const parts = new URLSearchParams(hash.slice(1));
  const id = parts.get("challenge");
  const packed = parts.get("session");
  if (id !== null) {
    const challenge = challengeOf(id);
    if (challenge === undefined) throw new Error(`There is no challenge called ${id}.`);
    return { setups: [challenge.setup], actions: [], challenge: id };
  }

  const bundled = parts.get("continue");
  if (bundled !== null) {
    const source = sourceOf?.(bundled);
    if (source === undefined) throw new Error(`No bundled scenario is called ${bundled}.`);
    return { setups: [setupOfScenario(source)], actions: [] };
  }

  if (packed === null) {
    return { setups: (parts.get("live") || "raft").split(",").map((protocol) => ({ protocol })), actions: [] };
  }
  try {
    return JSON.parse((await unpack(packed)) ?? "");
  } catch {
    throw new Error("The session in this link cannot be decoded. The link may have been truncated.");
  }
}
