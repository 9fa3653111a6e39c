/** Whether two requests may touch the same data. */
import type { Access } from "./operation.ts";

const lastSegment = (path: string): string => path.slice(path.lastIndexOf("/"));

/** Whether the row that the second access names is outside the range that the first selects: `id = 3` and `id > 7`. */
const excludes = ({ bounds = [] }: Access, { where }: Access): boolean =>
  bounds.some(([column, sign, limit]) => {
    const excess = (Number(where[column]) - limit) * (sign.startsWith("<") ? 1 : -1);
    return excess > 0 || (excess === 0 && !sign.endsWith("="));
  });

/** Whether two accesses may mean the same row, field or resource. */
export function overlaps(a: Access, b: Access): boolean {
  if (a.store !== b.store || a.name !== b.name || excludes(a, b) || excludes(b, a)) return false;

  const pathA = a.where["path"];
  const pathB = b.where["path"];
  if (a.store === "service" && pathA !== undefined && pathB !== undefined) {
    // `/orders` covers `/orders/7`, and `/orders/7` may be the same resource as `/cancel/7`.
    const isNested = `${pathA}/`.startsWith(`${pathB}/`) || pathB.startsWith(`${pathA}/`);
    return isNested || lastSegment(pathA) === lastSegment(pathB);
  }
  return Object.entries(a.where).every(
    ([column, value]) => !Object.hasOwn(b.where, column) || b.where[column] === value,
  );
}
