/** Whether a scenario names a module, and not something bundled. The replay's page needs this without the simulator. */
export const isModule = (name: string): boolean => /[/\\]|\.[cm]?[jt]s$/.test(name);
