/** `splitbrain/assert`, as production loads it: nothing happens. A simulated process gets working versions instead. */

/** Fails the run if the condition is false. The process continues. `details` are shown with the failure. */
export function always(_condition: unknown, _name?: string, _details?: unknown): void {}

/** Marks a state that a hunt should reach in at least one run. */
export function sometimes(_condition: unknown, _name: string): void {}

/** Names a place where a fault can strike, as in `{ when: NAME, kill: emitter }`. Hunts kill processes there. */
export function faultPoint(_name: string): void {}
