/** What the product's benchmark runs. */
import * as input from './product-inputs.ts';

/**
 * The words follow `lockstep`, unless they start with `assert`, which runs `project/assertions.ts`.
 * `N` stands for the input's scale. The exit code is 0 unless the row has another.
 */
export type Row = readonly [name: string, input: input.Input, words: string, exit?: number];

const SMALL = input.states(2, [2, 7]);
const MEDIUM = input.states(2, [5, 16]);
const LARGE = input.states(4, [4, 11]);
const BUG = input.withBug(MEDIUM);
const ASYNC_BUG = input.withBug(SMALL);
const VALIDATE = 'validate logs --spec Warehouse.tla';

export const ROWS: readonly Row[] = [
  ['check', LARGE, 'check Warehouse.tla'],
  ['check, a folder with a report', input.models(10), 'check models --report report'],
  ['merge', input.shards, 'merge'],
  ['tlc', LARGE, 'tlc Warehouse.tla'],
  ['pcal', input.labels, 'pcal Steps.tla'],
  ['codegen', LARGE, 'codegen Warehouse.tla --live --out types.ts'],
  ['init, from a specification', LARGE, 'init new --from Warehouse.tla'],
  ['init, for CI', input.committed(input.models(5)), 'init --ci models'],
  ['explore, a static site', input.withExplorer(LARGE), 'explore Warehouse.tla --out site'],

  ['conform, pure handlers', MEDIUM, 'conform handlers.ts'],
  ['conform, reducer', MEDIUM, 'conform reducer.ts'],
  ['conform, pure nodes', input.agents, 'conform nodes.ts'],
  ['conform, property-based test', MEDIUM, 'conform wide.ts'],
  ['conform, stateful', MEDIUM, 'conform live.ts'],
  ['conform, async', SMALL, 'conform async.ts'],
  ['conform, Python', input.withAdapter(MEDIUM), 'conform adapter.json'],
  [
    'conform, Raft kit',
    input.withRaft(input.option('schedules', 20)),
    'conform raft/binding.ts --runs N --seed 1',
  ],
  ['conform, random walks', input.option('walks', 50), 'conform reducer.ts --runs N --seed 1'],
  ['conform, many modules', input.files, 'conform reducer.ts'],
  ['conform, many modules again', input.afterFirstRun(input.files), 'conform reducer.ts'],

  ['conform, bug in reducer', BUG, 'conform reducer.ts', 20],
  ['review, bug in reducer', BUG, 'review HEAD --binding reducer.ts', 20],
  ['conform, bug in async', ASYNC_BUG, 'conform async.ts', 20],
  ['review, bug in async', ASYNC_BUG, 'review HEAD --binding async.ts', 20],
  ['review, harmless edit', input.withHarmlessEdit(MEDIUM), 'review HEAD --binding reducer.ts'],

  ['replay, reducer', input.steps(500), 'replay reducer.ts traces'],
  ['replay, stateful', input.steps(100), 'replay live.ts traces'],
  ['replay, async', input.steps(20), 'replay async.ts traces'],
  ['replay, Python', input.withAdapter(input.steps(50)), 'replay adapter.json traces'],
  ['replay, trace binding', input.steps(500), 'replay recorded.ts traces'],
  ['replay, many traces', input.traces(30), 'replay reducer.ts traces'],
  ['replay, generated traces', input.agents, 'replay nodes.ts --seed 1'],

  ['validate, one log', input.lines(20_000), VALIDATE],
  ['validate, merged logs', input.lines(10_000, 3), `${VALIDATE} --merge --skew 15`],
  ['validate, unlogged steps', input.lines(500), `${VALIDATE} --unlogged 1`],
  ['validate, separate logs', input.logs, `${VALIDATE} --separate`],
  ['validate, trace logs', input.serverLogs, 'validate logs'],

  ['mutate, specification', MEDIUM, 'mutate Warehouse.tla', 22],
  ['mutate, reducer', MEDIUM, 'mutate reducer.ts --files warehouse.ts'],
  ['mutate, many modules', input.files, 'mutate reducer.ts --files warehouse.ts'],
  ['mutate, stateful', SMALL, 'mutate live.ts --files warehouse.ts'],
  [
    'simulate',
    input.option('events', 1000),
    'simulate raft --machine machine.ts --seed 1 --steps N',
  ],

  ['expectLockstep, reducer', MEDIUM, 'assert expectLockstep reducer.ts'],
  ['expectLockstep, stateful', MEDIUM, 'assert expectLockstep live.ts'],
  ['expectReplay', input.steps(500), 'assert expectReplay reducer.ts'],
  ['expectRefusal', input.overfull, 'assert expectRefusal reducer.ts'],
  ['replayTests, reducer', input.traces(30), 'assert replayTests reducer.ts'],
  ['replayTests, stateful', input.traces(5), 'assert replayTests live.ts'],
];
