/** Quoting for the commands that we print or write. */

/** One word for a POSIX shell. Use it for scripts and workflows, which run on Linux wherever they were written. */
export function posixQuoted(word: string): string {
  return /^[\w./=:@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** One word for both cmd and PowerShell, as far as they have a form in common. */
export function windowsQuoted(given: string): string {
  // In a setting or in JSON, a backslash may be no separator.
  const word = /["=]/.test(given) ? given : given.replaceAll("\\", "/");
  if (/^(?!@)[\w./=:@+-]+$/.test(word)) return word;
  // Between double quotes, PowerShell would evaluate these. It also accepts typographic quotes.
  if (/[$`“”„]/.test(word)) return `'${word.replace(/['‘’‚‛]/g, "$&$&")}'`;
  return `"${word.replace(/\\+(?="|$)/g, "$&$&").replaceAll('"', '""')}"`;
}

/** One word of a command that the user will paste into a shell on this machine. */
export const shellQuoted: (word: string) => string =
  globalThis.process?.platform === "win32" ? windowsQuoted : posixQuoted;
