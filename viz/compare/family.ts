/** Finds which open run was derived from which. A changed scenario is named `<change> · <original scenario>`. */
export interface Named {
  readonly scenario: string;
  readonly protocol: string;
  readonly seed: number;
}

const SEPARATOR = " · ";

/** The run's nearest ancestor among `runs`, if there is one. */
export function parentAmong<Run>(run: Run, runs: readonly Run[], nameOf: (run: Run) => Named): Run | undefined {
  const { scenario, protocol, seed } = nameOf(run);
  const ancestors = runs.filter(
    (other) =>
      other !== run &&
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
