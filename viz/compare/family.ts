/** Finds which open run was derived from which. A changed scenario is named `<change> · <original scenario>`. */
export interface Named {
  readonly scenario: string;
  readonly protocol: string;
  readonly seed: number;
  /** Identifies an open run. */
  readonly address?: string;
  /** The addresses of the runs that What if made this one from. Without them, only the names show its descent. */
  readonly origins?: readonly string[] | undefined;
}

const SEPARATOR = " · ";

/** The run's nearest ancestor among `runs`, if there is one. */
export function parentAmong<Run>(run: Run, runs: readonly Run[], nameOf: (run: Run) => Named): Run | undefined {
  const { scenario, protocol, seed, origins } = nameOf(run);
  const ancestors = runs.filter(
    (other) =>
      other !== run &&
      (origins === undefined || origins.includes(nameOf(other).address!)) &&
      nameOf(other).protocol === protocol &&
      nameOf(other).seed === seed &&
      scenario.endsWith(SEPARATOR + nameOf(other).scenario),
  );
  return ancestors.sort((a, b) => nameOf(b).scenario.length - nameOf(a).scenario.length)[0];
}

/** The part of a run's name that describes its change, or the full name if its parent is not open. */
export function changeOf({ scenario }: Named, parent: Named | undefined): string {
  return parent === undefined
    ? scenario
    : scenario.slice(0, scenario.length - parent.scenario.length - SEPARATOR.length);
}

/** Orders the runs so that each is followed by its descendants. */
export function byDescent<Run>(runs: readonly Run[], nameOf: (run: Run) => Named): Run[] {
  const descendantsOf = (parent: Run | undefined): Run[] =>
    runs.filter((run) => parentAmong(run, runs, nameOf) === parent).flatMap((run) => [run, ...descendantsOf(run)]);
  return descendantsOf(undefined);
}
