export function runParts(parts: string[], args: string[]): Promise<{ part: string; code: number; ms: number }[]>;
