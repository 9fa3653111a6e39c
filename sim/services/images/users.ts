/** The user that an image's first process runs as, by Docker's rules. */
import { ProgramError } from "../../guests/programs/errors.ts";

export interface User {
  readonly uid: number;
  readonly gid: number;
  readonly groups: number[];
  readonly home: string;
}

const isId = (text: string | undefined): boolean => /^\d+$/.test(text ?? "") && Number(text) < 2 ** 31;

/** The lines of /etc/passwd or /etc/group whose third field, the id, is a number. */
const rowsOf = (text: string): string[][] =>
  text
    .split("\n")
    .map((line) => line.trim().split(":"))
    .filter((row) => isId(row[2]));

const rowOf = (rows: readonly string[][], key: string): string[] | undefined =>
  rows.find(([name, , id]) => (isId(key) ? Number(id) === Number(key) : name === key));

/** `spec` is `USER` or `USER:GROUP`, each a name or a number. A number need not be in the files. */
export function userOf(spec: string, passwd: string, group: string): User {
  const [userKey = "", groupKey = ""] = spec.split(":");
  const groups = rowsOf(group);
  const user = rowOf(rowsOf(passwd), userKey || "0");
  const named = rowOf(groups, groupKey);
  if (user === undefined && userKey !== "" && !isId(userKey)) {
    throw new ProgramError(`the image's /etc/passwd has no user ${JSON.stringify(userKey)}`);
  }
  if (groupKey !== "" && named === undefined && !isId(groupKey)) {
    throw new ProgramError(`the image's /etc/group has no group ${JSON.stringify(groupKey)}`);
  }

  // A row of /etc/passwd is name:password:uid:gid:comment:home, and one of /etc/group is name:password:gid:members.
  const [name, , uid = userKey, ownGroup, , home] = user ?? [];
  const primaryGroup = isId(ownGroup) ? ownGroup : 0;
  const gid = Number(groupKey === "" ? primaryGroup : (named?.[2] ?? groupKey));
  // An explicit group replaces the supplementary groups.
  const memberships = groups.filter(([, , , members = ""]) => name !== undefined && members.split(",").includes(name));
  const others = groupKey === "" ? memberships.map(([, , id]) => Number(id)) : [];
  return { uid: Number(uid), gid, groups: [...new Set([gid, ...others])], home: home || "/" };
}
