/** A schedule is the list of steps that repeats a run. Users keep its text in their tests. */
import { usageError } from '../../checker/index.ts';

export type Step =
  | { readonly type: 'timer' | 'wait' | 'submit' | 'restart'; readonly node: string }
  /** `number` counts the messages from one node to another, from 1. A message that no step delivers is lost. */
  | { readonly type: 'deliver'; readonly from: string; readonly node: string; readonly number: number };

export interface Schedule {
  readonly size: number;
  readonly steps: readonly Step[];
  /** Set if the faults then end, and the cluster must make progress. It lists the nodes that stay down. */
  readonly down?: readonly string[] | undefined;
}

export const MAX_NODES = 7;

/** Many implementations need numbers as ids, and these names are easy to convert. */
export function namesOf(size: number): readonly string[] {
  return Array.from({ length: size }, (_, i) => `n${i + 1}`);
}

export function stepText(step: Step): string {
  return step.type === 'deliver' ? `deliver ${step.from}>${step.node} ${step.number}` : `${step.type} ${step.node}`;
}

export function scheduleText({ size, steps, down }: Schedule): string {
  const end = down === undefined ? [] : [down.length === 0 ? 'heal' : `heal without ${down.join(' ')}`];
  return [`nodes ${size}`, ...steps.map(stepText), ...end].join('; ');
}

/** @throws TlaError `usage` */
export function parseSchedule(text: string): Schedule {
  const [first = '', ...rest] = text.split(/[;\n]/).flatMap((part) => part.trim().replace(/\s+/g, ' ') || []);
  const size = Number(/^nodes (\d)$/.exec(first)?.[1]);
  if (!(size >= 2 && size <= MAX_NODES))
    throw usageError(`A schedule starts with "nodes 2" to "nodes ${MAX_NODES}", not ${JSON.stringify(first)}`);
  const end = /^heal(?: without (.+))?$/.exec(rest.at(-1) ?? '');
  const down = end === null ? undefined : (end[1]?.split(/[ ,]+/) ?? []);
  if (down !== undefined && (2 * down.length >= size || !down.every((name) => namesOf(size).includes(name))))
    throw usageError(`${JSON.stringify(rest.at(-1))} must name a minority of the ${size} nodes`);
  return { size, down, steps: (down ? rest.slice(0, -1) : rest).map((part) => parseStep(part, namesOf(size))) };
}

function parseStep(text: string, names: readonly string[]): Step {
  const [, from = '', to = '', number] = /^deliver (\w+) ?> ?(\w+) ([1-9]\d*)$/.exec(text) ?? [];
  if (names.includes(from) && names.includes(to)) return { type: 'deliver', from, node: to, number: Number(number) };
  const [, type, node = ''] = /^(\w+) (\w+)$/.exec(text) ?? [];
  if ((type === 'timer' || type === 'wait' || type === 'submit' || type === 'restart') && names.includes(node)) return { type, node };
  throw usageError(
    `${JSON.stringify(text)} is not a step of ${names.join(', ')}. Steps look like "timer n1", "wait n1", "submit n1", "restart n1" or "deliver n1>n2 1", and the last may be "heal"`,
  );
}
