/** The generated files, by their paths in the package. */
export function stateTypeFiles(root: string): Record<string, string>;
