import { describe, expect, it } from "vitest";
import { Stream } from "../../sim/kernel/stream.ts";
import { faultKinds } from "../../sim/scenario/format/index.ts";
import { parseDuration, parseDurationRange } from "../../sim/scenario/values/quantities.ts";
import { Dice } from "../../sim/scenario/random/dice.ts";
import { drawable } from "../../sim/scenario/random/kinds.ts";
import { drawSchedule, type DrawnFault, type RandomSettings } from "../../sim/scenario/random/schedule.ts";
import type { Scene } from "../../sim/scenario/random/victims.ts";
import { run } from "../runs.ts";
import { parse, SECOND, spanOf } from "./drawn.ts";
import { sampled, slow } from "../cases.ts";

const scene: Scene = { nodes: ["n1", "n2", "n3", "n4", "n5"], zones: [], events: [], hasLeader: true, hasServiceTime: true, hasChecksum: true, haltsOnDamage: false };
const settings: RandomSettings = {
  kinds: Object.keys(drawable),
  intensity: 0.3,
  phases: true,
  heal: "all",
  moments: true,
  gambits: false,
  isUsual: false,
  fromNs: SECOND,
  untilNs: 21 * SECOND,
};
const drawn = (seed: number, more: Partial<RandomSettings> = {}, where: Scene = scene): DrawnFault[] => drawSchedule({ ...settings, ...more }, where, { all: new Stream(`test/${seed}`), moments: new Stream(`moments/${seed}`), gambits: new Stream(`gambits/${seed}`), frail: new Stream(`frail/${seed}`) });

const kindOf = (fault: DrawnFault): string => Object.keys(fault).find((key) => Object.hasOwn(drawable, key)) as string;

/** The share of the window in which at least one fault lasts. */
function coverage(schedule: readonly DrawnFault[], from: number, until: number): number {
  let covered = 0;
  let end = from;
  for (const [begins, ends] of schedule.map(spanOf)) {
    covered += Math.max(0, Math.min(ends, until) - Math.max(begins, end));
    end = Math.max(end, Math.min(ends, until));
  }
  return covered / (until - from);
}

const seeds = Array.from({ length: 300 }, (_, seed) => seed);
const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

describe("every kind of fault", () => {
  it("is drawn, but for `heal`, which would end what the others began, who comes, goes and is upgraded, the faults of services, and `random` itself", () => {
    expect(Object.keys(faultKinds).filter((kind) => !Object.hasOwn(drawable, kind)).sort()).toEqual(["action", "delayMessage", "deploy", "dropMessage", "exec", "fireTimer", "heal", "hold", "join", "kill", "killChild", "leave", "load", "promote", "random", "reset", "silentClient", "stall", "stop",
      "throttle", "twin", "upgrade"]);
  });

  it.each(Object.keys(drawable))("%s is drawn as a file would say it, 40 times", (kind) => {
    const { draw, lasting } = drawable[kind] as (typeof drawable)[string];
    const dice = new Dice(new Stream(kind));
    const all = Array.from({ length: 40 }, () => draw(dice, scene)).concat(lasting?.(["n2", "n4"]) ?? []);
    const items = all.map(({ value, beside }) => ({ at: "1s", for: "10ms", [kind]: value, ...beside }));
    const text = JSON.stringify({ version: 1, protocol: "raft", nodes: 5, cpu: { perMessage: "1us" }, faults: items });
    expect(parse(text).world.faults.map((fault) => fault.kind)).toEqual(items.map(() => kind));
  });

  it("is drawn for the smallest cluster that it makes sense in", () => {
    for (const nodes of [["n1"], ["n1", "n2"], ["n1", "n2", "n3"]]) {
      const small = { ...scene, nodes };
      const kinds = Object.keys(drawable).filter((kind) => drawable[kind]?.lacks?.(small) === undefined);
      const items = seeds.slice(0, sampled(15, 60)).flatMap((seed) => drawn(seed, { kinds }, small));
      const text = JSON.stringify({ version: 1, protocol: "raft", nodes: nodes.length, duration: "30s", cpu: { perMessage: "1us" }, faults: items });
      expect(parse(text).world.faults).toHaveLength(items.length);
    }
  });
});

describe("a drawn schedule", () => {
  it("keeps within its window, and everything in it has ended by then", () => {
    for (const seed of seeds) {
      for (const phases of [true, false]) {
        const spans = drawn(seed, { phases }).map(spanOf);
        expect(Math.min(...spans.map(([from]) => from))).toBeGreaterThanOrEqual(SECOND);
        expect(Math.max(...spans.map(([, until]) => until))).toBeLessThanOrEqual(21 * SECOND);
        expect(spans.length).toBeGreaterThan(0);
      }
    }
  });

  it("is in order, and in whole milliseconds", () => {
    for (const seed of seeds) {
      const times = drawn(seed).map((fault) => spanOf(fault)[0]);
      expect(times).toEqual(times.slice().sort((a, b) => a - b));
      expect(times.filter((time) => time % 1_000_000 !== 0)).toEqual([]);
    }
  });

  it.each([0.1, 0.3, 0.6])("with phases and an intensity of %f has something wrong for that share of its time, on average over 300 seeds", (intensity) => {
    const shares = seeds.map((seed) => coverage(drawn(seed, { intensity }), SECOND, 21 * SECOND));
    expect(mean(shares)).toBeGreaterThan(intensity * 0.93);
    expect(mean(shares)).toBeLessThan(intensity * 1.07);
    // Each seed has an intensity of its own, around that one.
    expect(Math.min(...shares)).toBeLessThan(intensity * 0.7);
    expect(Math.max(...shares)).toBeGreaterThan(intensity * 1.3);
  });

  it.each([0.1, 0.3, 0.6])("and without phases too: %f", (intensity) => {
    const share = mean(seeds.map((seed) => coverage(drawn(seed, { intensity, phases: false }), SECOND, 21 * SECOND)));
    expect(share).toBeGreaterThan(intensity * 0.85);
    expect(share).toBeLessThan(intensity * 1.15);
  });

  it("has calm between the phases of trouble: gaps of half a second or more, in nine of ten seeds two of them", () => {
    const gaps = seeds.map((seed) => {
      let end = SECOND;
      let count = 0;
      for (const [from, until] of drawn(seed).map(spanOf)) {
        if (from - end >= SECOND / 2) count += 1;
        end = Math.max(end, until);
      }
      return count;
    });
    expect(gaps.filter((count) => count >= 2).length).toBeGreaterThan(270);
  });

  it("switches whole kinds on and off: each is missing in half of the seeds or more, and is there in many", () => {
    const kinds = seeds.map((seed) => new Set(drawn(seed).map(kindOf)));
    for (const kind of Object.keys(drawable)) {
      const share = kinds.filter((some) => some.has(kind)).length / seeds.length;
      expect([kind, share > 0.2, share < 0.55]).toEqual([kind, true, true]);
    }
  });

  it("strikes nodes by name and by selectors", () => {
    const text = seeds.map((seed) => JSON.stringify(drawn(seed))).join("");
    for (const word of ["n1", "n5", "leader", "follower", "random", "minority", "majority", "all", "rest"]) expect(text).toContain(`"${word}"`);
    const alone = seeds.map((seed) => JSON.stringify(drawn(seed, {}, { ...scene, hasLeader: false }))).join("");
    expect(alone).not.toContain("leader");
  });

  it("has some series of short faults, each of which has room for four occurrences or more", () => {
    const series = seeds.flatMap((seed) => drawn(seed)).filter(({ every }) => every !== undefined);
    expect(series.length).toBeGreaterThan(seeds.length / 2);
    for (const fault of series) {
      const [from, until] = spanOf(fault);
      expect((until - from) / parseDurationRange(fault.every as string)[1]).toBeGreaterThanOrEqual(3.9);
      expect(parseDurationRange(fault.for as string)[1]).toBeLessThanOrEqual(parseDurationRange(fault.every as string)[0]);
    }
  });

  it("of one kind has that kind alone", () => {
    for (const seed of seeds.slice(0, 50)) expect(new Set(drawn(seed, { kinds: ["pause"] }).map(kindOf))).toEqual(new Set(["pause"]));
  });

  it("stays short of what a file may hold, however long the run: a day has fewer than 1,500 faults", () => {
    const long = seeds.slice(0, 20).map((seed) => drawn(seed, { intensity: 0.6, untilNs: 86_400 * SECOND }).length);
    expect(Math.max(...long)).toBeLessThan(1_500);
  });
});

describe("a schedule for a protocol that has events", () => {
  const events = ["election.won", "entry.committed"];
  const aimed = (seed: number, more: Partial<RandomSettings> = {}): DrawnFault[] => drawn(seed, more, { ...scene, events });
  const waiting = (schedule: readonly DrawnFault[]): DrawnFault[] => schedule.filter(({ when }) => when !== undefined);

  it("has faults that wait for one of them in about half of the seeds, and there for a fifth to seven tenths of all", () => {
    const shares = seeds.map((seed) => waiting(aimed(seed)).length / aimed(seed).length);
    const some = shares.filter((share) => share > 0);
    expect(some.length).toBeGreaterThan(120);
    expect(some.length).toBeLessThan(165);
    expect(mean(some)).toBeGreaterThan(0.25);
    expect(mean(some)).toBeLessThan(0.5);
    expect(new Set(seeds.flatMap((seed) => waiting(aimed(seed)).map(({ when }) => when)))).toEqual(new Set(events));
  });

  it("is the schedule without events but for those: the same kinds strike the same nodes, and what has a time has the same", () => {
    const bare = ({ at: _, when: __, nth: ___, after: ____, between: _____, for: ______, ...rest }: DrawnFault): object => rest;
    for (const seed of seeds.slice(0, 100)) {
      const [with_, without] = [aimed(seed), drawn(seed)];
      expect(with_.map(bare)).toEqual(without.map(bare));
      expect(with_.filter(({ when }) => when === undefined)).toEqual(without.filter((_, at) => with_[at]?.when === undefined));
      expect(aimed(seed, { moments: false })).toEqual(without);
    }
  });

  it("keeps within its window all the same, and each that waits lasts for half of its own window at most", () => {
    for (const seed of seeds) {
      for (const heal of ["all", "quorum"] as const) {
        for (const fault of waiting(aimed(seed, { heal }))) {
          const [from, until] = spanOf(fault);
          expect([from >= SECOND, until <= 21 * SECOND]).toEqual([true, true]);
          expect(2 * parseDuration(fault.for as string)).toBeLessThanOrEqual(until - from);
          expect(parseDuration(fault.for as string)).toBeGreaterThanOrEqual(20_000_000);
        }
      }
    }
  });

  it("waits with nothing that lies in wait by itself, with no series, and with no restart where somebody is to stay down", () => {
    for (const seed of seeds) {
      for (const fault of waiting(aimed(seed, { heal: "quorum" }))) expect([fault["amid"], fault.every, fault["restart"]]).toEqual([undefined, undefined, undefined]);
    }
  });

  it("waits mostly for the next occurrence, and mostly for no more than 10 ms after it", () => {
    const all = seeds.flatMap((seed) => waiting(aimed(seed)));
    const shareOf = (is: (fault: DrawnFault) => boolean): number => all.filter(is).length / all.length;
    expect(Math.abs(shareOf(({ nth }) => nth === undefined) - 0.7)).toBeLessThan(0.06);
    expect(Math.abs(shareOf(({ after }) => after === undefined) - 0.4)).toBeLessThan(0.06);
    expect(Math.max(...all.map(({ nth = 1 }) => nth))).toBeLessThanOrEqual(30);
    expect(Math.max(...all.map(({ after = "0s" }) => parseDuration(after)))).toBeLessThanOrEqual(SECOND / 10);
  });

  it("strikes in runs: most of Raft's waits for an election or a commit find one, and nothing is under way when the calm begins", () => {
    let [waits, struck] = [0, 0];
    for (let seed = 1; seed <= 8; seed += 1) {
      const { result } = run(parse("version: 1\nprotocol: raft\nnodes: 3\nduration: 8s\nworkload: { clients: 1, rate: 10/s }\nfaults: [{ random: { intensity: 60%, kinds: [crash, isolate, pause] } }]\nexpect: { progress: { within: 2s } }", seed));
      const list = (result.schedule ?? []) as readonly DrawnFault[];
      waits += waiting(list).length;
      struck += result.faults.length - list.filter(({ when, every }) => when === undefined && every === undefined).length;
      const last = Math.max(...result.faults.filter((fault) => !("amid" in fault)).map(({ untilNs }) => untilNs ?? Infinity));
      expect([seed, last <= 6 * SECOND]).toEqual([seed, true]);
      expect(result.verdict).toBe("pass");
    }
    expect(waits).toBeGreaterThan(5);
    expect(struck).toBeGreaterThan(waits / 3);
  });
});

describe("a schedule with gambits", () => {
  const events = ["election.started", "election.won"];
  const where = { ...scene, events };
  const played = (seed: number, more: Partial<RandomSettings> = {}): DrawnFault[] => drawn(seed, { gambits: true, ...more }, where);
  const isWaiting = ({ when }: DrawnFault): boolean => when !== undefined;

  it("has some in about two thirds of the seeds; in the others it is what it is without", () => {
    const same = seeds.filter((seed) => JSON.stringify(played(seed)) === JSON.stringify(drawn(seed, {}, where)));
    expect(same.length).toBeGreaterThan(80);
    expect(same.length).toBeLessThan(135);
  });

  it("is in order and keeps within its window, and everything in it has ended by then", () => {
    for (const seed of seeds) {
      for (const heal of ["all", "quorum"] as const) {
        const spans = played(seed, { heal }).map(spanOf);
        const ends = spans.map(([, until]) => until).filter((until) => until !== Infinity);
        expect([Math.min(...spans.map(([from]) => from)) >= SECOND, Math.max(...ends) <= 21 * SECOND, spans.length > 0]).toEqual([true, true, true]);
        expect(spans.map(([from]) => from)).toEqual(spans.map(([from]) => from).sort((a, b) => a - b));
      }
    }
  });

  it("has something wrong for the same share of its time as without", () => {
    const share = (gambits: boolean): number => mean(seeds.map((seed) => coverage(played(seed, { gambits, moments: false }), SECOND, 21 * SECOND)));
    expect(share(true) / share(false)).toBeGreaterThan(0.93);
    expect(share(true) / share(false)).toBeLessThan(1.07);
  });

  it("has no kinds but those that it may have, and nothing that waits where nothing is to", () => {
    for (const kinds of [["pause"], ["skew"], ["crash", "partition"], ["isolate", "diskError"]]) {
      for (const seed of seeds.slice(0, 40)) expect(kinds).toEqual(expect.arrayContaining([...new Set(played(seed, { kinds }).map(kindOf))]));
    }
    expect(seeds.flatMap((seed) => played(seed, { moments: false })).filter(isWaiting)).toEqual([]);
    expect(seeds.flatMap((seed) => drawn(seed, { gambits: true })).filter(isWaiting)).toEqual([]);
  });

  it("is said as a file would say it, for clusters of every size", () => {
    for (const count of [1, 2, 3, 4, 5, 7]) {
      const nodes = Array.from({ length: count }, (_, index) => `n${index + 1}`);
      const kinds = Object.keys(drawable).filter((kind) => drawable[kind]?.lacks?.({ ...where, nodes }) === undefined);
      const items = seeds.slice(0, sampled(15, 60)).flatMap((seed) => drawn(seed, { gambits: true, kinds }, { ...where, nodes }));
      const text = JSON.stringify({ version: 1, protocol: "raft", nodes: count, duration: "30s", cpu: { perMessage: "1us" }, faults: items });
      expect(parse(text).world.faults).toHaveLength(items.length);
    }
  });

  it.each([3, 4, 5, 6])("has majorities that take turns and share one node of %d; where a node stops meanwhile, it is that one", (count) => {
    const nodes = Array.from({ length: count }, (_, index) => `n${index + 1}`);
    const only = { kinds: ["partition", "crash"], moments: false };
    const swings = seeds.map((seed) => drawn(seed, { ...only, gambits: true }, { ...where, nodes })).filter((schedule) => {
      const sides = schedule.filter((fault) => kindOf(fault) === "partition").map((fault) => JSON.stringify(fault["partition"]));
      // Other plots have sides of their own, and stop whoever leads.
      return sides.length > 3 && new Set(sides).size === 2 && !JSON.stringify(schedule).includes('"leader"');
    });
    expect(swings.length).toBeGreaterThan(5);
    for (const schedule of swings) {
      const [one, other] = [...new Set(schedule.flatMap((fault) => (fault["partition"] === undefined ? [] : [JSON.stringify((fault["partition"] as unknown[])[0])])))].map((text) => JSON.parse(text) as string[]) as [string[], string[]];
      const shared = one.filter((node) => other.includes(node));
      expect([shared.length, new Set([...one, ...other]).size]).toEqual([1, count]);
      expect(Math.max(one.length, other.length)).toBeGreaterThan(count / 2);
    }
  });

  it("has a node between two halves that stops when something has come about, and leaders that few have heard when they stop", () => {
    const events = ["election.won", "entry.committed"];
    const played = (kinds: readonly string[]): DrawnFault[][] => seeds.map((seed) => drawn(seed, { kinds, moments: true, gambits: true }, { ...scene, events }));
    const stops = played(["bridge", "crash"]).flatMap((schedule) => {
      const bridge = schedule.find((fault) => fault["bridge"] !== undefined && schedule.some(({ when, at }) => when !== undefined && at === undefined));
      return bridge === undefined ? [] : [[(bridge["bridge"] as unknown[])[1], ...schedule.flatMap((fault) => (fault.when === undefined ? [] : [fault["crash"]]))]];
    });
    expect(stops.filter(([hinge, ...crashed]) => crashed.length > 2 && crashed.every((node) => node === hinge)).length).toBeGreaterThan(10);

    const glimpses = played(["partition", "crash"]).flatMap((schedule) => schedule.filter((fault) => fault.at !== undefined && JSON.stringify(fault["partition"] ?? "").startsWith('[["leader",') && parseDuration(fault.for as string) <= 140_000_000));
    expect(glimpses.length).toBeGreaterThan(20);
  });

  it("has rivals who take turns to win, and are cut off at once at first, and later each time after that", () => {
    const events = ["election.won"];
    const only = { kinds: ["partition", "block", "isolate"], moments: true, gambits: true };
    const duels = seeds.map((seed) => drawn(seed, only, { ...scene, events }).filter((fault) => fault["isolate"] !== undefined && fault.when !== undefined)).filter((cuts) => {
      return cuts.length > 3 && new Set(cuts.map((cut) => cut["isolate"])).size === 2 && cuts.every((cut, at) => cut["isolate"] === cuts[at % 2]?.["isolate"]);
    });
    const after = duels.map((cuts) => cuts.map((cut) => (cut.after === undefined ? 0 : parseDuration(cut.after))));
    expect(after.filter((times) => times.some((time) => time > 0)).length).toBeGreaterThan(20);
    // A phase of its own begins at once again.
    for (const times of after) expect(times.every((time, at) => time === 0 || time > (times[at - 2] as number))).toBe(true);
  });
});

describe("damaged disks", () => {
  const halting = { ...scene, haltsOnDamage: true };
  const usual = { isUsual: true, gambits: true };
  const struck = (schedule: readonly DrawnFault[]): string[] => [...new Set(schedule.flatMap((fault) => (fault["bitrot"] === undefined ? [] : [fault["bitrot"] as string])))];

  it("are drawn unasked where a node halts that finds its own damaged, of a minority, and checksums tell", () => {
    const isUsual = (where: Scene): boolean => drawable["bitrot"]?.isOnlyNamed?.(where) !== true;
    expect([isUsual(halting), isUsual(scene), isUsual({ ...halting, nodes: ["n1", "n2"] })]).toEqual([true, false, false]);
    const schedules = seeds.map((seed) => drawn(seed, usual, halting));
    expect(schedules.filter((schedule) => struck(schedule).length > 0).length).toBeGreaterThan(30);
    expect(Math.max(...schedules.map((schedule) => struck(schedule).length))).toBe(2);
    for (const fault of schedules.flat()) if (fault["bitrot"] !== undefined) expect(fault["detected"]).toBe(true);
  });

  it("are those of the nodes that stay broken, where some do", () => {
    for (const seed of seeds) {
      const schedule = drawn(seed, { ...usual, heal: "quorum" }, halting);
      const broken = schedule.filter(({ for: lasts, every, bitrot }) => lasts === undefined && every === undefined && bitrot === undefined);
      expect(struck(schedule).filter((node) => !JSON.stringify(broken).includes(`"${node}"`))).toEqual([]);
    }
  });

  it("are drawn for Raft, and not where its nodes go on with an empty disk, nor for a protocol that does", slow, () => {
    const kindsOf = (more: string): Set<string> => new Set(seeds.slice(0, 40).flatMap((seed) => (parse(`version: 1\nduration: 20s\nnodes: 3\nfaults: [{ random: {} }]\n${more}`, seed).random?.kinds ?? []).map(({ kind }) => kind)));
    expect(kindsOf("protocol: raft").has("bitrot")).toBe(true);
    expect(kindsOf("protocol: raft\noptions: { recovery: discard }").has("bitrot")).toBe(false);
    expect(kindsOf("protocol: lww-register").has("bitrot")).toBe(false);
  });
});

describe("`heal: quorum`", () => {
  const quorum = seeds.map((seed) => drawn(seed, { heal: "quorum" }));

  it("leaves two of five nodes broken to the end, which began to be so within the window, and never a third", () => {
    const brokenIn = (schedule: readonly DrawnFault[]): readonly string[] =>
      schedule.filter((fault) => fault.for === undefined).flatMap((fault) => {
        const value = fault[kindOf(fault)] as readonly unknown[];
        return kindOf(fault) === "partition" ? (value[0] as string[]) : (value as string[]);
      });
    expect(new Set(quorum.map((schedule) => brokenIn(schedule).length))).toEqual(new Set([2]));
    expect(new Set(quorum.flatMap(brokenIn))).toEqual(new Set(scene.nodes));
    for (const schedule of quorum) for (const fault of schedule) expect(spanOf(fault)[0]).toBeLessThan(21 * SECOND);
  });

  it("takes them out by kinds that do so, and starts none of them again", () => {
    const lasting = quorum.map((schedule) => schedule.filter((fault) => fault.for === undefined));
    expect([...new Set(lasting.flat().map(kindOf))].sort()).toEqual(Object.keys(drawable).filter((kind) => drawable[kind]?.lasting !== undefined).sort());
    for (const schedule of quorum) {
      const first = schedule.findIndex((fault) => fault.for === undefined);
      expect(schedule.slice(first).map(kindOf)).not.toContain("restart");
    }
  });
});
