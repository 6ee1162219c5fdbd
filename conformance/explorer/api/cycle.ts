/**
 * The cycle of a liveness counterexample. No single state shows such a violation, so the subject
 * and its link must name the cycle.
 */

import { keyOf } from './path.ts';
import type { Cycle } from './types.ts';

interface Behaviour {
  readonly states: readonly { readonly values: readonly number[] }[];
  readonly loop?: number | undefined;
}

/**
 * The number of steps in a behaviour's cycle that change the state. Undefined if the behaviour is
 * finite.
 */
export function cycleLength({ states, loop }: Behaviour): number | undefined {
  if (loop === undefined) return undefined;
  const keys = states.slice(loop).map(({ values }) => values.join());
  return keys.filter((key, i) => key !== keys[(i + 1) % keys.length]).length;
}

/** The last segment of a subject in a link, such as `/Live:2:0.1.0.3`. */
export function formatCycle(cycle: Cycle | undefined): string {
  if (cycle === undefined) return '';
  const { property, steps, path } = cycle;
  return `/${encodeURIComponent(property)}:${steps}:${keyOf(path)}`;
}

/** Parses the decoded segment. @throws Error if it is not a cycle */
export function parseCycle(segment: string): Cycle {
  const [, property, steps, path] = /^(.+):(\d+):(\d+(?:\.\d+)*)$/.exec(segment) ?? [];
  if (property === undefined || path === undefined)
    throw new Error('This link is incomplete, so its counterexample cannot be read.');
  const [initial = 0, ...taken] = path.split('.').map(Number);
  return { property, steps: Number(steps), path: { initial, steps: taken } };
}
