/**
 * Compares each search through merged logs with all orders of the lines, in a separate TypeScript
 * model of the specification.
 */
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ServersApart } from '../../../../conformance/runner/validate/apart.ts';
import { Evaluator } from '../../../../conformance/runner/validate/evaluator.ts';
import { EventReader } from '../../../../conformance/runner/validate/events.ts';
import { OrdinaryLog } from '../../../../conformance/runner/validate/ordinary.ts';
import { Pass } from '../../../../conformance/runner/validate/pass.ts';
import { Search } from '../../../../conformance/runner/validate/search.ts';
import { inFileOrder, surveyOf } from '../../../../conformance/runner/validate/survey.ts';

type State = { readonly x: Readonly<Record<string, number>>; readonly msgs: readonly string[] };
type Label = {
  readonly action: string;
  readonly i: string;
  readonly n?: number;
  readonly m?: { readonly n: number };
};
type Line = Label & { readonly time: number; readonly x?: unknown };

/**
 * The guard of Reset. Only the first two are local, and the last two let a message take a step
 * away.
 */
const GUARDS: Record<string, (s: State, i: string) => boolean> = {
  'x[i] > 0': (s, i) => s.x[i] !== 0,
  '[from |-> i, n |-> 1] \\in msgs': (s, i) => s.msgs.includes(`${i}1`),
  '\\E j \\in Node : x[j] = 1': (s) => Object.values(s.x).includes(1),
  '[from |-> i, n |-> 1] \\notin msgs': (s, i) => !s.msgs.includes(`${i}1`),
  '\\A k \\in msgs : k.n # 1': (s) => !s.msgs.some((m) => m.endsWith('1')),
};

function filesOf(guard: string, hasInvariant: boolean) {
  const text = `---- MODULE Gossip ----
EXTENDS Integers
CONSTANT Node
VARIABLES x, msgs
Init == x = [i \\in Node |-> 0] /\\ msgs = {}
Set(k, v) == x' = [x EXCEPT ![k] = v]
Send(i) == \\E n \\in x[i] .. x[i] + 1 : msgs' = msgs \\cup {[from |-> i, n |-> n]} /\\ UNCHANGED x
Take(i) == \\E m \\in {k \\in msgs : k.from # i} : Set(i, m.n) /\\ UNCHANGED msgs
Reset(i) == (${guard}) /\\ Set(i, 0) /\\ UNCHANGED msgs
Next == \\E i \\in Node : Send(i) \\/ Take(i) \\/ Reset(i)
Alone == \\A i, j \\in Node : x[i] = 1 /\\ x[j] = 1 => i = j
====`;
  const config = `INIT Init NEXT Next CONSTANT Node = {a, b, c} ${hasInvariant ? 'INVARIANT Alone' : ''}`;
  return {
    spec: { path: 'Gossip.tla', text },
    config: { path: 'Gossip.cfg', text: config },
    read: () => undefined,
  };
}

const NODES = ['a', 'b', 'c'];
const INITIAL: State = { x: { a: 0, b: 0, c: 0 }, msgs: [] };

function stepsOf(s: State, i: string, mayReset: boolean): readonly (readonly [Label, State])[] {
  const set = (v: number): State => ({ ...s, x: { ...s.x, [i]: v } });
  const own = s.x[i] ?? 0;
  const received = s.msgs.filter((m) => m[0] !== i).map((m) => Number(m.slice(1)));
  return [
    ...[own, own + 1].map(
      (n) =>
        [
          { action: 'Send', i, n },
          { ...s, msgs: [...new Set([...s.msgs, i + n])].sort() },
        ] as const,
    ),
    ...received.map((n) => [{ action: 'Take', i, m: { n } }, set(n)] as const),
    ...(mayReset ? [[{ action: 'Reset', i }, set(0)] as const] : []),
  ];
}

function fits({ action, i, n, m, x }: Line, label: Label, to: State): boolean {
  const pairs = [
    [n, label.n],
    [m, label.m],
    [x, typeof x === 'number' ? to.x[i] : to.x],
  ];
  return (
    action === label.action &&
    pairs.every(([logged, real]) => logged === undefined || isDeepStrictEqual(logged, real))
  );
}

/** For each behaviour that explains all lines, whether it violates the invariant. */
function violations(
  files: readonly (readonly Line[])[],
  skew: number,
  guard: string,
  hasInvariant: boolean,
): ReadonlySet<boolean> {
  const found = new Set<boolean>();
  const tried = new Set<string>();
  const visit = (s: State, left: typeof files, wasBad: boolean): void => {
    const isBad = wasBad || (hasInvariant && Object.values(s.x).filter((v) => v === 1).length > 1);
    const key = JSON.stringify([s, left.map(({ length }) => length), isBad]);
    if (tried.has(key)) return;
    tried.add(key);
    if (left.flat().length === 0) found.add(isBad);
    for (const [f, [line, ...rest]] of left.entries()) {
      if (line === undefined || left.flat().some(({ time }) => time + skew < line.time)) continue;
      for (const [label, to] of stepsOf(s, line.i, GUARDS[guard]?.(s, line.i) === true))
        if (fits(line, label, to)) visit(to, left.with(f, rest), isBad);
    }
  };
  visit(INITIAL, files, false);
  return found;
}

const move = fc.record({
  node: fc.nat(2),
  choice: fc.nat(),
  pause: fc.nat(2),
  showsChoice: fc.boolean(),
  shows: fc.constantFrom('part', 'part', 'whole', 'nothing'),
  fate: fc.oneof(
    { weight: 6, arbitrary: fc.constant('logged') },
    fc.constantFrom('lost', 'wrong', 'reset'),
  ),
});

const run = fc.record({
  moves: fc.array(move, { minLength: 5, maxLength: 12, size: 'max' }),
  clocks: fc.array(fc.nat(3), { minLength: 3, maxLength: 3 }),
  skew: fc.nat(4),
  guard: fc.constantFrom(...Object.keys(GUARDS)),
  hasInvariant: fc.boolean(),
  renews: fc.nat(5),
  width: fc.constantFrom(1, 3),
});

it('no search accepts or rejects wrongly, and together they decide as a search of all orders does', () => {
  const outcomes = new Set<string>();
  const property = fc.property(
    run,
    ({ moves, clocks, skew, guard, hasInvariant, renews, width }) => {
      let state = INITIAL;
      let now = 0;
      const lines = moves.flatMap(
        ({ node, choice, pause, showsChoice, shows, fate }): readonly Line[] => {
          const i = NODES[node] ?? '';
          const steps = stepsOf(state, i, fate === 'reset' || GUARDS[guard]?.(state, i) === true);
          const [label, to] =
            steps.at(fate === 'reset' ? -1 : choice % steps.length) ?? expect.unreachable();
          state = to;
          now += pause;
          const x =
            fate === 'wrong'
              ? choice % 3
              : { part: to.x[i], whole: to.x, nothing: undefined }[shows];
          return fate === 'lost'
            ? []
            : [
                {
                  ...(showsChoice ? label : { action: label.action, i }),
                  x,
                  time: now + (clocks[node] ?? 0),
                },
              ];
        },
      );
      const written = NODES.map((node) => lines.filter(({ i }) => i === node)).filter(
        ({ length }) => length > 0,
      );
      fc.pre(written.length > 1);
      const logs = written.map((own, f) => ({
        name: `log${f}`,
        lines: own.map((line) => JSON.stringify(line)),
      }));
      const files = filesOf(guard, hasInvariant);
      const options = { skew, messageAge: 1, ...(renews === 0 && { garbage: 0 }) };
      const verdictOf = (search: (pass: Pass) => { run(): void }) => {
        const pass = new Pass(
          files,
          surveyOf(
            logs,
            new EventReader(new Evaluator(files, options), undefined),
            options,
            () => {},
          ),
          options,
          () => false,
        );
        return pass.resultOf(() => search(pass).run()).verdict;
      };
      const found = violations(written, skew, guard, hasInvariant);
      const expected = !found.has(false)
        ? 'unexplained'
        : found.has(true)
          ? 'incomplete'
          : 'explained';
      const beam = verdictOf((pass) => new Search(pass, { width, keepsOrder: true }));
      const apart = verdictOf((pass) => new ServersApart(pass));
      expect(new OrdinaryLog(files, logs, 0, options).run().verdict).toBe(expected);
      expect(['incomplete', found.has(false) && 'explained']).toContain(beam);
      expect(['incomplete', found.size === 0 && 'unexplained']).toContain(apart);
      outcomes.add(expected).add(`beam ${beam}`).add(`apart ${apart}`);
    },
  );
  fc.assert(property, { numRuns: 400 });
  expect(outcomes.size).toBe(7);
});

it('a wrong line after a burst is rejected, although the burst has too many orders', () => {
  const logs = NODES.map((i) => {
    const last = i === 'b' ? { action: 'Reset', i } : { action: 'Take', i, m: { n: 7 } };
    const lines = [...Array(200).fill({ action: 'Send', i, n: 0 }), last];
    return { name: i, lines: lines.map((line) => JSON.stringify({ ...line, time: 1 })) };
  });
  const { at } = new OrdinaryLog(filesOf('x[i] > 0', false), logs, 0, { maxStates: 50 }).run();
  expect(at).toMatchObject({
    file: 'b',
    line: 201,
    guards: [{ text: expect.stringContaining('x[i] > 0') }],
    others: [{ file: 'a' }, { file: 'c' }],
  });
});

it('a beam search keeps few messages in its states, and still finds the oldest one', () => {
  const rounds = Array.from({ length: 2000 }, (_, k) => [
    { action: 'Send', i: NODES[k % 2], n: k + 1 },
    { action: 'Take', i: NODES[1 - (k % 2)], m: { n: k + 1 } },
  ]);
  const lines = [...rounds.flat(), { action: 'Take', i: 'c', x: 1 }].map((line) =>
    JSON.stringify(line),
  );
  const files = filesOf('x[i] > 0', false);
  const reader = new EventReader(new Evaluator(files, {}), undefined);
  const pass = new Pass(
    files,
    inFileOrder({ name: 'log', lines }, reader, () => {}),
    {},
    () => false,
  );
  const after = pass.after.bind(pass);
  let scanned = 0;
  pass.after = (entry, state) => {
    scanned += pass.evaluator.actions.model.heap.size(state[1] ?? 0);
    return after(entry, state);
  };
  expect(pass.resultOf(() => new Search(pass, { width: 1, keepsOrder: true }).run()).verdict).toBe(
    'explained',
  );
  expect(scanned / lines.length).toBeLessThan(250);
});
