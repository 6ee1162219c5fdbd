/**
 * Compares the validation of generated ordinary logs with a search through a separate TypeScript
 * model of the specification.
 */
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Fields, Json } from '../../../../conformance/runner/index.ts';
import { OrdinaryLog } from '../../../../conformance/runner/validate/ordinary.ts';

const POOL = `---- MODULE Pool ----
EXTENDS Integers
CONSTANT Worker
VARIABLES queue, holds, mode
vars == <<queue, holds, mode>>
Init == queue = {} /\\ holds = [w \\in Worker |-> 0] /\\ mode \\in {0, 1}
AddJob(job) == job \\notin queue /\\ queue' = queue \\cup {job} /\\ UNCHANGED <<holds, mode>>
TakeJob(who, job) == holds[who] = 0 /\\ holds' = [holds EXCEPT ![who] = job] /\\ queue' = queue \\ {job}
EndJob(who) == holds[who] # 0 /\\ holds' = [holds EXCEPT ![who] = 0] /\\ mode' \\in {mode, (mode + 1) % 3} /\\ UNCHANGED queue
Next ==
    \\/ \\E j \\in 1 .. 2 : AddJob(j)
    \\/ (\\E w \\in Worker : \\E j \\in queue : TakeJob(w, j)) /\\ UNCHANGED mode
    \\/ \\E w \\in Worker : EndJob(w)
Spec == Init /\\ [][Next]_vars
Calm == ~(mode = 1 /\\ queue = {1, 2})
Small == queue = {}
====`;

type State = {
  readonly queue: readonly number[];
  readonly holds: Readonly<Record<string, number>>;
  readonly mode: number;
};

interface Step {
  readonly label: Fields;
  readonly to: State;
}

const INITIAL: readonly State[] = [0, 1].map((mode) => ({
  queue: [],
  holds: { a: 0, b: 0 },
  mode,
}));

function stepsFrom(s: State): readonly Step[] {
  const steps: Step[] = [];
  for (const job of [1, 2])
    if (!s.queue.includes(job))
      steps.push({
        label: { action: 'AddJob', job },
        to: { ...s, queue: [...s.queue, job].sort() },
      });
  for (const who of ['a', 'b']) {
    const holding = (job: number): State => ({
      ...s,
      holds: { ...s.holds, [who]: job },
      queue: s.queue.filter((j) => j !== job),
    });
    if (s.holds[who] === 0)
      for (const job of s.queue)
        steps.push({ label: { action: 'TakeJob', who, job }, to: holding(job) });
    else
      for (const mode of [s.mode, (s.mode + 1) % 3])
        steps.push({ label: { action: 'EndJob', who }, to: { ...holding(0), mode } });
  }
  return steps;
}

/**
 * Returns true if a behaviour explains all lines, and is or is not free of violations, as `wanted`
 * asks.
 */
function isExplained(
  lines: readonly Fields[],
  unlogged: number,
  isBad: (s: State) => boolean,
  wanted: (wasBad: boolean) => boolean,
): boolean {
  const tried = new Set<string>();
  const search = (s: State, at: number, gap: number, before: boolean): boolean => {
    const line = lines[at];
    const wasBad = before || isBad(s);
    if (line === undefined) return wanted(wasBad);
    const key = JSON.stringify([s, at, gap, wasBad]);
    if (tried.has(key)) return false;
    tried.add(key);
    const fits = ({ label, to }: Step): boolean =>
      Object.entries({ ...label, ...to }).every(
        ([name, x]) =>
          line[name] === undefined ||
          (line.action === undefined && name in label) ||
          isDeepStrictEqual(line[name], x),
      );
    const logged = [...stepsFrom(s), ...(line.action === undefined ? [{ label: {}, to: s }] : [])];
    return (
      logged.some((step) => fits(step) && search(step.to, at + 1, 0, wasBad)) ||
      (gap < unlogged && stepsFrom(s).some(({ to }) => search(to, at, gap + 1, wasBad)))
    );
  };
  return INITIAL.some((s) => search(s, 0, 0, false));
}

function isEvent(line: Fields): boolean {
  return ['action', 'queue', 'holds', 'mode'].some((name) => name in line);
}

function oracle(lines: readonly Fields[], unlogged: number, hasInvariant: boolean): string {
  const isBad = (s: State): boolean => hasInvariant && s.mode === 1 && s.queue.length === 2;
  for (let n = 1; n <= lines.length; n++) {
    const events = lines.slice(0, n).filter(isEvent);
    if (!isExplained(events, unlogged, isBad, () => true)) return `unexplained ${n}`;
    if (!isExplained(events, unlogged, isBad, (wasBad) => !wasBad)) return `violated ${n}`;
  }
  const events = lines.filter(isEvent);
  return events.length === 0 || isExplained(events, unlogged, isBad, (wasBad) => wasBad)
    ? 'incomplete'
    : 'explained';
}

const NAMES = ['action', 'who', 'job', 'queue', 'holds', 'mode'];

const corruption = fc.constantFrom<Fields>(
  ...['AddJob', 'TakeJob', 'EndJob'].map((action) => ({ action })),
  ...['a', 'b', 'c'].map((who) => ({ who })),
  ...[1, 2, '1', 2 ** 40].map((job) => ({ job })),
  ...[[], [1], [2], [1, 1], [1, 2]].map((queue) => ({ queue })),
  ...[{}, { a: 0 }, { a: 0, b: 0 }, { a: 1, b: 0 }, { a: 0, b: 0, c: 0 }].map((holds) => ({
    holds,
  })),
  ...[0, 1, 2, null].map((mode) => ({ mode })),
);

const move = fc.record({
  choice: fc.nat(),
  shown: fc.subarray(NAMES),
  fate: fc.oneof(
    { weight: 8, arbitrary: fc.constant('logged') },
    fc.constant('lost'),
    fc.constant('repeated'),
    corruption,
  ),
});

const run = fc.record({
  start: fc.constantFrom(...INITIAL),
  moves: fc.array(move, { minLength: 1, maxLength: 12, size: 'max' }),
  unlogged: fc.nat(2),
  hasInvariant: fc.boolean(),
  isMapped: fc.boolean(),
  renews: fc.boolean(),
});

/**
 * Writes a line as another program would: with nested fields, other spellings and sets in another
 * order.
 */
function disguised({ action, who, job, queue, ...others }: Fields): Json {
  const type =
    action === 'EndJob'
      ? 'done'
      : typeof action === 'string'
        ? action.replace('Job', '_job').toUpperCase()
        : undefined;
  return JSON.parse(
    JSON.stringify({
      event: { type, who, job },
      'q.items': Array.isArray(queue) ? queue.toReversed() : queue,
      ...others,
    }),
  );
}

/** A step of each action, whose label shows the action's parameters. */
const SAMPLES = stepsFrom({ queue: [1], holds: { a: 0, b: 2 }, mode: 0 });

const PATHS = { action: 'event.type', who: 'event.who', job: 'event.job', queue: 'q.items' };

it('the verdict and the first bad line of a generated log are the same as in a brute-force search', () => {
  const verdicts = new Set<string>();
  const property = fc.property(
    run,
    ({ start, moves, unlogged, hasInvariant, isMapped, renews }) => {
      let state = start;
      const lines = moves.flatMap(({ choice, shown, fate }): readonly Fields[] => {
        const steps = stepsFrom(state);
        const { label, to } = steps[choice % steps.length] ?? expect.unreachable();
        state = to;
        const line = Object.fromEntries(
          Object.entries({ ...label, ...to }).filter(([name]) => shown.includes(name)),
        );
        if (typeof fate === 'object') return [{ ...line, ...fate }];
        return fate === 'lost' ? [] : fate === 'repeated' ? [line, line] : [line];
      });
      // A mapped field that is never compared makes a pass incomplete, so only the fields in use
      // are mapped.
      const labelOf = (line: Fields): Fields =>
        SAMPLES.find(({ label }) => label.action === line.action)?.label ?? {};
      const isUsed = (name: string): boolean =>
        lines.some((line) => name in line && (name === 'queue' || name in labelOf(line)));
      const field = new Map(Object.entries(PATHS).filter(([name]) => isMapped && isUsed(name)));
      const ignore = Object.values(PATHS).filter((path) => ![...field.values()].includes(path));
      const options = {
        unlogged,
        field,
        ignore,
        action: new Map([['done', 'EndJob']]),
        ...(renews && { garbage: 0 }),
      };
      const config = `SPECIFICATION Spec CONSTANT Worker = {a, b} CONSTRAINT Small ${hasInvariant ? 'INVARIANT Calm' : ''}`;
      const files = {
        spec: { path: 'Pool.tla', text: POOL },
        config: { path: 'Pool.cfg', text: config },
        read: () => undefined,
      };
      const text = lines.map((line) =>
        JSON.stringify(isMapped ? disguised({ ...line, ts: 1.7e18 }) : line),
      );
      const { verdict, at } = new OrdinaryLog(
        files,
        [{ name: 'log', lines: text }],
        0,
        options,
      ).run();
      const found =
        at === undefined
          ? verdict
          : `${at.violated === undefined ? verdict : 'violated'} ${at.line}`;
      expect(found).toBe(oracle(lines, unlogged, hasInvariant));
      verdicts.add(found.replace(/ .*/, ''));
    },
  );
  fc.assert(property, { numRuns: 1000 });
  expect([...verdicts].sort()).toEqual(['explained', 'incomplete', 'unexplained', 'violated']);
});
