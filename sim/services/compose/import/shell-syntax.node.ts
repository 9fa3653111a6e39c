/** The syntax of the shell commands that the importer reads and writes. */
import { spawnSync } from "node:child_process";

/** Without the parentheses of a subshell that starts or ends in this part of a line. Quoted ones stay. */
export function outsideSubshell(part: string): string {
  let line = part.replace(/^[\s(]+/, "");
  const excess = (): number => {
    const bare = line.replace(/"[^"]*"|'[^']*'/g, "");
    return bare.split(")").length - bare.split("(").length;
  };
  while (line.trimEnd().endsWith(")") && excess() > 0) line = line.trimEnd().slice(0, -1);
  return line.trim();
}

/** `sh -n` only parses. Where there is no `sh`, as on Windows, quotes must pair up and enclose all parentheses. */
export function isValidShell(command: string): boolean {
  if (/^[\w ./:=@,+-]*$/.test(command)) return true;
  const { status, error } = spawnSync("sh", ["-n"], { input: command });
  return error === undefined ? status === 0 : !/["'()]/.test(command.replace(/"[^"]*"|'[^']*'/g, ""));
}
