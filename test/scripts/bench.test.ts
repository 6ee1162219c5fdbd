/**
 * Tests how the benchmark schedules and saves runs, compares state counts, and computes its tables.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type Counts,
  type Engine,
  OURS,
  peerCounts,
  THEIRS,
  TWO_WORKERS,
  tlcCounts,
} from '../../scripts/bench/engines.ts';
import { type Task, tasks } from '../../scripts/bench/models.ts';
import { contradiction, figuresOf, measure, median, type Run } from '../../scripts/bench/runs.ts';
import { figuresText, replaceFigures } from '../../scripts/bench/tables.ts';

const counts: Counts = { generated: 4000, distinct: 1000, depth: 7 };

const task = (name: string): Task => ({
  group: 'public',
  name,
  spec: `${name}.tla`,
  cfg: `${name}.cfg`,
  length: 'short',
});

const run = (engine: string, wall: number, change: Partial<Run> = {}): Run => ({
  group: 'public',
  task: 'Ring',
  engine,
  round: 1,
  cost: { wall, cpu: wall * 2, rss: wall * 1e6 },
  counts,
  commit: 'abc',
  ...change,
});

describe('median', () => {
  it('the median of an odd number of values is the middle value', () =>
    expect(median([10, 9, 100])).toBe(10));
  it('the median of an even count is the mean of the middle two', () =>
    expect(median([4, 1, 2, 100])).toBe(3));
  it('the median of an empty list is NaN', () => expect(median([])).toBeNaN());

  it('the benchmark takes the median of each measurement separately, and ignores missing values', () => {
    const runs = [
      run(OURS, 3),
      run(OURS, 1),
      run(OURS, 2, { cost: { wall: 2, cpu: undefined, rss: 9e6 } }),
    ];
    expect(figuresOf(runs)).toEqual({ wall: 2, cpu: 4, rss: 3e6, distinct: 1000, runs: 3 });
    expect(figuresOf([])).toBeUndefined();
  });
});

describe('tlcCounts', () => {
  const end = '2,808,396 states generated, 321,370 distinct states found, 0 states left on queue.';
  const depth = 'The depth of the complete state graph search is 47.';
  const progress =
    'Progress(20) at 2026-01-01 00:00:00: 900,000 states generated (1 s/min), 100,000 distinct states found (1 ds/min), 5 left.';

  it("the benchmark reads TLC's final counts and ignores its progress lines", () => {
    const early = '9 states generated, 8 distinct states found, 7 states left on queue.';
    const found = { generated: 2_808_396, distinct: 321_370, depth: 47 };
    expect(tlcCounts([progress, early, end, depth].join('\n'))).toEqual(found);
  });

  it('the benchmark rejects TLC output from an unfinished search', () => {
    expect(() => tlcCounts(progress)).toThrow('TLC did not say what it found');
    expect(() => tlcCounts(end)).toThrow('TLC did not say what it found');
  });
});

it("the benchmark reads another checker's state count, or returns undefined if it prints none", () => {
  expect(peerCounts('Explored 12 distinct states\nDone: 9,104 unique states, 14 s').distinct).toBe(
    9104,
  );
  expect(peerCounts('No error.').distinct).toBeUndefined();
});

describe('two runs of a model', () => {
  it.each(['generated', 'distinct', 'depth'] as const)(
    'the benchmark reports a mismatch if two runs of a model differ in the count "%s"',
    (count) => {
      const other = run(THEIRS, 1, { counts: { ...counts, [count]: 5 } });
      expect(contradiction(run(OURS, 1), other)).toBe(
        `Ring: ${OURS} says ${count} ${counts[count]}, ${THEIRS} says 5: there is nothing to compare`,
      );
    },
  );

  it('the benchmark reports no mismatch for a state count that only one of two runs prints', () => {
    expect(
      contradiction(run(OURS, 1), run('peer', 1, { counts: { ...counts, generated: undefined } })),
    ).toBeUndefined();
  });
});

describe('measuring', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lockstep-bench-test-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const conditions = ['a machine'];
  const commit = 'abc';
  const report = (): void => {};
  /** An engine that notes when it is called. */
  const engine = (name: string, calls: string[], found: Counts = counts): Engine => ({
    name,
    run: async ({ name: model }) => {
      calls.push(`${name} ${model}`);
      return { cost: { wall: 1, cpu: 1, rss: 1 }, counts: found };
    },
  });

  it('the benchmark runs the model checkers in turn, and alternates their order between rounds', async () => {
    const calls: string[] = [];
    const engines = [engine(OURS, calls), engine(THEIRS, calls), engine(TWO_WORKERS, calls)];
    await measure({
      tasks: [task('A'), task('B')],
      engines,
      rounds: 2,
      commit,
      conditions,
      path: undefined,
      report,
    });
    const first = [`${OURS} A`, `${THEIRS} A`, `${OURS} B`, `${THEIRS} B`];
    expect(calls).toEqual([...first, `${THEIRS} A`, `${OURS} A`, `${THEIRS} B`, `${OURS} B`]);
  });

  it('an interrupted benchmark resumes without repeating the measurements that it already saved', async () => {
    const path = join(folder, 'runs.json');
    const calls: string[] = [];
    const stopping: Engine = { name: THEIRS, run: () => Promise.reject(new Error('stopped')) };
    const plan = { tasks: [task('A')], rounds: 2, commit, conditions, path, report };
    expect((await measure({ ...plan, engines: [engine(OURS, calls), stopping] })).failures).toEqual(
      ['stopped'],
    );
    expect(existsSync(path)).toBe(true);
    const { runs } = await measure({
      ...plan,
      engines: [engine(OURS, calls), engine(THEIRS, calls)],
    });
    expect(calls).toEqual([`${OURS} A`, `${THEIRS} A`, `${THEIRS} A`, `${OURS} A`]);
    expect(runs.map((r) => `${r.engine} ${r.round}`)).toEqual([
      `${OURS} 1`,
      `${THEIRS} 1`,
      `${THEIRS} 2`,
      `${OURS} 2`,
    ]);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual({
      conditions,
      runs: JSON.parse(JSON.stringify(runs)),
    });
  });

  it('the benchmark refuses to append to results that were measured on another machine', async () => {
    const path = join(folder, 'runs.json');
    const plan = {
      tasks: [task('A')],
      engines: [engine(OURS, [])],
      rounds: 1,
      commit,
      path,
      report,
    };
    await measure({ ...plan, conditions });
    await expect(measure({ ...plan, conditions: ['another machine'] })).rejects.toThrow(
      'holds runs made under other conditions (a machine)',
    );
  });

  it('the benchmark drops a model whose counts differ between engines, and continues with the other models', async () => {
    const right = engine(THEIRS, []);
    const wrong = engine(THEIRS, [], { ...counts, distinct: 999 });
    const engines = [
      engine(OURS, []),
      { name: THEIRS, run: (model: Task) => (model.name === 'A' ? wrong : right).run(model) },
    ];
    const { runs, failures } = await measure({
      tasks: [task('A'), task('B')],
      engines,
      rounds: 2,
      commit,
      conditions,
      path: undefined,
      report,
    });
    expect(failures).toEqual([
      expect.stringContaining(`A: ${THEIRS} says distinct 999, ${OURS} says 1000`),
    ]);
    expect(runs.map((r) => r.task).join('')).toBe('ABBBB');
  });

  it('the benchmark adjusts the settings in third-party Raft .cfg files, and throws if a setting that it expects is missing', () => {
    const write = (module: string, text: string): void => {
      const path = join(folder, 'specifications', `${module}.cfg`);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    };
    const original = 'MaxElections = 7\nMaxRestarts = 8\nVIEW V\nSYMMETRY S';
    write('standard-raft/Raft', original);
    write('pull-raft/PullRaft', original);
    const derived = (): readonly string[] =>
      tasks({ examples: undefined, vanlightly: folder }, folder)
        .filter(({ group }) => group === 'long' || group === 'vanlightly')
        .map(({ cfg }) => readFileSync(cfg, 'utf8').trim().replace(/\s+/g, ' '));
    expect(derived()).toEqual([
      'MaxElections = 7 MaxRestarts = 8 VIEW V SYMMETRY S CHECK_DEADLOCK FALSE',
      'MaxElections = 1 MaxRestarts = 1 CHECK_DEADLOCK FALSE',
      'MaxElections = 1 MaxRestarts = 1 VIEW V CHECK_DEADLOCK FALSE',
    ]);
    write('standard-raft/Raft', 'MaxElections = 7');
    expect(derived).toThrow('has changed');
  });
});

describe('the tables', () => {
  const pair = (name: string, ours: number, theirs: number): readonly Run[] => [
    run(OURS, ours, { task: name }),
    run(THEIRS, theirs, { task: name, cost: { wall: theirs, cpu: 3 * theirs, rss: 1 } }),
  ];
  const text = (models: readonly Task[], runs: readonly Run[]): string =>
    figuresText(models, { runs, conditions: ['a machine'] });

  it("the benchmark's result table shows the speedup over TLC for each model", () => {
    const big = { group: 'workers', task: 'Big' } as const;
    const runs = [
      ...pair('Ring', 2, 30),
      run(OURS, 4, { round: 2, commit: 'def' }),
      run(OURS, 9, big),
      run(TWO_WORKERS, 5, big),
    ];
    const page = text([task('Ring'), { ...task('Big'), group: 'workers' }], runs);
    expect(rowOf(page, 'Models that were tuned on')).toEqual([
      'Ring',
      '1,000',
      '3.00',
      '30.00',
      '10.0',
      '15.0',
      '3',
      '0',
      '1 to 2',
    ]);
    expect(rowOf(page, 'Two workers')).toEqual([
      'Big',
      '1,000',
      '9.00',
      '5.00',
      '1.80',
      '9',
      '5',
      '1',
    ]);
    expect(page).toContain('- a machine\n- Measured at commit abc, def');
  });

  it('the benchmark divides time and memory by the number of distinct states', () => {
    const page = text([{ ...task('Ring'), group: 'growth' }], [run(OURS, 2, { group: 'growth' })]);
    expect(rowOf(page, 'Ten times the states')).toEqual([
      'Ring',
      '2.00',
      '2',
      '2000.0',
      '2,000',
      '1',
    ]);
  });

  it('the benchmark summary lists short-running and long-running models separately', () => {
    const models: readonly Task[] = [
      task('A'),
      task('B'),
      task('C'),
      { ...task('D'), length: 'long' },
    ];
    const page = text(models, [
      ...pair('A', 1, 20),
      ...pair('B', 1, 2),
      ...pair('C', 2, 8),
      ...pair('D', 1, 1),
    ]);
    expect(rowOf(page, 'Summary of the public models')).toEqual([
      '3 short models',
      '4.0',
      '6.0',
      '2.0 (B)',
      '1',
    ]);
    expect(page).toContain('| 1 long models ');
  });

  it("the benchmark's summary counts only the models that were measured with both Lockstep and TLC", () => {
    const page = text(
      [task('Ring'), task('Half'), task('Never')],
      [...pair('Ring', 1, 2), run(OURS, 1, { task: 'Half' })],
    );
    expect(rowOf(page, 'Summary of the public models')[0]).toBe('1 of the 3 short models');
    expect(page).not.toContain('Never');
    expect(page).not.toContain('### Two workers');
  });

  it('writing benchmark results into a Markdown page replaces only the text between the two marker comments', () => {
    const page =
      '# Title\n<!-- figures: written by `npm run bench -- --write` -->\nold\n<!-- end of the figures -->\nbelow\n';
    const written = replaceFigures(page, 'new');
    expect(written).toContain('# Title\n');
    expect(written).toContain('-->\n\nnew\n\n<!--');
    expect(written).not.toContain('old');
    expect(written.endsWith('<!-- end of the figures -->\nbelow\n')).toBe(true);
    expect(replaceFigures(written, 'new')).toBe(written);
    expect(() => replaceFigures('# Title\n', 'new')).toThrow('no place for figures');
  });

  it('docs/reference/benchmarks.md contains the markers for generated figures', () => {
    const page = readFileSync(
      new URL('../../docs/reference/benchmarks.md', import.meta.url),
      'utf8',
    );
    expect(replaceFigures(page, 'new')).toContain('new');
  });
});

/** The cells of the first row under a heading. */
function rowOf(text: string, heading: string): readonly string[] {
  const [, section = ''] = text.split(`### ${heading}\n\n`);
  return (section.split('\n')[2] ?? '')
    .split('|')
    .flatMap((cell) => (cell.trim() === '' ? [] : [cell.trim()]));
}
