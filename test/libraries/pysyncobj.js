async function get(node, path, signal) {
  const response = await fetch(`http://${node}:8080/${path}`, { signal });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}

export const model = "set";
export const operations = {
  add: async ({ value, node, signal }) => void (await get(node, `add/${value}`, signal)),
  read: ({ node, signal }) => get(node, "read", signal),
};

export async function leader({ nodes }) {
  const terms = await Promise.all(nodes.map((node) => get(node, "term", AbortSignal.timeout(150)).catch(() => 0)));
  return Math.max(...terms) > 0 ? nodes[terms.indexOf(Math.max(...terms))] : undefined;
}
