import { expect, it } from "vitest";
import { slow } from "../../cases.ts";
import { splitbrain } from "../cli.ts";
import { folderWith } from "../hunting.ts";

const forgetful = `import { defineProtocol } from "splitbrain";
export default defineProtocol({
  name: "forgetful",
  boot: () => ({ values: {} }),
  durable: ["values"],
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      state.values[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
  model: "kv",
});
`;

const scenario = (when: string) => `version: 1
protocol: ./forgetful.ts
nodes: 1
duration: 1s
network: { latency: 1ms }
workload:
  script:
    - { at: 100ms, client: c1, write: k1 }
    - { at: 500ms, client: c1, read: k1 }
faults: [{ when: ${when}, for: 10ms, crash: emitter }]
expect: { linearizable: true }
`;

async function report(when: string, ...flags: string[]): Promise<[number | null, string]> {
  const cwd = folderWith({ "forgetful.ts": forgetful, "s.yaml": scenario(when) });
  const { code, stdout, stderr } = await splitbrain(["run", "s.yaml", ...flags], { cwd });
  return [code, (stdout + stderr).replaceAll(/\s+/g, " ")];
}

it("a failing run names the field that a crash lost for want of a persist()", async () => {
  const hint = "n1 crashed at 101ms and lost a change to `values`: either a persist() is missing, or";
  expect(await report("unpersisted")).toEqual([1, expect.stringContaining(hint)]);
});

it("a misspelt trigger gets a suggestion, although the module declares no events", async () => {
  expect((await report("unpersistd"))[1]).toContain("did you mean `unpersisted`?");
});

it("the real host refuses the trigger", async () => {
  expect(await report("unpersisted", "--host", "real")).toEqual([2, expect.stringContaining("does not support")]);
});

it.each([
  ["hunt", "--runs", "1", "--workers", "1"],
  ["explain", "--runs", "0"],
])("%s names that field too", async (command, ...flags) => {
  const cwd = folderWith({ "forgetful.ts": forgetful, "s.yaml": scenario("unpersisted") });
  const { stdout } = await splitbrain([command, "s.yaml", ...flags], { cwd });
  expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/n1 crashed at \S+ and lost a change to `values`/);
});

it.each([[[]], [["--no-trace"]]])(
  "of two lost fields, only the one that the failure needs is named, with %j",
  async (flags) => {
    const counting = forgetful
      .replace("{ values: {} }", "{ values: {}, writes: 0 }")
      .replace('["values"]', '["values", "writes"]')
      .replace("= request.value;", "= request.value; state.writes += 1;");
    const cwd = folderWith({ "forgetful.ts": counting, "s.yaml": scenario("unpersisted") });
    const { stdout } = await splitbrain(["run", "s.yaml", ...flags], { cwd });
    expect(stdout.replaceAll(/\s+/g, " ")).toContain("lost a change to `values`: either");
  },
);

it.each([[[]], [["--no-trace"]]])("a failing run of a module prints its handlers' rows, with %j", async (flags) => {
  const [, text] = await report("unpersisted", ...flags);
  expect(text).toMatch(/What happened .* n1 gets c1's write k1 = 1 → values\[k1\] = 1.* forgetful\.ts:10 /);
  expect(text).toContain("n1 restarts → removes values[k1] (was 1, not on disk)");
});

it("a hunt of a module that accepts only one node runs on one", slow, async () => {
  const single = forgetful.replace(
    'model: "kv",',
    `model: "kv",
    swarm: { nodes: [1] },
    promises: { linearizable: true },
    validate: (_, { nodes }) => (nodes.length > 1 ? [{ option: "", severity: "error", message: "one node" }] : []),`,
  );
  const cwd = folderWith({ "single.ts": single });
  const { code, stdout } = await splitbrain(["hunt", "./single.ts", "--runs", "20", "--workers", "1"], { cwd });
  expect([code, stdout]).toEqual([1, expect.stringContaining("✗ linearizable")]);
});
