/** Lists an Antithesis test template: a folder of executables, in which a file's prefix says when it runs. */
import { builtin } from "../../../platform/machine.ts";

const ROLES = [
  "first",
  "singleton_driver",
  "serial_driver",
  "parallel_driver",
  "anytime",
  "eventually",
  "finally",
] as const;

export type Role = (typeof ROLES)[number];
/** The paths of the commands, from the folder that was listed. */
export type Template = { readonly [Name in Role]: readonly string[] };

const roleOf = (name: string): Role | undefined => ROLES.find((role) => name.startsWith(`${role}_`));
const hasWorkload = (template: Template): boolean =>
  [template.singleton_driver, template.serial_driver, template.parallel_driver, template.anytime].flat().length > 0;

/** The entries by name. Links are not followed, because their targets may exist only inside an image. */
const entriesOf = (folder: string) =>
  builtin("fs")
    .readdirSync(folder, { withFileTypes: true })
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));

function templateAt(folder: string, prefix: string): Template {
  const names = entriesOf(`${folder}/${prefix}`).flatMap((entry) => (entry.isDirectory() ? [] : entry.name));
  const commands = (role: Role): string[] => names.flatMap((name) => (roleOf(name) === role ? prefix + name : []));
  return Object.fromEntries(ROLES.map((role) => [role, commands(role)])) as unknown as Template;
}

/** The folder's own template, or else those of its subfolders, as in /opt/antithesis/test/v1. */
export function templatesIn(folder: string): Template[] {
  const topLevel = templateAt(folder, "");
  if (hasWorkload(topLevel)) return [topLevel];
  const subfolders = entriesOf(folder).filter((entry) => entry.isDirectory());
  return subfolders.map(({ name }) => templateAt(folder, `${name}/`)).filter(hasWorkload);
}

export interface Templates {
  readonly found: readonly Template[];
  /** As programs see it. */
  readonly folder: string;
}

/** Why the folder is not a usable template, or undefined. `folder` is its real path, and `shown` is for messages. */
export function problemWithTemplate(folder: string, shown: string): string | undefined {
  const { statSync } = builtin("fs");
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return `there is no folder \`${shown}\``;
  const commands = templatesIn(folder).flatMap((template) => Object.values(template).flat());
  if (commands.length === 0) {
    return `\`${shown}\` has no file whose name starts with parallel_driver_, serial_driver_, singleton_driver_ or anytime_`;
  }
  // A link whose target is missing here counts as executable.
  const notExecutable = commands.find(
    (path) => ((statSync(`${folder}/${path}`, { throwIfNoEntry: false })?.mode ?? 0o111) & 0o111) === 0,
  );
  return notExecutable && `\`${notExecutable}\` in \`${shown}\` is not executable; run \`chmod +x\` on it`;
}
