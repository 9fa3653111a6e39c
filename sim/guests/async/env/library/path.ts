/** `node:path`, for POSIX. */
import type * as NodePath from "node:path";
import { refusedMembers } from "../../builtins.ts";
import { withRefused } from "../host.ts";

export const path = require("path-browserify") as typeof NodePath;

Object.assign(path, { toNamespacedPath: (name: string) => name });
Object.assign(path, {
  win32: withRefused({ sep: "\\", delimiter: ";" }, "path.win32", refusedMembers["path/win32"] ?? ""),
});
