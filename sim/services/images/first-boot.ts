/** The files that an image's first boot has left, in a folder of the cache. `../services/first-boots.ts` runs it. */
import { builtin } from "../../platform/machine.ts";
import type { Image, Sandbox } from "../../guests/programs/sandbox.ts";
import { isFile } from "../../guests/programs/search-path.ts";
import type { RootEntry } from "../../guests/programs/view.ts";

/** A restarted container gets these again. */
const RENEWED = ["/dev", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"];

/** Returns the paths below `from`. It follows no link, and leaves out sockets and named pipes. */
function copyTree(from: string, to: string, folder = ""): string[] {
  const { chmodSync, copyFileSync, lstatSync, mkdirSync, readdirSync, readlinkSync, symlinkSync } = builtin("fs");
  mkdirSync(to + folder, { recursive: true });
  chmodSync(to + folder, lstatSync(from + folder).mode);
  return readdirSync(from + folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (RENEWED.includes(path)) return [];
    if (entry.isDirectory()) return [path, ...copyTree(from, to, path)];
    if (entry.isSymbolicLink()) symlinkSync(readlinkSync(from + path), to + path);
    else if (entry.isFile()) copyFileSync(from + path, to + path);
    else return [];
    return path;
  });
}

/** Copies the private layer of an instance that has exited, unless that has removed a file of its image. */
export function saveFirstBoot({ supervisor, disk }: Sandbox, folder: string): void {
  if (supervisor.request([{ kind: "hidesFiles" }]).reports[0]?.id !== 0) return;
  const paths = copyTree(disk, `${folder}/files`);
  const { reports } = supervisor.request([{ kind: "ownersOf", data: paths.map((path) => disk + path) }]);
  const entries = reports.flatMap(({ id: isKnown, values: [uid, gid, mode] }, at): RootEntry[] =>
    isKnown === 0 ? [] : [{ path: paths[at] as string, uid, gid, mode }],
  );
  builtin("fs").writeFileSync(`${folder}/entries.json`, JSON.stringify(entries));
}

/** The image itself if nothing was saved in `folder`. */
export function afterFirstBoot(image: Image, folder: string): Image {
  if (!isFile(`${folder}/entries.json`)) return image;
  const entries = JSON.parse(builtin("fs").readFileSync(`${folder}/entries.json`, "utf8")) as RootEntry[];
  return { ...image, entries, prepare: ({ disk }) => void copyTree(`${folder}/files`, disk) };
}
