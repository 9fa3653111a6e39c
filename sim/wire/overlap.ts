/** Whether two requests may touch the same data. */
import type { Access } from "./operation.ts";

const lastSegment = (path: string): string => path.slice(path.lastIndexOf("/"));

/** Whether a row is outside the range that a read selects. */
const excludes = ({ bounds = [] }: Access, { where }: Access): boolean =>
  bounds.some(([column, sign, limit]) => {
    const excess = (Number(where[column]) - limit) * (sign.startsWith("<") ? 1 : -1);
    return excess > 0 || (excess === 0 && !sign.endsWith("="));
  });

/** Whether two accesses may mean the same row, field or resource. */
export function overlaps(a: Access, b: Access): boolean {
  if (a.store !== b.store || a.name !== b.name || excludes(a, b) || excludes(b, a)) return false;
  const [one, other] = [a.where["path"], b.where["path"]];
  if (a.store === "service" && one !== undefined && other !== undefined)
    return `${one}/`.startsWith(`${other}/`) || other.startsWith(`${one}/`) || lastSegment(one) === lastSegment(other);
  return Object.entries(a.where).every(
    ([column, value]) => !Object.hasOwn(b.where, column) || b.where[column] === value,
  );
}
