// @module-tag core
/** The laws of replicated data types, over small courses of updates and joins, in which the same few elements are added and removed again. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { includes } from "../../../protocols/crdt/context.ts";
import { types } from "../../../protocols/crdt/index.ts";
import { rulesOf } from "../../../protocols/crdt/rules.ts";
import { joinStores } from "../../../protocols/crdt/store.ts";
import type { DataType } from "../../../protocols/crdt/type.ts";
import { cases, dated } from "../../cases.ts";
import {
  begin,
  payloadIn,
  seenBy,
  settle,
  specified,
  stepByOperation,
  stepByState,
  type Course,
  type Step,
} from "./replicas.ts";

const COUNT = 3;
const at = fc.nat({ max: COUNT - 1 });
const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(fc.record({ at, f: fc.nat({ max: 2 }), value: fc.nat({ max: 2 }) }), fc.record({ at, from: at })),
  { minLength: 1, maxLength: 14 },
);

const holds = (property: (steps: Step[]) => void): void =>
  fc.assert(fc.property(steps, property), { seed: dated(1), numRuns: cases(100) });

function course(
  type: DataType,
  all: readonly Step[],
  step: typeof stepByState,
  after: (course: Course, at: number) => void = () => {},
): Course {
  const whole = begin(type, COUNT);
  for (const one of all) {
    step(type, whole, one);
    after(whole, one.at);
  }
  return whole;
}

describe.each(types.filter(({ join }) => join !== undefined).map((type) => [type.name, type] as const))(
  "%s by state",
  (_, type) => {
    const rules = rulesOf(type);

    it("joins in any order and any number of times to the same", () => {
      holds((all) => {
        const { stores } = course(type, all, stepByState);
        const [a, b, c] = [
          stores.at(-1)!,
          stores[Math.floor(stores.length / 2)]!,
          stores[Math.floor(stores.length / 3)]!,
        ];
        const join = (one: typeof a, other: typeof a): unknown =>
          rules.join(payloadIn(type, one), payloadIn(type, other), { a: one.context, b: other.context });
        expect(join(a, a)).toEqual(payloadIn(type, a));
        expect(join(a, b)).toEqual(join(b, a));
        expect(joinStores(joinStores(a, b, rules), c, rules)).toEqual(joinStores(a, joinStores(b, c, rules), rules));
        const both = joinStores(a, b, rules);
        expect(join(both, b)).toEqual(payloadIn(type, both));
      });
    });

    it("gains by a delta what it gains by the whole", () => {
      holds((all) => {
        const { deltas, stores } = course(type, all, stepByState);
        for (const { before, delta, after } of deltas) {
          const receiver = stores.find(({ context }) => includes(context, before.context))!;
          expect(joinStores(receiver, delta, rules)).toEqual(joinStores(receiver, after, rules));
        }
      });
    });

    it("shows what its specification makes of what it has seen, and the same everywhere in the end", () => {
      holds((all) => {
        const check = ({ replicas, updates }: Course, one: number): void => {
          const { store } = replicas[one]!;
          expect(type.value(payloadIn(type, store))).toEqual(specified(type, updates, store.context.upTo));
        };
        const whole = course(type, all, stepByState, check);
        settle(type, whole, stepByState);
        const { replicas } = whole;
        expect(replicas.map(({ store }) => store)).toEqual(replicas.map(() => replicas[0]!.store));
      });
    });
  },
);

describe.each(types.filter(({ effect }) => effect !== undefined).map((type) => [type.name, type] as const))(
  "%s by operation",
  (_, type) => {
    it("shows what its specification makes of what it has seen, and the same everywhere in the end", () => {
      holds((all) => {
        const check = ({ replicas, updates }: Course, one: number): void => {
          expect(type.value(replicas[one]!.payload)).toEqual(specified(type, updates, seenBy(replicas[one]!)));
        };
        const whole = course(type, all, stepByOperation, check);
        settle(type, whole, stepByOperation);
        const { replicas, updates } = whole;
        expect(replicas.map(({ operations }) => operations.length)).toEqual(replicas.map(() => updates.length));
        expect(replicas.map(({ payload }) => type.value(payload))).toEqual(
          replicas.map(() => type.value(replicas[0]!.payload)),
        );
      });
    });
  },
);
