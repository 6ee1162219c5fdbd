/** The deep models of ClientSessions.tla, and the runs that they start after. */
import type { DeepModel, Run } from '../common/deep.ts';

/** The leader appends, commits and applies the request of client c. */
function serve(c: string): Run {
  return [{ type: 'AppendEntry', c, t: 0 }, { type: 'Commit' }, { type: 'Apply', s: 's1' }];
}

function register(c: string): Run {
  return [{ type: 'Register', c }, ...serve(c), { type: 'ReceiveSession', c }];
}

function command(c: string): Run {
  return [{ type: 'SendCommand', c }, ...serve(c), { type: 'ReceiveAnswer', c }];
}

const eight: Run = [...register('c1'), ...Array.from({ length: 8 }, () => command('c1')).flat()];

export const runs: Readonly<Record<string, Run>> = {
  eight,
  'two sessions': [...eight, ...register('c2'), { type: 'InstallSnapshot', s: 's2' }],
};

export const deepModels: readonly DeepModel[] = [
  { name: 'long' },
  { name: 'crowd' },
  {
    name: 'long_walks',
    config: 'models/MCClientSessionsDeep_walks.cfg',
    walks: { count: 3, depth: 200 },
  },
];
