/**
 * Which commands one run of a test uses, and when. An Antithesis template is a folder of commands whose prefixes say
 * when they run (see template.ts), and a driver is a command of the workload. A template's commands are chosen at
 * random, as Antithesis does.
 */
import type { Command } from "../../../scenario/services/config.ts";
import type { TestCommands } from "../../../scenario/services/test-commands.ts";
import type { Template, Templates } from "./template.ts";

export interface Driver {
  readonly command: Command;
  /** No other driver runs beside it. */
  readonly isExclusive: boolean;
}

export interface Plan {
  /** They run one after another, as do those of `check`. */
  readonly setup: readonly Command[];
  /** Each call of the workload runs one of these. */
  readonly drivers: readonly Driver[];
  /** The workload has a single call. */
  readonly isSingleton: boolean;
  /** One of these runs at a time, beside the drivers. */
  readonly background: readonly Command[];
  readonly check: readonly Command[];
  /** How many of the first commands of `check` are a template's, which may be destructive and are never retried. */
  readonly checksOnce: number;
  /** The drivers are killed before `check`. */
  readonly stopsDrivers: boolean;
  /** There is no `check`, and one more run of `client` takes its place. */
  readonly checksWithClient: boolean;
}

const listOf = (command: Command | undefined): Command[] => (command === undefined ? [] : [command]);

export function planOfCommands({ setup, client, check }: TestCommands): Plan {
  return {
    setup: listOf(setup),
    drivers: listOf(client).map((command) => ({ command, isExclusive: false })),
    isSingleton: false,
    background: [],
    check: listOf(check ?? client),
    checksOnce: 0,
    stopsDrivers: false,
    checksWithClient: check === undefined && client !== undefined,
  };
}

/** Chooses a template, one `first_` command, one singleton or all repeated drivers, and `eventually_` or `finally_`. */
export function planOfTemplate(test: TestCommands, { found, folder }: Templates, random: () => number): Plan {
  // One random item as a list, which is empty if there are no items.
  const pick = <Item>(items: readonly Item[]): Item[] => items.slice(Math.floor(random() * items.length)).slice(0, 1);
  const commandOf = (path: string): Command => [`${folder}/${path}`];
  const driversOf = (paths: readonly string[], isExclusive: boolean): Driver[] =>
    paths.map((path) => ({ command: commandOf(path), isExclusive }));
  const [template] = pick(found) as [Template];
  const repeated = [...driversOf(template.serial_driver, true), ...driversOf(template.parallel_driver, false)];
  // Each driver has an equal chance. Undefined stands for a repeated one, and selects all of those.
  const choices = [...template.singleton_driver, ...repeated.map(() => undefined)];
  const [singleton] = pick(choices);
  const drivers = singleton === undefined ? repeated : driversOf([singleton], true);
  const [ending = []] = pick([template.eventually, template.finally].filter(({ length }) => length > 0));
  return {
    setup: [...listOf(test.setup), ...pick(template.first).map(commandOf)],
    // Without drivers, the `anytime_` commands are the workload.
    drivers: drivers.length > 0 ? drivers : driversOf(template.anytime, false),
    isSingleton: singleton !== undefined,
    background: drivers.length > 0 ? template.anytime.map(commandOf) : [],
    check: [...ending.map(commandOf), ...listOf(test.check)],
    checksOnce: ending.length,
    stopsDrivers: ending === template.eventually,
    checksWithClient: false,
  };
}
