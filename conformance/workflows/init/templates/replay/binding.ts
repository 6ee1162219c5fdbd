/** Joins src/election.ts and spec/Election.tla. */
import { anyBinding, asNames } from 'lockstep-consensus/conformance';
import { type Election, Vote, Win } from './src/election.ts';

type Action =
  | { readonly type: 'Vote'; readonly s: string; readonly c: string }
  | { readonly type: 'Win'; readonly c: string };

export const election = anyBinding<Election, Action, 'votedFor' | 'leaders'>({
  protocol: 'election',
  spec: 'spec/Election.tla',
  models: [{ name: 'default', config: 'Election.cfg', size: 'default' }],
  code: (constant) => {
    const servers = asNames(constant('Server'));
    const actions = servers.flatMap((c): Action[] => [
      { type: 'Win', c },
      ...servers.map((s): Action => ({ type: 'Vote', s, c })),
    ]);
    return {
      init: () => [{ servers, votedFor: {}, leaders: [] }],
      actions: () => actions,
      next: (e, a) => (a.type === 'Vote' ? Vote(e, a.s, a.c) : Win(e, a.c)),
    };
  },
  refinement: (t) => ({
    variables: {
      votedFor: (e) => t.fn(e.servers, (s) => t.model(e.votedFor[s] ?? 'Nobody')),
      leaders: (e) => t.set(e.leaders.map(t.model)),
    },
    actions: {
      Vote: (a) => [{ name: 'Vote', parameters: [t.model(a.s), t.model(a.c)] }],
      Win: (a) => [{ name: 'Win', parameters: [t.model(a.c)] }],
    },
  }),
  source: (name) => ({ file: 'src/election.ts', name }),
});
