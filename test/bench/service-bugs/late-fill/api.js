import { serve } from "../serve.js";

const [cache, versions] = [new Map(), new Map()];
const ask = async (path) => (await fetch(`http://db:3000/${path}`, { method: "POST" })).json();

serve({
  async read(id) {
    if (cache.has(id)) return cache.get(id);
    const version = versions.get(id);
    const value = await ask(`read/${id}`);
    // The bug: a slow read fills the cache after a later write has cleared it.
    if (process.env.BUG === "late-fill" || versions.get(id) === version) cache.set(id, value);
    return value;
  },
  async credit(id) {
    try {
      return await ask(`credit/${id}`);
    } finally {
      cache.delete(id);
      versions.set(id, Symbol(id));
    }
  },
});
