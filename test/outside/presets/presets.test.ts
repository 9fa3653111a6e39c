// @module-tag programs
// @module-tag extended
/** Each preset agrees with the recordings of its real program. The nightly checks those against the program itself. */
import { expect, test } from "vitest";
import { dated, isNightly, slow } from "../../cases.ts";
import { findProgram } from "../../programs.ts";
import { differences, measure, pairOf, PROGRAMS, recorded, typical } from "./measure.ts";

/** Each is on its preset's page. */
const KNOWN: { readonly [cell: string]: readonly string[] } = {
  "etcd deaf": ["outage"],
  "etcd kill": ["outage"],
  "patroni bridge": ["outage"],
};

const cells = Object.keys(recorded);

// CI takes every cell, because a preset's bug often shows in only one.
test.each(cells)("%s agrees with its recording", (cell) => {
  const real = typical(Object.values(recorded[cell]!));
  const runs = [1, 2].map((seed) => measure(cell, "model", seed));
  // The median of three runs lies between any two, so it agrees if both of those do.
  if (isNightly || runs.some((one) => differences(cell, real, one).length > 0)) runs.push(measure(cell, "model", 3));
  expect(differences(cell, real, typical(runs))).toEqual(KNOWN[cell] ?? []);
});

// All cells take 20 CPU minutes, so each night runs a fifth of them.
test.for(cells.filter((_, at) => at % 5 === (dated(0) / 1000) % 5))(
  "the real program repeats %s",
  { ...slow, timeout: 900_000 },
  (cell, { skip }) => {
    if (PROGRAMS === undefined) skip("SPLITBRAIN_PRESET_PROGRAMS is not set");
    if (pairOf(cell).preset === "mongodb" && findProgram("mongod") === undefined) skip("not found on the PATH: mongod");
    expect(differences(cell, recorded[cell]![1]!, measure(cell, "real", 1))).toEqual([]);
  },
);
