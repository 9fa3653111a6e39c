export function unseededLines(path: string, source?: string): [number, number][];
