/**
 * One instrumented copy of the code contains all mutants. A mutant becomes a suspect when a call's
 * result differs from the original's.
 */
import { afterEach, expect, it } from 'vitest';
import { faultLists } from '../../../../conformance/bindings/mutants.ts';
import { SWITCH, schemataOf } from '../../../../conformance/mutation/code/schemata.ts';
import { objectsInState, Shadows } from '../../../../conformance/mutation/code/shadows.ts';
import {
  compileMutant,
  loadCompiler,
  type Sources,
  writeCopy,
} from '../../../../conformance/mutation/code/sources.ts';
import { generateAll, mutatedCodeOf } from '../../../../conformance/mutation/code/survey.ts';
import type * as multiPaxos from '../../../../src/multi-paxos/index.ts';
import { mutantsOf } from './mutants-of.ts';

const ts = loadCompiler();
afterEach(() => Reflect.deleteProperty(globalThis, SWITCH));

const FILE = 'code.ts';
const CODE = `
const memory = new WeakMap<object, number>();
const FIRST = 1 < 2;
const isOpen = (s: { term: number }) => {
  const known = memory.get(s);
  if (known !== undefined) return known === 1;
  if ((memory.get(s) ?? 0) > 2) return false;
  memory.set(s, s.term > 0 ? 1 : 0);
  return s.term > 0;
};
export function Step(s: { term: number; log: number }, t: number) {
  if (!isOpen(s)) return undefined;
  let n = 0;
  while (n !== t) n += 1;
  return { ...s, term: n, first: FIRST };
}
export function Settle(s: { term: number }, done: readonly number[], t: number): readonly number[] {
  if (s.term >= t) return done;
  return Settle({ term: s.term + 1 }, [...done, s.term], t);
}
export const moves = { of: (t: number) => ({ kind: 'receive', input: (m: number) => m >= t }) };
`;

interface Code {
  Step(s: { term: number; log: number }, t: number): { term: number; log: number } | undefined;
  Settle(s: { term: number }, done: readonly number[], t: number): readonly number[];
  readonly moves: { of(t: number): { input(m: number): boolean } };
}

let loaded = 0;

/** Loads a fresh instance of the instrumented code. */
async function load(): Promise<{
  readonly code: Code;
  readonly shadows: Shadows;
  titled(suspects: Iterable<number>): readonly string[];
}> {
  const mutants = mutantsOf(ts, FILE, CODE);
  const compile = (_: string, text: string): string =>
    ts.transpile(text, { target: ts.ScriptTarget.ES2023, module: ts.ModuleKind.ESNext });
  const sources: Sources = {
    root: '',
    entry: FILE,
    texts: new Map([[FILE, CODE]]),
    compiled: new Map(),
    nameInCopy: (path) => path,
    compile,
  };
  const { copy, sites, ofMemory } = schemataOf(ts, sources, mutants);
  loaded += 1;
  const text = `${compileMutant(sources, { ...copy, id: 'all', title: '' }).get(FILE)}\n// ${loaded}`;
  const shadows = new Shadows({ sites, ofMemory, alive: [...mutants.keys()] });
  Reflect.set(globalThis, SWITCH, shadows.switch);
  const code: Code = shadows.module(
    await import(`data:text/javascript;base64,${Buffer.from(text).toString('base64')}`),
  );
  return {
    code,
    shadows,
    titled: (numbers) => [...numbers].map((n) => mutants[n]?.title.replace(/^\w+: /, '') ?? ''),
  };
}

it('a mutant is selected for a conformance check if the mutated function and the original return different results for the same call', async () => {
  const { code, shadows, titled } = await load();
  expect(titled(shadows.fixed)).toEqual([
    'if ((memory.get(s) ?? 0) > 2) return false; becomes nothing',
    '(memory.get(s) ?? 0) > 2 becomes (memory.get(s) ?? 0) >= 2',
    's.term > 0 becomes s.term >= 0',
    '1 < 2 becomes 1 <= 2',
  ]);
  expect(code.Step({ term: 1, log: 0 }, 1)).toEqual({ term: 1, log: 0, first: true });
  expect(titled(shadows.suspects.keys())).toEqual([
    'known !== undefined becomes known === undefined',
    '!isOpen(s) becomes !(!isOpen(s))',
    'n !== t becomes n === t',
    'first: FIRST stays unchanged',
  ]);
  const other = await load();
  expect(other.code.Step({ term: 0, log: 0 }, 1)).toBe(undefined);
  expect(other.titled(other.shadows.suspects.keys())).toContain('s.term > 0 becomes s.term >= 0');
});

it('mutation testing recognises mutants of code that writes to a cache (a global WeakMap), because they must be checked separately', () => {
  const text = `const least = new WeakMap();
    function note(s, times) { least.set(s, times.reduce((a, b) => Math.min(...[a, b]))); return s.size > 0; }`;
  const mutants = mutantsOf(ts, FILE, text);
  const { ofMemory } = schemataOf(ts, { texts: new Map([[FILE, text]]) }, mutants);
  expect(mutants.map(({ after }, n) => [after, ofMemory.includes(n)])).toEqual([
    ['Math.max(...[a, b])', true],
    ['s.size >= 0', false],
  ]);
});

it('mutation testing stops a mutant with infinite recursion before it exhausts memory', async () => {
  const { code, shadows, titled } = await load();
  expect(code.Settle({ term: 0 }, [], 2)).toEqual([0, 1]);
  const suspects = [...shadows.suspects.keys()];
  expect(titled(suspects)).toContain('s.term + 1 becomes (s.term)');
  const endless =
    suspects.find((n) => titled([n])[0] === 's.term + 1 becomes (s.term)') ?? expect.unreachable();
  expect(() => shadows.as(endless, () => code.Settle({ term: 0 }, [], 2))).toThrow(
    'this never ends',
  );
  // The iteration limit applies to each call separately.
  const terms = shadows.as(endless, () =>
    [1500, 1501, 1502].map((t) => code.Step({ term: 1, log: 0 }, t)?.term),
  );
  expect(terms).toEqual([1500, 1501, 1502]);
});

it("if a mutant gives a wrong result for one server's state, it is selected for checking in cluster states where a server has that state", async () => {
  const { code, shadows } = await load();
  const s = { term: 1, log: 0 };
  code.Step(s, 2);
  const [suspicion] = shadows.suspects.values();
  expect(suspicion?.concerns(objectsInState({ processes: { a: s } }))).toBe(true);
  expect(suspicion?.concerns(objectsInState({ processes: { a: { ...s } } }))).toBe(false);
  code.Step({ ...s }, 2);
  expect(suspicion?.concerns(objectsInState({ processes: {} }))).toBe(true);
});

it("a mutant inside a closure is selected for a conformance check if it changes the closure's result", async () => {
  const { code, shadows, titled } = await load();
  expect(code.moves.of(2).input(2)).toBe(true);
  expect(titled(shadows.suspects.keys())).toEqual(['m >= t becomes m > t']);
  const [mutant = -1] = shadows.suspects.keys();
  expect(shadows.as(mutant, () => code.moves.of(2).input(2))).toBe(false);
  shadows.drop(mutant);
  expect(shadows.suspects.size).toBe(0);
});

it('after a mutant of a caching function has run, the original function still returns the correct result', async () => {
  const faultList = faultLists.find((c) => c.protocol === 'multi-paxos') ?? expect.unreachable();
  const { sources, compiler, mutants } = await generateAll(mutatedCodeOf(process.cwd(), faultList));
  const { copy, sites, ofMemory } = schemataOf(compiler, sources, mutants);
  const shadows = new Shadows({ sites, ofMemory, alive: [] });
  Reflect.set(globalThis, SWITCH, shadows.switch);
  const written = writeCopy(sources, { ...copy, id: 'all', title: '' });
  try {
    const code: typeof multiPaxos = await import(written.url);
    const members = { voters: ['n2'], learners: [] };
    const s = {
      maxBal: 1,
      votes: [{ bal: 1, val: { type: 'value', value: '', members } }],
      commit: 1,
    } as const;
    const votersOf = (): readonly string[] =>
      code.Newest({ replicas: ['n1', 'n2'], order: ['n1'] }, s).voters;
    // This mutant ignores membership changes in the log.
    const blind = mutants.findIndex((m) => m.within === 'changePlaces');
    expect(shadows.as(blind, votersOf)).toEqual(['n1', 'n2']);
    expect(votersOf()).toEqual(['n2']);
  } finally {
    written.remove();
  }
});
