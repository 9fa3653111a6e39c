/** The licence notices of the packages that a bundle contains, derived from the bundler's own list of its inputs. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

/** The start of a path up to its package, such as `/app/node_modules/@scope/name`. */
const PACKAGE_FOLDER = /^.*[/\\]node_modules[/\\](@[^/\\]+[/\\])?[^/\\]+/;
const NOTICE_FILE = /^(licen[cs]e|copying|notice|third.?party)/i;
/** Our only file with third-party data: the round trips between cloud regions. */
const REGION_DATA = /[/\\]scenario[/\\]regions[/\\]clouds\.ts$/;
const RULE = "-".repeat(80);

/**
 * The files of which some code reached the output.
 * @param {import("esbuild").Metafile} metafile
 * @param {string} workingFolder
 */
export function bundledFiles({ outputs }, workingFolder) {
  const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs));
  return inputs.flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [resolve(workingFolder, path)] : []));
}

/** @param {string} path */
export const hasNotice = (path) => PACKAGE_FOLDER.test(path) || REGION_DATA.test(path);

/** @param {string} path */
const isFile = (path) => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
/** @param {string} path */
const textOf = (path) => readFileSync(path, "utf8").replace(/\r\n?/g, "\n").trim();

/**
 * The package's licence files. Some packages have only a section in their README.
 * @param {string} folder
 */
function packageNotices(folder) {
  const names = readdirSync(folder).filter((name) => isFile(join(folder, name)));
  const files = names.filter((name) => NOTICE_FILE.test(name)).toSorted();
  if (files.length > 0) return files.map((name) => textOf(join(folder, name)));
  const readme = names.find((name) => /^readme/i.test(name));
  // From a heading such as "## License", or an underlined "License", to the end of the README.
  const section = readme && /^(#+ *licen[cs]e\b.*|licen[cs]e\b.*\n[-=]+)$[^]*/im.exec(textOf(join(folder, readme)));
  return section ? [section[0]] : [];
}

/**
 * A file that was taken from another project starts with that project's licence.
 * @param {string} path
 */
function fileNotices(path) {
  // The comments at the start of the file, and then their text without the comment marks.
  const [header = ""] = /^(\s*(\/\/.*|\/\*[^]*?\*\/|["']use strict["'];?))*/.exec(textOf(path)) ?? [];
  const notice = header.replace(/^\s*(\/\/|\/\*[*!]?|\*\/|\*|["']use strict["'];?) ?/gm, "").trim();
  return /Permission is hereby granted|Redistribution and use/.test(notice) ? [notice] : [];
}

/**
 * The entries in the order of their titles, with each text once. A dozen of d3's packages have the same text, and every
 * exported page carries the notices.
 * @param {readonly { title: string, text: string }[]} entries
 */
function withoutRepeats(entries) {
  const sorted = entries.toSorted((a, b) => (a.title < b.title ? -1 : 1));
  const written = sorted.map(({ title, text }) => {
    const firstTitle = sorted.find((other) => other.text === text)?.title;
    if (firstTitle === title) return `${title}\n\n${text}`;
    return `${title}\n\nThe same text as for ${firstTitle}, above.`;
  });

  // One version of a package can be installed in several folders.
  return new Set(written);
}

/**
 * Throws if a package states no licence.
 * @param {Iterable<string>} files absolute paths; outside `node_modules`, only the region data has a notice
 */
export function noticesOf(files) {
  /** @type {Map<string, string[]>} */
  const packages = new Map();
  const paths = [...new Set(files)];
  for (const file of paths) {
    const [folder] = PACKAGE_FOLDER.exec(file) ?? [];
    if (folder !== undefined && isFile(file)) packages.set(folder, [...(packages.get(folder) ?? []), file]);
  }
  const entries = [...packages].map(([folder, packageFiles]) => {
    const { name, version, license, author } = JSON.parse(textOf(join(folder, "package.json")));
    const texts = new Set([...packageNotices(folder), ...packageFiles.toSorted().flatMap(fileNotices)]);
    if (texts.size === 0 && license === undefined) throw new Error(`the bundled package ${name} states no licence`);
    const authorName = author?.name ?? author;
    if (texts.size === 0) texts.add(`The package has no licence file.${authorName ? ` Author: ${authorName}` : ""}`);
    const title = `${name} ${version}${typeof license === "string" ? ` (${license})` : ""}`;
    return { title, text: [...texts].join("\n\n") };
  });
  const regions = paths.find((path) => REGION_DATA.test(path));
  if (regions !== undefined) {
    const title = "Fantoch (https://github.com/vitorenesduarte/fantoch): the round trips between aws and gcp regions";
    entries.push({ title, text: textOf(join(dirname(regions), "LICENSE-fantoch")) });
  }
  if (entries.length === 0) return "";
  const heading = "Splitbrain includes code from the following packages.";
  return `${[heading, ...withoutRepeats(entries)].join(`\n\n${RULE}\n\n`)}\n`;
}

/**
 * Adds the notices of these files to a page, in an element that a browser neither runs nor shows.
 * @param {string} page
 * @param {Iterable<string>} files
 */
export function withNotices(page, files) {
  // A space after `<` keeps the text from ending the element, or from being taken for the end of the page.
  const notices = noticesOf(files).replace(/<(?=\/?script|!--|\/body)/gi, "< ");
  if (notices === "") return page;
  const end = page.lastIndexOf("</body>");
  return `${page.slice(0, end)}<script id="third-party-notices" type="text/plain">\n${notices}</script>\n${page.slice(end)}`;
}
