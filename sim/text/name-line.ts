/** A scenario in an address has no file, so a comment in its first line gives its name. */

/** A name may have several lines, and a comment cannot. */
const nameLine = (name: string): string => `# ${name.replace(/\s*[\n\r\u2028\u2029]\s*/g, " ")}\n`;

export const withNameLine = (name: string, source: string): string => nameLine(name) + source;

export const withoutNameLine = (name: string, source: string): string => source.replace(nameLine(name), "");

export const nameIn = (source: string): string => /^# (.*)\n/.exec(source)?.[1] ?? "scenario";
