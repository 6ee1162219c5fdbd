/** A schedule is the list of steps that repeats a run. Users keep its text in their tests. */
import { usageError } from '../../checker/index.ts';

export const OF_ONE_NODE = [
  'timer',
  'wait',
  'submit',
  'restart',
  'resume',
  'query',
  'compact',
] as const;
export const OF_TWO_NODES = ['transfer', 'add', 'remove'] as const;

export type Step = {
  readonly node: string;
  /** The milliseconds that pass on the node's clock before the step. */
  readonly after?: number | undefined;
  /**
   * Leaves the step unfinished. 2 stops it at its second pause, `{ stall: 2 }` at the second place
   * where a thread can be delayed, and `overlap` starts it together with the node's next step.
   */
  readonly hold?: number | { readonly stall: number } | 'overlap' | undefined;
  /** Set if the user expects that the step cannot be taken, because a fix prevents it. */
  readonly isOptional?: true;
} & (
  | { readonly type: (typeof OF_ONE_NODE)[number] }
  | { readonly type: (typeof OF_TWO_NODES)[number]; readonly other: string }
  /**
   * `number` counts the messages from one node to another, from 1. A message that no step delivers
   * is lost.
   */
  | { readonly type: 'deliver'; readonly from: string; readonly number: number }
);

export interface Schedule {
  readonly size: number;
  readonly steps: readonly Step[];
  /**
   * Set if the faults then end, and the cluster must make progress. It lists the nodes that stay
   * down.
   */
  readonly down?: readonly string[] | undefined;
  /** Whether the nodes then run on the shared clock. */
  readonly isOnClock?: boolean | undefined;
  /**
   * Whether timers end slightly late during the faults, as they do on the shared clock. They do by
   * default, but not in a text that lacks `late timers`, because that would change saved schedules.
   */
  readonly lateTimers?: boolean | undefined;
}

const LATE_TIMERS = 'late timers';
const IF_POSSIBLE = ' if possible';

/** Many implementations need numbers as ids, and these names are easy to convert. */
const NAMES: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'];

export const MAX_NODES: number = NAMES.length;

export function namesOf(size: number): readonly string[] {
  return NAMES.slice(0, size);
}

const CODE_OF_1 = '1'.charCodeAt(0);

/** 0 for n1, and so on. */
export function positionOf(name: string): number {
  return name.charCodeAt(1) - CODE_OF_1;
}

export function stepText(step: Step): string {
  const { type, node, hold, after } = step;
  const nodes =
    type === 'deliver'
      ? `${step.from}>${node} ${step.number}`
      : 'other' in step
        ? `${node} ${step.other}`
        : node;
  const time = after === undefined ? '' : ` ${type === 'wait' ? 'for' : 'after'} ${after}`;
  return `${type} ${nodes}${time}${holdText(hold)}${step.isOptional ? IF_POSSIBLE : ''}`;
}

function holdText(hold: Step['hold']): string {
  if (hold === undefined) return '';
  if (hold === 'overlap') return ' overlap';
  return typeof hold === 'number' ? ` pause ${hold}` : ` stall ${hold.stall}`;
}

export function scheduleText({ size, steps, down, isOnClock, lateTimers }: Schedule): string {
  const heal = isOnClock ? 'heal on one clock' : 'heal';
  const end =
    down === undefined ? [] : [down.length === 0 ? heal : `${heal} without ${down.join(' ')}`];
  return [
    `nodes ${size}`,
    ...(lateTimers ? [LATE_TIMERS] : []),
    ...steps.map(stepText),
    ...end,
  ].join('; ');
}

/** @throws TlaError `usage` */
export function parseSchedule(text: string): Schedule {
  const [first = '', ...parts] = text
    .split(/[;\n]/)
    .flatMap((part) => part.trim().replace(/\s+/g, ' ') || []);
  const lateTimers = parts[0] === LATE_TIMERS;
  const rest = parts.slice(Number(lateTimers));
  const size = Number(/^nodes (\d)$/.exec(first)?.[1]);
  if (!(size >= 2 && size <= MAX_NODES))
    throw usageError(
      `A schedule starts with "nodes 2" to "nodes ${MAX_NODES}", not ${JSON.stringify(first)}`,
    );
  const end = /^heal( on one clock)?(?: without (.+))?$/.exec(rest.at(-1) ?? '');
  const down = end === null ? undefined : (end[2]?.split(/[ ,]+/) ?? []);
  if (
    down !== undefined &&
    (2 * down.length >= size || !down.every((name) => namesOf(size).includes(name)))
  )
    throw usageError(`${JSON.stringify(rest.at(-1))} must name a minority of the ${size} nodes`);
  return {
    size,
    down,
    isOnClock: end?.[1] !== undefined,
    lateTimers,
    steps: (down ? rest.slice(0, -1) : rest).map((part) => parseStep(part, namesOf(size))),
  };
}

/** Splits off the end of a step, such as `after 30 pause 1`. */
function parseTiming(text: string): Pick<Step, 'hold' | 'after'> & { readonly plain: string } {
  const [, overlapping] = /^(deliver .+) overlap$/.exec(text) ?? [];
  if (overlapping !== undefined) return { plain: overlapping, hold: 'overlap' };
  const [, timed = text, kind, number] =
    /^(?!restart)(.+) (pause|stall) ([1-9]\d*)$/.exec(text) ?? [];
  const [, plain = timed, time] =
    /^(deliver .+) after ([1-9]\d{0,8})$/.exec(timed) ??
    /^(wait .+) for ([1-9]\d{0,8})$/.exec(timed) ??
    [];
  const hold = kind === 'stall' ? { stall: Number(number) } : Number(number);
  return {
    plain,
    hold: kind === undefined ? undefined : hold,
    after: time === undefined ? undefined : Number(time),
  };
}

function parseStep(text: string, names: readonly string[]): Step {
  if (text.endsWith(IF_POSSIBLE))
    return { ...parseStep(text.slice(0, -IF_POSSIBLE.length), names), isOptional: true };
  const { plain, hold, after } = parseTiming(text);
  const [, from = '', to = '', number] = /^deliver (\w+) ?> ?(\w+) ([1-9]\d*)$/.exec(plain) ?? [];
  if (names.includes(from) && names.includes(to))
    return { type: 'deliver', from, node: to, number: Number(number), hold, after };
  const [, word, node = '', other = ''] = /^(\w+) (\w+)(?: (\w+))?$/.exec(plain) ?? [];
  const ofOne = OF_ONE_NODE.find((type) => type === word);
  const ofTwo = OF_TWO_NODES.find((type) => type === word);
  if (ofOne && names.includes(node) && other === '') return { type: ofOne, node, hold, after };
  if (ofTwo && names.includes(node) && names.includes(other))
    return { type: ofTwo, node, other, hold };
  throw usageError(
    `${JSON.stringify(text)} is not a step of ${names.join(', ')}. Steps look like "timer n1", "submit n1 pause 1", "transfer n1 n2" or "deliver n1>n2 1", and the last may be "heal"`,
  );
}
