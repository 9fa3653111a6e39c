import { createServer } from "node:http";

/** Calls `routes[name](…)` for the path `/name/…`. */
export function serve(routes) {
  createServer(async (request, response) => {
    const [, name, ...args] = request.url.split("/");
    try {
      response.end(JSON.stringify((await routes[name](...args)) ?? null));
    } catch (error) {
      console.error(error);
      response.writeHead(500).end();
    }
  }).listen(3000);
}

export async function post(path) {
  const response = await fetch(`http://api:3000/${path}`, { method: "POST" });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}
