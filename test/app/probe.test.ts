// @module-tag extended
/** A check that cannot fail is reported, in every form, from every origin and by every caller. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { loadScenario } from "../../sim/app/load/load-scenario.node.ts";
import { probeModules } from "../../sim/app/probe/probe.node.ts";
import { assertProperty, defineInvariant, defineSystem, keyValueStore, raftWith, run } from "../../sim/index.ts";
import type { AnyProtocol, Invariant } from "../../sim/protocol.ts";
import { isUsersCheck } from "../../sim/protocol/invariants/check-record.ts";
import type { Scenario } from "../../sim/scenario/scenario.ts";
import { isNightly, slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";
import { testedProtocols } from "../registry.ts";

function printed(): () => string {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  return () => warn.mock.calls.join("\n");
}

const SHORT = { duration: "1500ms", workload: { rate: "20/s" }, expect: { invariants: true } };

function remarksOn(protocol: AnyProtocol | string, invariants?: Invariant[], rest: object = {}): string[] {
  const result = run({ version: 1, protocol, ...SHORT, ...rest }, { probe: true, ...(invariants && { invariants }) });
  expect(result.verdict).toBe("pass");
  expect(result.warnings?.join() ?? "").not.toContain("damaged");
  return (result.remarks ?? []).filter(({ severity }) => severity === "reservation").map(({ text }) => text);
}

// As source, so that the command line can load them too.
const PROTOCOL = `{
  name: "fixed",
  boot: () => ({ role: "follower", writes: 0 }),
  onStart: (state, ctx) => void (state.role = ctx.self === ctx.nodes[0] ? "leader" : "follower"),
  onMessage: {},
  onRequest: { write: (state, request, ctx) => void (state.writes++, ctx.reply(request, { type: "ok" })) },
}`;
const FORMS = {
  short: (role: string) =>
    `defineInvariant("one leader", (_, { all }) => all.filter((node) => node.role === "${role}").length <= 1)`,
  full: (role: string) => `{ name: "one leader", summary: "", begin: () => ({}), onChange(_, __, view) {
    const nodes = view.nodes.filter((node) => view.shown(node)?.role === "${role}");
    return nodes.length > 1 ? { message: "two leaders", nodes } : undefined;
  } }`,
};
const ORIGINS = {
  own: (invariant: string) => [`{ ...${PROTOCOL}, invariants: [${invariant}] }`],
  added: (invariant: string) => [PROTOCOL, `[${invariant}]`],
  part: (invariant: string) => [
    `defineSystem({ name: "system", boot: () => ({}), onMessage: {},
      onRequest: { write: (_, request, ctx) => ctx.forward("store", request) },
      parts: { store: { ...${PROTOCOL}, invariants: [${invariant}] } } })`,
  ],
};

const valueOf = (source: string | undefined) =>
  // oxlint-disable-next-line no-implied-eval
  new Function("defineInvariant", "defineSystem", `return ${source}`)(defineInvariant, defineSystem);

async function commandOutput(command: string[], [protocol, invariants]: string[]): Promise<string> {
  const imports = 'import { defineInvariant, defineSystem } from "splitbrain";\nexport default ';
  const scenario = { version: 1, protocol: "./p.js", ...SHORT, ...(invariants && { invariants: "./i.js" }) };
  const files = {
    "p.js": imports + protocol,
    "i.js": imports + (invariants ?? "[]"),
    "s.yaml": JSON.stringify(scenario),
  };
  const { stdout, code } = await splitbrain([...command, "s.yaml"], { cwd: folderWith(files) });
  expect(code).toBe(0);
  return stdout.replace(/\s+/g, " ");
}

const CALLERS: Record<string, (sources: string[]) => Promise<string>> = {
  library: async ([protocol, invariants]) => remarksOn(valueOf(protocol), valueOf(invariants)).join(),
  async property([protocol, invariants]) {
    const result = await assertProperty(valueOf(protocol), {
      invariants: valueOf(invariants),
      search: "basic",
      runs: 2,
      probe: true,
    });
    expect(result.warnings.join().includes("damaged")).toBe(result.notTested.join().includes("damaged"));
    return result.notTested.join();
  },
  run: (sources) => commandOutput(["run", "--no-trace"], sources),
  hunt: (sources) => commandOutput(["hunt", "--runs", "3", "--workers", "1"], sources),
};

/** CI tries each form from each origin with one caller. */
const CALLER_IN_CI: Record<string, Record<string, string>> = {
  short: { own: "hunt", added: "run", part: "property" },
  full: { own: "run", added: "library", part: "run" },
};

const combinations = Object.entries(FORMS).flatMap(([form, write]) =>
  Object.entries(ORIGINS).flatMap(([origin, place]) =>
    Object.keys(CALLERS)
      .filter((caller) => isNightly || caller === CALLER_IN_CI[form]![origin])
      .map((caller) => ({ form, origin, caller, sourcesFor: (role: string) => place(write(role)) })),
  ),
);

test.each(combinations)("$caller reports a wrong role in the $form form, $origin", slow, async (one) => {
  printed();
  const part = one.origin === "part" ? "store/" : "";
  expect(await CALLERS[one.caller]!(one.sourcesFor("primary"))).toContain(
    `the invariant “${part}one leader” never failed, even on damaged states: \`${part}role\` was only follower or leader`,
  );
  if (one.caller !== "hunt") expect(await CALLERS[one.caller]!(one.sourcesFor("leader"))).not.toContain("damaged");
});

const short = (holds: Parameters<typeof defineInvariant<any>>[1]): Omit<Invariant, "name"> => ({
  ...defineInvariant("", holds),
});
const full = (hooks: Partial<Invariant>) => ({ summary: "", begin: () => new Map(), ...hooks });
const breach = { message: "broken", nodes: [] };

const remembering = (isStored: boolean) =>
  full({
    onChange(leaders, node, view) {
      const { role, term } = view.shown(node);
      if (role !== "leader") return undefined;
      if ((leaders.get(term) ?? node) !== node) return breach;
      return void (isStored && leaders.set(term, node));
    },
  });
const replying = (type: string) =>
  full({
    onReply: (_, node, request, reply, view) =>
      reply.type === type && request.f === "write" && view.shown(node).commitIndex < 1 ? breach : undefined,
  });
const electing = (field: string) =>
  full({
    onEvent: {
      "election.won": (_, node, fields, view) => (fields[field] > view.shown(node).term ? breach : undefined),
    },
  });
const ending = (loop: (nodes: readonly string[]) => string[]) =>
  full({
    onEnd: (_, view) =>
      loop(view.nodes).some((node) => view.shown(node)?.lastApplied > view.shown(node)?.commitIndex)
        ? breach
        : undefined,
  });
const distinct = (of: (node: any) => unknown) =>
  short((_, { all }) => {
    const leaders = all.filter((node) => node.role === "leader");
    return new Set(leaders.map(of)).size === leaders.length;
  });

/** By slip: a correct invariant of Raft, the same with the slip, and what the remark says about it. */
const PAIRS: Record<string, [Omit<Invariant, "name">, Omit<Invariant, "name">, string]> = {
  "a capital letter": [
    short((node) => node.role !== "leader" || node.votedFor !== null),
    short((node) => node.role !== "Leader" || node.votedFor !== null),
    "`role` was only candidate, follower or leader",
  ],
  "a callback without `return`": [
    short((node) => !node.log.some((entry: any) => entry.term > node.term)),
    short((node) => !node.log.some((entry: any) => void (entry.term > node.term))),
    "it read `log` and `term`",
  ],
  "a value that is compared with itself": [
    short((node, { before }) => node.term >= before.term),
    short((_, { before }) => Math.sign(before.term - before.term) >= 0),
    "it read `term`",
  ],
  "a log's `size`": [
    short((node) => !(node.commitIndex > node.log.length)),
    short((node) => !(node.commitIndex > node.log.size)),
    "it read `commitIndex` and `log`",
  ],
  "a misspelled field of the context": [
    short((node, { before, restarted }) => !restarted || node.term >= before.term),
    short((node, context: any) => !context.rebooted || node.term >= context.before.term),
    "it read no field",
  ],
  "a forbidden field that is compared with a text": [
    short((node) => !("error" in node)),
    short((node) => node.role !== "error"),
    "`role`",
  ],
  "a set of states in place of terms": [distinct((node) => node.term), distinct((node) => node), "`role`"],
  "a memory that is never written": [remembering(true), remembering(false), "`role`"],
  "a reply's type": [replying("ok"), replying("success"), "`reply.type` was only"],
  "an event's field": [electing("term"), electing("epoch"), "`election.won.epoch` was always undefined"],
  "a loop over indexes": [ending((nodes) => [...nodes]), ending(Object.keys), "it read no field"],
};

test("each slip is reported with the values that it read, and no correct form is", slow, () => {
  printed();
  const invariants = Object.entries(PAIRS).flatMap(([name, [right, slip]]) => [
    { ...right, name: `right: ${name}` },
    { ...slip, name },
  ]);
  const remarks = remarksOn("raft", invariants, { duration: "4s", workload: { rate: "10/s", until: "1s" } });
  expect(remarks).toEqual(Object.keys(PAIRS).map((name) => expect.stringContaining(`“${name}” never failed`)));
  for (const [at, [, , evidence]] of Object.values(PAIRS).entries()) expect(remarks[at]).toContain(evidence);
});

test("a word that no run had is reported beside a working condition, unless it only exempts nodes", () => {
  printed();
  const invariants = [
    defineInvariant(
      "slip",
      (node, { up }) => node.writes >= 0 && up.filter((one) => one.role === "primary").length < 2,
    ),
    defineInvariant(
      "right",
      (node, { up }) => node.writes >= 0 && up.filter((one) => one.role === "leader").length < 2,
    ),
    defineInvariant("exempting", (node) => node.role === "arbiter" || node.writes >= 0),
  ];
  expect(remarksOn(valueOf(PROTOCOL), invariants)).toEqual([
    expect.stringContaining('“slip” compares `role` with "primary", but `role` was only follower or leader'),
  ]);
});

test("`fields` that never change are reported", () => {
  printed();
  const listing = (field: string) => ({
    ...full({ fields: [field], onChange: (_, node, view) => (view.shown(node).writes < 0 ? breach : undefined) }),
    name: field,
  });
  expect(remarksOn({ ...valueOf(PROTOCOL), invariants: [listing("role"), listing("writes")] })).toEqual([
    expect.stringContaining("“role” is not checked when `writes` changes"),
  ]);
});

test("a misspelled top-level field gets the same sentence in either form and from either origin", () => {
  printed();
  const sentence = "the invariant “x” reads `wirtes`, which was always undefined";
  const unknown = [{ verdict: "unknown", detail: expect.stringContaining(sentence) }];
  const isWrong = (node: any): boolean => node.writes < 0 || node.wirtes < 0;
  const forms = [
    defineInvariant("x", (node) => !isWrong(node)),
    { ...full({ onChange: (_, node, view) => (isWrong(view.shown(node)) ? breach : undefined) }), name: "x" },
  ];
  for (const invariant of forms) {
    const added = run({ version: 1, protocol: valueOf(PROTOCOL), ...SHORT }, { invariants: [invariant] });
    expect(added.expectations).toMatchObject(unknown);
  }

  // A protocol's invariant in the full form records no reads, so only the probe finds the field.
  const [withPredicate, withFullForm] = forms.map((invariant) => ({ ...valueOf(PROTOCOL), invariants: [invariant] }));
  expect(run({ version: 1, protocol: withPredicate, ...SHORT }).expectations).toMatchObject(unknown);
  expect(remarksOn(withFullForm)).toEqual([sentence]);
});

test("with `probe`, `run` prints a check whose event never occurred", () => {
  const output = printed();
  const invariants = [{ ...full({ onEvent: { wrote: () => breach } }), name: "waiting" }];
  remarksOn({ ...valueOf(PROTOCOL), invariants });
  expect(output()).toMatch(/waiting.*no node emitted wrote/);
});

/** Once it has seen a role that is no role, it fails for good. */
const STICKY = `import { defineInvariant } from "splitbrain";
  const outer = { calls: 0, sawDamage: false };
  export default [Object.assign(defineInvariant("sticky", (node) => {
    outer.calls += 1;
    outer.sawDamage ||= !["leader", "follower"].includes(node.role);
    return !outer.sawDamage;
  }), { outer })];`;

test("a check that writes to an outer variable is probed in a second copy of its module", async () => {
  const scenario = JSON.stringify({ version: 1, protocol: "./p.js", invariants: "./i.js", ...SHORT });
  const cwd = folderWith({ "p.js": `export default ${PROTOCOL}`, "i.js": STICKY, "s.yaml": scenario });
  const outerOf = ({ protocol }: Scenario) => Reflect.get(protocol.invariants!.at(-1)!, "outer");
  const loaded = await loadScenario(join(cwd, "s.yaml"), { seed: undefined, mutant: undefined, overrides: [] });
  let copy: Scenario | undefined;
  expect(await probeModules(loaded, (registry) => (copy = loaded.parseWith!(registry)), 1)).toEqual([]);
  expect(outerOf(copy!).sawDamage).toBe(true);
  expect(outerOf(loaded.scenario)).toEqual({ calls: 0, sawDamage: false });
  for (const command of [["run"], ["hunt", "--runs", "3", "--workers", "1"]])
    expect(await splitbrain([...command, "s.yaml"], { cwd })).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^PASS:/m),
    });
});

test("an inline check sees damaged states only with `probe`, and `mayNeverFail` exempts it", async () => {
  const output = printed();
  const roles = new Set<string>();
  const holds = (node: any): boolean => roles.add(node.role).size > 0;
  const protocol = valueOf(PROTOCOL);
  await assertProperty(protocol, { invariants: [defineInvariant("spy", holds)], search: "basic", runs: 2 });
  expect(remarksOn(protocol, [defineInvariant("spy", holds, { mayNeverFail: true })])).toEqual([]);
  expect([...roles].sort()).toEqual(["follower", "leader"]);
  expect(output()).not.toContain("damaged");
  await assertProperty(protocol, {
    invariants: [defineInvariant("spy", holds)],
    search: "basic",
    runs: 2,
    probe: true,
  });
  expect(roles.size).toBeGreaterThan(2);
  expect(output()).toContain("“spy” never failed");
});

test("an exception on a damaged state is no rejection", () => {
  printed();
  const known: any = { leader: { isSafe: true }, follower: { isSafe: true } };
  const invariants = [defineInvariant("throws", (node) => known[node.role].isSafe)];
  expect(remarksOn(valueOf(PROTOCOL), invariants)).toEqual([expect.stringContaining("“throws” never failed")]);
});

test("a variant keeps its base's invariants, and one that it drops is reported", async () => {
  const output = printed();
  const mine = defineInvariant("mine", (node) => node.lastApplied <= node.commitIndex);
  const raft = protocols.raft!;
  const [first, ...others] = raft.invariants!;
  const variant = (fields: object, base = raft) => remarksOn({ ...base, ...fields });
  const alone = { invariants: [mine], knownUntested: ["inherited"] };
  expect(variant({ invariants: [mine] })).toEqual([]);
  expect(variant({ invariants: [...raft.invariants!, mine] })).toEqual([]);
  expect(variant(alone)).toEqual([expect.stringContaining(`${others.length + 1} invariants of raft`)]);
  expect(variant(alone, raftWith(keyValueStore))).toEqual([expect.stringContaining("invariants of Raft")]);
  expect(variant({ invariants: others, knownUntested: [first!.name] })).toEqual([
    expect.stringContaining(`does not check raft's “${first!.name}”`),
  ]);
  const { warnings, notTested } = await assertProperty({ ...raft, ...alone }, { search: "basic", runs: 1 });
  expect([warnings.join(), notTested.join(), output()].map((text) => text.includes("does not check"))).toEqual([
    true,
    true,
    true,
  ]);
});

test("`converged` on a value that never changes is reported, and one that returns to its start is not", () => {
  printed();
  const withReplicated = (replicated: (state: any) => unknown, rest = {}) =>
    remarksOn({ ...valueOf(PROTOCOL), replicated, ...rest }, undefined, {
      workload: { clients: 1, script: [0, 1].map((at) => ({ at: `${at}00ms`, client: "c1", write: "k", to: "n1" })) },
      expect: { converged: { within: "100ms" } },
    });
  expect(withReplicated(({ data }) => ({ data }))).toEqual([
    expect.stringContaining("`converged` compared a constant"),
  ]);
  expect(withReplicated(({ data }) => ({ data }), { knownUntested: ["converged"] })).toEqual([]);
  expect(withReplicated(({ writes }) => writes % 2)).toEqual([]);
});

test.each(testedProtocols)("no check of %s counts as a user's, and a variant that drops them is reported", (name) => {
  printed();
  const protocol = protocols[name]!;
  expect(protocol.invariants?.filter(isUsersCheck) ?? []).toEqual([]);
  const brief = { duration: "1ms", workload: { clients: 0 } };
  const kindsOf = (one: AnyProtocol) =>
    run({ version: 1, protocol: one, ...brief }).remarks?.map(({ kind }) => kind) ?? [];
  expect(kindsOf({ ...protocol, name: "same" })).not.toContain("checks.replaced");
  // A system gets the invariants of its parts' instances back when it is loaded.
  if (protocol.invariants?.length && protocol.instances === undefined)
    expect(kindsOf({ ...protocol, invariants: [], knownUntested: ["inherited"] })).toContain("checks.replaced");
});
