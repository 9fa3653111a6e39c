export function unseededLines(path: string, source?: string): [number, number][];
export const GENERATED: string[];
export function importsReaching(roots: string[], path: string): string[];
