import { modeOf } from "./session.js";
import { read, write } from "./znodes.js";

export const operations = { read, write };

export async function leader({ nodes }) {
  const modes = (await Promise.allSettled(nodes.map(modeOf))).flatMap(({ value }) => value ?? []);
  return modes.filter(({ isLeader }) => isLeader).sort((a, b) => b.zxid - a.zxid)[0]?.node;
}
