/** Mutants generated from syntax trees: their kinds, their stable ids, and `mutate --generated`. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { paxosMutants } from '../../../../conformance/bindings/paxos/mutants.ts';
import { generatedDocument, generatedText } from '../../../../conformance/cli/print/mutation.ts';
import { changedLines } from '../../../../conformance/mutation/changes.ts';
import type { GeneratedMutant } from '../../../../conformance/mutation/code/generate.ts';
import { reportOf } from '../../../../conformance/mutation/code/run.ts';
import { withReasons } from '../../../../conformance/mutation/code/select.ts';
import { loadCompiler } from '../../../../conformance/mutation/code/sources.ts';
import {
  aliveReport,
  generateAll,
  mutatedCodeOf,
} from '../../../../conformance/mutation/code/survey.ts';
import { colorsFor } from '../../../../conformance/runner/report/colors.ts';
import { Folder } from '../../cli/support.ts';
import { mutantsOf } from './mutants-of.ts';

const RUN = { places: [], noProgram: 0, seconds: 1, command: '' };
const STYLE = { colors: colorsFor(false), columns: 100 };

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const ts = loadCompiler();
const folder = new Folder();
afterEach(() => folder.remove());

const STEP = `export function Step(s: State, m: Message) {
  if (m.term < s.term) return undefined;
  return { ...s, term: m.term, next: s.last + 1 };
}
`;

const changesOf = (text: string): readonly string[] =>
  mutantsOf(ts, 'step.ts', text).map((m) => `${m.line} ${m.title}`);

describe('the mutants of a file', () => {
  it('generated mutants delete or negate a guard, change < to <=, skip an update, or make a value off by one', () => {
    expect(changesOf(STEP)).toEqual([
      '2 Step: if (m.term < s.term) return undefined; becomes nothing',
      '2 Step: m.term < s.term becomes !(m.term < s.term)',
      '2 Step: m.term < s.term becomes m.term <= s.term',
      '3 Step: term: m.term stays unchanged',
      '3 Step: m.term becomes m.term + 1',
      '3 Step: next: s.last + 1 stays unchanged',
      '3 Step: s.last + 1 becomes (s.last)',
      '3 Step: s.last + 1 becomes s.last + 2',
    ]);
  });

  it('generated mutants drop each operand of &&, change > to >=, and replace .some() with .every()', () => {
    expect(changesOf('const IsQuorum = (n: number) => a && b && 2 * n > size;')).toEqual([
      '1 IsQuorum: a && b && 2 * n > size becomes (a && b)',
      '1 IsQuorum: a && b becomes (b)',
      '1 IsQuorum: a && b becomes (a)',
      '1 IsQuorum: 2 * n > size becomes 2 * n >= size',
    ]);
    expect(changesOf('const some = quorums.some(holds);')).toEqual([
      '1 some: quorums.some(holds) becomes quorums.every(holds)',
    ]);
  });

  it('for each assignment in an immer produce() callback, a mutant is generated that deletes the assignment', () => {
    const recipe = `function Step(s, m) {
      log(s);
      return produce(s, (next) => {
        next.match[m.from] = m.index;
        if (m.ok) next.round += 1;
        next.votes[m.slot] = m.vote;
        next.reading.acks.push(m.from);
      });
    }
    function clear(next: Draft<State>) { delete next.lease; }`;
    expect(changesOf(recipe)).toEqual([
      '4 Step: next.match[m.from] = m.index becomes nothing',
      '4 Step: next.match[m.from] = m.index becomes next.match[m.from] = m.index + 1',
      '5 Step: next.round += 1 becomes nothing',
      '5 Step: next.round += 1 becomes next.round += 2',
      '6 Step: next.votes[m.slot] = m.vote becomes nothing',
      '6 Step: next.votes[m.slot] = m.vote becomes next.votes[m.slot + 1] = m.vote',
      '7 Step: next.reading.acks.push(m.from) becomes nothing',
      '10 clear: delete next.lease becomes nothing',
    ]);
  });

  it('in a helper function, mutation testing deletes a guard like `if (c) return false`, but not a shortcut like `if (c) return cached`', () => {
    const code = `function Step(s) { if (s.stale) return { s }; return s.big ? undefined : next(s); }
      function helper(s) { if (s.cached) return s.cached; if (s.big) return false; return s.small ? undefined : s; }`;
    expect(changesOf(code)).toEqual([
      '1 Step: if (s.stale) return { s }; becomes nothing',
      '1 Step: s.big ? undefined : next(s) becomes (next(s))',
      '2 helper: if (s.big) return false; becomes nothing',
    ]);
  });

  it('in code that dispatches inputs by pattern matching, mutation testing generates a mutant that skips the call to a handler', () => {
    const dispatch = `const step = (s, input) => match(input)
      .with({ type: 'Timeout' }, () => Timeout(s))
      .with({ type: 'Reply', ok: true }, () => s)
      .with({ type: 'Commit' }, onCommit)
      .exhaustive();
    const put = (log) => log.with(0, () => first());`;
    expect(changesOf(dispatch).toSorted()).toEqual([
      '2 step: Timeout(s) becomes undefined',
      "3 step: { type: 'Reply', ok: true } becomes { type: 'Reply', }",
    ]);
  });

  it('mutant ids survive unrelated edits, and are unique for duplicated code', () => {
    const ids = (text: string): readonly string[] =>
      mutantsOf(ts, 'step.ts', text).map((m) => m.id);
    const before = ids(STEP);
    expect(ids(`// More.\nconst more = 1 > 2;\n${STEP.replaceAll('  ', '    ')}`).slice(1)).toEqual(
      before,
    );
    const twice = ids(
      STEP.replace('  return {', '  if (m.term < s.term) return undefined;\n  return {'),
    );
    expect(new Set(twice).size).toBe(before.length + 3);
    expect(twice).toEqual(expect.arrayContaining([...before]));
  });
});

describe('changedLines', () => {
  const git = (...args: readonly string[]): void =>
    void execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@localhost', ...args], {
      cwd: folder.path,
      stdio: 'ignore',
    });

  it('when only code changed since a git commit is mutated, the lines next to a deleted line count as changed', () => {
    folder.write({ 'a b.ts': '1\n2\n3\n4\n5\n6\n', 'same.ts': '1\n' });
    git('init');
    git('add', '.');
    git('commit', '-m', 'first');
    folder.write({ 'a b.ts': '1\nII\n3\n4\n6\n', 'new.ts': '1\n' });
    const changed = changedLines(folder.path, 'HEAD');
    expect([1, 2, 3, 4, 5].filter((line) => changed('a b.ts', line, line))).toEqual([2, 4, 5]);
    expect(changed('a b.ts', 1, 3)).toBe(true);
    expect(changed('new.ts', 1, 1)).toBe(true);
    expect(changed('same.ts', 1, 1)).toBe(false);
    expect(() => changedLines(folder.path, '--output=x')).toThrow(
      'There is no revision --output=x',
    );
  });
});

describe('lockstep mutate --generated', () => {
  const mutant = async (within: string, before: string, kind: string): Promise<GeneratedMutant> => {
    const { mutants } = await generateAll(mutatedCodeOf(root, paxosMutants));
    return (
      mutants.find((m) => m.within === within && m.before === before && m.id.includes(kind)) ??
      expect.unreachable(within)
    );
  };
  const run = (...more: readonly string[]) =>
    folder.run(['mutate', 'paxos', '--generated', '--model', 'small', ...more]);

  it('mutation testing reports killed and surviving mutants, and lists functions that no model runs', async () => {
    const killed = await mutant('Phase1b', 'm.bal <= s.maxBal', 'compare');
    // The small model has too few ballots for two votes to differ.
    const survivor = await mutant(
      'HighestVotes',
      's.promises.every((n) => n.maxVBal <= m.maxVBal)',
      'quantifier',
    );
    const unjudged = await mutant('Agreement', 'chosen(c, s).length <= 1', 'compare');
    const { code, out } = await run(
      '--json',
      '--only',
      [killed, survivor, unjudged].map((m) => m.id).join(),
    );
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'survived',
      mutants: [
        {
          id: killed.id,
          verdict: 'killed',
          models: ['small'],
          file: killed.file,
          line: killed.line,
        },
        { id: survivor.id, verdict: 'survived', before: survivor.before },
      ].sort((a, b) => (a.id === survivor.id ? 1 : 0) - (b.id === survivor.id ? 1 : 0)),
      leftOut: {
        noProgram: 0,
        notRun: [{ file: 'src/paxos/invariants.ts', function: 'Agreement', mutants: 1 }],
      },
    });
    expect(code).toBe(22);
  });

  it('mutation testing reports "not equivalent" if it kills a mutant that was declared equivalent to the original code', () => {
    const [first, ...others] = withReasons(mutantsOf(ts, 'step.ts', STEP), {});
    if (first === undefined) return expect.unreachable();
    const [control, second] = withReasons([first, ...others], {
      equivalent: [{ id: first.id, reason: 'So it seemed.' }],
    });
    expect([control?.control, second?.control]).toEqual([true, undefined]);
    const found = {
      model: 'small',
      by: 'lockstep: Step',
      depth: 1,
      states: 1,
      violation: undefined,
      message: undefined,
    };
    const report = reportOf(control ?? first, [{ ...found, verdict: 'killed' }], 1, undefined);
    const selection = {
      faultList: paxosMutants,
      mutants: [],
      models: () => [],
      decided: [],
      all: control ? [control] : [],
      elsewhere: [],
    };
    const text = generatedText({ ...RUN, reports: [report], generated: [selection] }, STYLE);
    expect(text).toMatch(/^FAILED /m);
    expect(text).toMatch(
      /^not equivalent .* step.ts:2\n.*\n {2}lockstep: Step\n {2}listed as equivalent: So it seemed\./,
    );
    expect(() =>
      withReasons([first], {
        surviving: [{ id: 'Phase9-no-guard-00000', reason: 'It was there once.' }],
      }),
    ).toThrow(/out of date: .* Phase9-no-guard-00000/);
  });

  it('mutate points out a mutant that is on the list of known survivors but is now killed', () => {
    const all = mutantsOf(ts, 'step.ts', STEP);
    const [listed = expect.unreachable()] = withReasons(all, {
      surviving: [{ id: all[0]?.id ?? '', reason: 'Too deep.' }],
    });
    const report = {
      ...aliveReport(listed, undefined, []),
      verdict: 'killed',
      by: 'Step',
      depth: 1,
      models: ['small'],
      states: 1,
    } as const;
    const run = {
      ...RUN,
      reports: [report],
      generated: [{ all, elsewhere: [] }],
    } as const;
    expect(generatedText(run, STYLE)).toContain(
      'although it is listed as a known survivor: Too deep.',
    );
    expect(generatedDocument(run)).toMatchObject({ listedButKilled: [listed.id] });
  });

  it("a protocol's properties are accepted as untried, because the check does not call them", async () => {
    const killed = await mutant('Phase1b', 'm.bal <= s.maxBal', 'compare');
    const untried = await mutant('Agreement', 'chosen(c, s).length <= 1', 'compare');
    const { code, out } = await run('--json', '--only', `${killed.id},${untried.id}`);
    expect(JSON.parse(out).gaps).toMatchObject([{ kind: 'untried', accepted: true }]);
    expect(code).toBe(0);
  });

  it('mutate --only stops searching as soon as the selected mutants are killed', async () => {
    const { id } = await mutant('Phase1b', 'm.bal <= s.maxBal', 'compare');
    // With more workers, another model may kill the mutant first.
    const { out } = await folder.run([
      'mutate',
      'paxos',
      '--generated',
      '--json',
      '--workers',
      '1',
      '--only',
      id,
    ]);
    const [report] = JSON.parse(out).mutants;
    expect(report).toMatchObject({ verdict: 'killed', models: ['small'] });
    // The model has 6,521 states, and this bug changes nothing until an acceptor has voted.
    expect(report.states).toBeLessThan(1000);
  });

  it('mutation testing rejects an unknown mutant id, and --since without --generated', async () => {
    expect((await run('--only', 'X1')).err).toMatch(/No mutant X1 can be generated/);
    expect((await folder.run(['mutate', 'paxos', '--since', 'HEAD'])).err).toMatch(
      /needs --generated/,
    );
  });
});
