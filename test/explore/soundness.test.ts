/** Each protocol here has a bug that a plausible shortcut in the explorer would hide. */
import { describe, expect, test } from "vitest";
import { explore, ms } from "../../sim/library.ts";

const base = { name: "tiny", boot: () => ({}), onMessage: {}, onRequest: {} };
const never = (isBad: (shown: any) => boolean) => ({
  name: "never",
  summary: "",
  begin: () => null,
  onChange: (_: null, node: string, view: any) =>
    isBad(view.shown(node)) ? { message: "bad", nodes: [node] } : undefined,
});
const explored = (protocol: object, bounds: object = {}, rest: object = {}, settings: object = {}) =>
  explore(
    { version: 1, protocol: { ...base, ...protocol } as any, nodes: 2, explore: { crashes: 0, ...bounds }, ...rest },
    settings,
  );

const register = {
  model: "kv",
  boot: () => ({ value: null, writer: "" }),
  onRequest: {
    read: (state: any, request: any, ctx: any) => ctx.reply(request, { type: "ok", value: state.value }),
    write(state: any, request: any, ctx: any) {
      state.value = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
};

describe("orders that matter", () => {
  test("c2 may go first, unless the protocol declares that clients are interchangeable", () => {
    const highestClientWins = {
      ...register,
      promises: { linearizable: true },
      onRequest: {
        ...register.onRequest,
        write(state: any, request: any, ctx: any) {
          if (request.client >= state.writer) Object.assign(state, { value: request.value, writer: request.client });
          ctx.reply(request, { type: "ok" });
        },
      },
    };
    const { counterexample } = explored(highestClientWins, { operations: 3 }, { nodes: 1 });
    expect(counterexample?.steps[0]).toMatchObject({ invoke: "write", client: "c2" });

    const declared = { ...highestClientWins, explore: { symmetricClients: true } };
    expect(explored(declared, { operations: 3 }, { nodes: 1 }).verdict).toBe("pass");
    expect(explored(declared, { operations: 3 }, { nodes: 1 }, { symmetry: false }).verdict).toBe("fail");
  });

  test.each([
    ["Set", () => new Set(), (seen: any, key: string) => [...seen.add(key)]],
    ["Map", () => new Map(), (seen: any, key: string) => [...seen.set(key, true).keys()]],
    ["record", () => ({}), (seen: any, key: string) => Object.keys(Object.assign(seen, { [key]: true }))],
  ])("an invariant sees the order of a %s in its memory", (_, begin, add) => {
    for (const order of ["abc", "bac"]) {
      const said = (seen: any, node: string, { key }: any) =>
        add(seen, key).join("") === order ? { message: order, nodes: [node] } : undefined;
      const protocol = {
        onStart: (_: any, ctx: any) => [..."abc"].forEach((key) => ctx.setTimer("say", ms(1), key)),
        onTimer: { say: (_: any, ctx: any, key: string) => ctx.emit("said", { key }) },
        invariants: [{ name: "order", summary: "", begin, onEvent: { said } }],
      };
      expect(explored(protocol, { timeouts: 3 }, { nodes: 1 }).verdict).toBe("fail");
    }
  });

  test.each(["n2", "n3"])("without symmetry, a record keeps the order of its nodes (%s first)", (first) => {
    const protocol = {
      boot: () => ({ heard: {}, first: null }),
      onStart: (_: any, ctx: any) => (ctx.self === "n1" ? ctx.setTimer("look", ms(1)) : ctx.send("n1", { type: "Hi" })),
      onMessage: { Hi: (state: any, _: any, from: string) => void (state.heard[from] = true) },
      onTimer: { look: (state: any) => void (state.first = Object.keys(state.heard).join()) },
      invariants: [never((shown) => shown.first?.startsWith(`${first},`))],
      explore: { symmetric: true },
    };
    expect(explored(protocol, { timeouts: 1 }, { nodes: 3 }, { symmetry: false }).verdict).toBe("fail");
  });
});

describe("crashes", () => {
  test("a crash loses the messages that a node has sent to itself", () => {
    const protocol = {
      boot: () => ({ boots: 0, got: [] }),
      durable: ["boots", "got"],
      onStart(state: any, ctx: any) {
        state.boots += 1;
        ctx.persist();
        ctx.send(ctx.self, { type: "Work", boot: state.boots });
      },
      onMessage: { Work: (state: any, { boot }: any, _: string, ctx: any) => (state.got.push(boot), ctx.persist()) },
    };
    const invariants = [never(({ got }) => got[0] === 2)];
    expect(explored({ ...protocol, invariants }, { crashes: 1 }, { nodes: 1 }).counterexample?.steps).toEqual([
      { sync: "n1" },
      { crash: "n1" },
      { sync: "n1" },
      { deliver: "Work", from: "n1", to: "n1" },
    ]);
  });

  const counting = (saves: number, isBad: (shown: any) => boolean) => ({
    boot: () => ({ count: 0, recovered: null, got: [] }),
    durable: ["count"],
    onStart(state: any, ctx: any) {
      state.recovered = state.count;
      if (ctx.self === "n1") ctx.setTimer("count", ms(1));
    },
    onTimer: {
      count(state: any, ctx: any) {
        for (let left = saves; left > 0; left -= 1) {
          state.count += 1;
          ctx.persist();
        }
        ctx.send("n2", { type: "Count", count: state.count });
      },
    },
    onMessage: { Count: (state: any, { count }: any) => void state.got.push(count) },
    invariants: [never(isBad)],
  });

  test("a crash can keep some of the saves that one sync would cover", () => {
    const protocol = counting(3, ({ recovered }) => recovered === 2);
    expect(explored(protocol, { timeouts: 1, crashes: 1 }).counterexample?.steps.at(-1)).toMatchObject({ crash: "n1" });
  });

  test("on an ordered link, a crash can keep a save and lose the message that waited for it", () => {
    const protocol = counting(1, ({ got }) => got[0] === 2);
    const { counterexample } = explored(protocol, { timeouts: 2, crashes: 1 }, { network: { fifo: true } });
    expect(counterexample?.steps).toContainEqual({ crash: "n1", keeps: 1 });
  });
});

describe("JavaScript", () => {
  const twoTimers = (first: (state: any, ctx: any) => void, second: (state: any) => void) => ({
    boot: () => ({ list: [], other: [] }),
    onStart: (_: any, ctx: any) => ctx.setTimer("first", ms(1)),
    onTimer: { first: (state: any, ctx: any) => (first(state, ctx), ctx.setTimer("second", ms(1))), second },
    onMessage: { List: () => {} },
    inspect: ({ other }: any) => ({ other }),
    invariants: [never(({ other }) => other.length > 0)],
  });

  test("a field that was sent in a message stays frozen", () => {
    const protocol = twoTimers(
      (state, ctx) => ctx.send(ctx.peers[0], { type: "List", list: state.list }),
      (state) => void state.list.push(1),
    );
    expect(explored(protocol, { timeouts: 2 }).counterexample?.failures[0]!.detail).toMatch(/onTimer\.second threw/);
  });

  test("two fields that share an array differ from two equal arrays", () => {
    const protocol = twoTimers(
      (state, ctx) => void (ctx.pick([false, true]) && (state.other = state.list)),
      (state) => void state.list.push(1),
    );
    expect(explored(protocol, { timeouts: 2 }).verdict).toBe("fail");
  });

  test.each([
    [(state: any) => void (state.list = new Set()), /`list` holds a Set/],
    [(state: any) => void state.list.push(new Map()), /`list` holds a Map/],
    [(state: any) => void (state.list = () => {}), /`list` holds a function/],
  ])("a state that is not plain data is refused: %#", (change, message) => {
    expect(() =>
      explored(
        twoTimers(change, () => {}),
        { timeouts: 1 },
      ),
    ).toThrow(message);
  });

  test("a handler that depends on a variable outside the state is refused", () => {
    let next = 0;
    const protocol = twoTimers(
      (state) => void state.list.push((next += 1)),
      () => {},
    );
    expect(() => explored(protocol, { timeouts: 1 })).toThrow(/timer first fires.*outside its state/s);
  });

  test.each([
    [{ explore: { stateKey: () => JSON.parse("{") } }, /^explore\.stateKey threw SyntaxError/],
    [{ explore: { stateKey: () => ({ at: new Date(0) }) } }, /^explore\.stateKey .*Date is not plain data/],
    [{ explore: { isObsolete: () => JSON.parse("{") } }, /^explore\.isObsolete threw SyntaxError/],
    [{ invariants: [{ ...never(() => false), memoryKey: () => JSON.parse("{") }] }, /“never” threw SyntaxError/],
    [{ invariants: [{ ...never(() => false), begin: () => ({ f() {} }) }] }, /“never” .*function is not plain data/],
  ])("a mistake in a declaration is named: %#", (part, message) => {
    const protocol = twoTimers(
      (_, ctx) => ctx.send(ctx.peers[0], { type: "List" }),
      () => {},
    );
    expect(() => explored({ ...protocol, ...part }, { timeouts: 1 })).toThrow(message);
  });

  test.each([
    ["the parity of the second", (now: number) => Math.floor(now / ms(1000)) % 2 === 1],
    ["a window", (now: number) => now > ms(100) && now < ms(2000)],
  ])("a step that depends on %s is refused", (_, isDue) => {
    const protocol = twoTimers(
      (state, ctx) => void (isDue(ctx.now) && state.list.push(1)),
      () => {},
    );
    expect(() => explored(protocol, { timeouts: 1 })).toThrow(/depends on clocks/);
  });
});

describe("a level counts as checked only if a history was decided", () => {
  const unreplicated = { ...register, invariants: [never(() => false)] };

  test.each(["boundedStaleness(1s)", "eventual"])("%s is about time, so it is not checked", (level) => {
    const result = explored(register, {}, { expect: { [level]: true } });
    expect(result).toMatchObject({ verdict: "unknown", levels: [], unchecked: [level] });
  });

  test("without operations, only the invariants are checked", () => {
    const result = explored(unreplicated, { operations: 0 }, { expect: { linearizable: true } });
    expect(result).toMatchObject({ verdict: "pass", levels: [], unchecked: ["linearizable"] });
  });

  test("a level that the checker never decides is unknown", () => {
    const aborting = {
      transactions: ["list-append"],
      promises: { serializable: true },
      onRequest: { txn: (_: any, request: any, ctx: any) => ctx.reply(request, { type: "fail", error: "mismatch" }) },
    };
    expect(explored(aborting, { operations: 1 })).toMatchObject({
      verdict: "unknown",
      reason: expect.stringMatching(/^serializable could not be decided for any history: the only transaction failed/),
    });
  });

  test("invariants that are switched off are listed as not checked", () => {
    const result = explored(unreplicated, {}, { nodes: 1, expect: { linearizable: true, invariants: "off" } });
    expect(result).toMatchObject({ verdict: "pass", unchecked: ["invariants"] });
  });
});
