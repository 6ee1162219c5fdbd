/**
 * The mutation operators that use types. Each test also contains code that the operator must leave
 * alone.
 */
import { describe, expect, it } from 'vitest';
import { SWITCH, schemataOf } from '../../../../conformance/mutation/code/schemata.ts';
import { loadCompiler } from '../../../../conformance/mutation/code/sources.ts';
import { mutate } from '../../../../conformance/mutation/edit.ts';
import { mutantsOf } from './mutants-of.ts';

const ts = loadCompiler();

/** The titles of the mutants of one kind, without the name of the function. */
function changes(kind: string, text: string): readonly string[] {
  return mutantsOf(ts, 'step.ts', text)
    .filter(({ id, within }) => id.startsWith(`${within}-${kind}-`))
    .map(({ title }) => title.replace(/^\w+: /, ''));
}

describe('order', () => {
  it('a mutant swaps two arguments of the same type, unless the function is commutative or the arguments are equal', () => {
    const code = `declare function reply(from: string, ok: boolean, to: string, index: number, round: number): object;
      declare function union(a: string[], b: string[]): string[];
      declare function compare(a: number, b: number): string | number;
      declare function isSame(a: number, b: number): boolean;
      function Step(i: string, j: string, n: number, k: number) {
        return [reply(i, true, j, n, n), union([i], [j]), compare(n, k) === 0, compare(k, n), isSame(n, k), Math.pow(n, k)];
      }`;
    expect(changes('swap-arguments', code)).toEqual([
      'reply(i, true, j, n, n) becomes reply(j, true, i, n, n)',
      'compare(k, n) becomes compare(n, k)',
    ]);
  });

  it('a mutant swaps adjacent stages of a pipeline, so chain(a, b, c) becomes chain(b, a, c)', () => {
    const code = `type Stage = (run: { state: number }) => { state: number };
      declare function chain(...stages: Stage[]): Stage;
      const settle = (a: Stage, b: Stage, c: Stage) => chain(a, b, c);`;
    expect(changes('swap-stages', code)).toEqual([
      'chain(a, b, c) becomes chain(b, a, c)',
      'chain(a, b, c) becomes chain(a, c, b)',
    ]);
  });

  const WRITES = `function Step(next, index) {
    next.match = index;
    if (index) next.next = next.match + 2;
    next.other = 0;
    return next;
  }`;

  it('a mutant that reorders two assignments is generated only if one reads what the other writes', () => {
    expect(changes('swap-writes', WRITES)).toEqual([
      'next.match = index; if (index) next.next = next.match + 2; becomes if (index) next.next = next.match + 2; next.match = index;',
    ]);
  });

  it('a mutant that swaps two assignments can be switched on and off at runtime', () => {
    const mutants = mutantsOf(ts, 'step.ts', WRITES);
    const { copy, sites } = schemataOf(ts, { texts: new Map([['step.ts', WRITES]]) }, mutants);
    const load = new Function(
      'globalThis',
      `${mutate({ ...copy, id: '', title: '' }, 'step.ts', WRITES)}; return Step;`,
    );
    const swap = mutants.findIndex(({ id }) => id.includes('swap-writes'));
    const reached: number[] = [];
    const nextWith = (on: number): unknown =>
      load({ [SWITCH]: { on, call: 7, reached } })({ match: 0 }, 5).next;
    expect([nextWith(-1), nextWith(swap), reached[sites[swap] ?? -1]]).toEqual([7, 2, 7]);
  });
});

describe('indexes', () => {
  const DECLARED =
    'type Index = number; declare function Last(): Index; declare function Term(): number;';

  it('a mutant shifts array indexes and slice bounds by one', () => {
    const code =
      'const f = (a: number[], r: Record<string, number>, n: number, j: string) => [a[n], r[j], a[n - 1], a.slice(0, n), a.at(-1)];';
    expect(changes('off-by-one', code)).toEqual([
      'a[n] becomes a[n + 1]',
      'a.slice(0, n) becomes a.slice(0 + 1, n)',
      'a.slice(0, n) becomes a.slice(0, n + 1)',
      'a.slice(0, n) becomes a.slice(0, n - 1)',
      'a.at(-1) becomes a.at(-1 - 1)',
    ]);
  });

  it('an off-by-one mutant turns a call that returns an index, such as a.indexOf(n), into a.indexOf(n) + 1', () => {
    const code = `${DECLARED} const f = (a: number[], n: number) => [Last(), Term(), n - Last(), Last() + 1, 2 * Last(), a.indexOf(n)];`;
    expect(changes('off-by-one', code)).toEqual([
      'Last() becomes Last() + 1',
      'n - Last() becomes n - Last() + 1',
      '2 * Last() becomes 2 * (Last() + 1)',
      'a.indexOf(n) becomes a.indexOf(n) + 1',
    ]);
  });

  it('off-by-one mutants turn n <= x into n <= x + 1, and n < x into n < x - 1', () => {
    expect(
      changes(
        'off-by-one',
        `${DECLARED} const f = (n: number) => [n <= Last(), n < Last(), Last() < n];`,
      ),
    ).toEqual([
      'n <= Last() becomes n <= Last() + 1',
      'n < Last() becomes n < Last() - 1',
      'Last() < n becomes Last() + 1 < n',
    ]);
  });

  it('a mutant swaps min and max, or replaces the call with one of its arguments', () => {
    const code = `declare function MinOf(a: string, b: string): string; declare function MaxOf(a: string, b: string): string;
      const f = (n: number, p: string, q: string) => [Math.max(0, n), MinOf(p, q)];`;
    expect(changes('min-max', code)).toEqual([
      'Math.max(0, n) becomes Math.min(0, n)',
      'MinOf(p, q) becomes MaxOf(p, q)',
    ]);
    expect(changes('no-bound', code)).toEqual([
      'Math.max(0, n) becomes (n)',
      'MinOf(p, q) becomes (p)',
      'MinOf(p, q) becomes (q)',
    ]);
  });
});

describe('old values', () => {
  const DECLARED = `interface Reading { kind: 'reading'; round: number; acks: string[] }
    interface State { term: number; commit: number; reading: Reading }
    declare function send(...parts: unknown[]): unknown;
    declare function See(s: State, term: number): State;
    declare function update<T>(before: T, changes: Partial<T>): T;
    declare function produce<T>(before: T, recipe: (next: T) => void): T;`;

  it('a mutant reads the state from before an update, so send(updated.term) becomes send(old.term)', () => {
    const code = `${DECLARED} function Step(s: State) {
      const state = { ...s, term: 2 };
      return { state, sent: send(state.term), seen: send(See(s, 3)), isIdle: state === s };
    }`;
    expect(changes('old-value', code)).toEqual([
      'send(state.term) becomes send(s.term)',
      'send(See(s, 3)) becomes send(s)',
    ]);
  });

  it("if code stores a new value in a field and also sends that value, a mutant is generated that sends the field's old value", () => {
    const code = `${DECLARED} function Learn(s: State, commit: number) {
      send(commit, 'before');
      return [update(s, { commit }), send(commit)];
    }
    function Adopt(s: State, m: { term: number }) {
      return [produce(s, (next) => { next.term = m.term; }), send(m.term)];
    }`;
    expect(changes('old-value', code)).toEqual([
      'send(commit) becomes send(s.commit)',
      'send(m.term) becomes send(s.term)',
    ]);
  });

  it("a mutant keeps a field's old value where an object literal would set a new one", () => {
    const code = `${DECLARED} const Start = (s: State): State => ({ ...s, reading: { kind: 'reading', round: 1, acks: s.reading.acks } });
      const Clear = (old: Reading): Reading => ({ kind: 'reading', round: old.round, acks: [] });
      const First = (): Reading => ({ kind: 'reading', round: 0, acks: ['first'] });
      const Reset: Pick<State, 'commit'> = { commit: 0 };`;
    expect(changes('same-field', code)).toEqual([
      'round: 1 stays unchanged',
      'acks: [] stays unchanged',
      'commit: 0 stays unchanged',
    ]);
  });
});

describe('quorums', () => {
  const DECLARED = `interface Config { voters: string[]; learners: string[]; outgoing?: string[] }
    declare function IsQuorum(S: string[], voters: string[]): boolean;`;

  it('for a quorum check over the voters, a mutant is generated that also counts the learners', () => {
    const code = `${DECLARED} function Decides(S: string[], c: Config): boolean { return IsQuorum(S, c.voters); }
      const Elect = (S: string[], c: Config) => [Decides(S, c), { copy: c.voters }];`;
    expect(changes('wrong-set', code)).toEqual([
      'IsQuorum(S, c.voters) becomes IsQuorum(S, (c.outgoing ?? c.voters))',
      'IsQuorum(S, c.voters) becomes IsQuorum(S, [...c.voters, ...c.learners])',
      'Decides(S, c) becomes Decides(S, { ...c, outgoing: undefined })',
    ]);
  });

  it('where code uses the set of all cluster members, a mutant is generated that uses only the voters', () => {
    const code = `${DECLARED} declare function Members(c: Config): string[]; declare function Voters(c: Config): string[];
      const isKnown = (c: Config, j: string) => Members(c).includes(j);`;
    expect(changes('wrong-set', code)).toEqual([
      'Members(c) becomes Voters(c)',
      'Members(c).includes(j) becomes c.voters.includes(j)',
    ]);
  });

  it('a mutant swaps one kind of Paxos quorum for another, so IsPrepareQuorum(S, voters) becomes IsQuorum(S, voters)', () => {
    const code = `function IsQuorum(S: string[], voters: string[] = []): boolean { return true; }
      function IsPrepareQuorum(S: string[], voters: string[] = []): boolean { return true; }
      const Lead = (S: string[], now: string[]) => IsPrepareQuorum(S, now);`;
    expect(changes('wrong-set', code)).toEqual([
      'IsPrepareQuorum(S, now) becomes IsQuorum(S, now)',
      'IsPrepareQuorum(S, now) becomes IsPrepareQuorum(S, undefined)',
    ]);
  });
});
