import assert from "node:assert";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import writeFileAtomic from "write-file-atomic";

if (process.env.SERVER)
  createServer(async ({ method, url }, response) => {
    if (method === "PUT") await writeFileAtomic(`.${url}`, "data");
    response.end(String(existsSync(`.${url}`)));
  }).listen(3000);

const written = [];
const request = async (name, method) => (await fetch(`http://store:3000/${name}`, { method })).json();

export async function client({ iteration }) {
  const last = written.at(-1);
  if (last !== undefined) assert(await request(last, "GET"), "a file is missing after its write had completed");
  await request(`file-${iteration}`, "PUT");
  written.push(`file-${iteration}`);
}
