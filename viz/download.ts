/** Gives a file to the browser's downloads. */
export function save(file: Blob, name: string, extension: string): void {
  const address = URL.createObjectURL(file);
  const fileName = `${name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-|-$/g, "")}.${extension}`;
  Object.assign(document.createElement("a"), { href: address, download: fileName }).click();
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
}
