/**
 * Checks that the code and the specification use the same names in the same order. `conform` checks
 * their behaviour.
 */
import { describe, expect, it } from 'vitest';
import {
  actions,
  invariants,
  type RaftAction,
  raft,
  stepProperties,
} from '../../../src/raft/index.ts';
import { exported, properties, read, specification } from '../specification.ts';
import { config, model, start } from './models.ts';

const { next, parameters, position } = specification('raft/Raft');

/** The actions that RaftExtended.tla adds. It gives the inherited ones names that start with X. */
const added = [
  ...read('spec/raft/RaftExtended.tla').matchAll(/^ {4}\\\/ \\E .* : ([^X]\w+)\(/gm),
].map(([, name]) => name);

const files = ['actions', 'leadership', 'reads', 'snapshots', 'members'].map((name) =>
  read(`src/raft/${name}.ts`),
);
const code = files.join('\n');

describe('Raft.tla and src/raft', () => {
  it('the code defines the TLA+ specification’s actions, in the same order', () => {
    expect(next.length).toBeGreaterThan(0);
    expect(exported(code).toSorted()).toEqual([...next, 'StartElection'].toSorted());
    for (const names of files.map(exported))
      expect(names).toEqual(names.toSorted((a, b) => position(a) - position(b)));
    const dispatched = [...read('src/raft/protocol.ts').matchAll(/\.when\(is\('(\w+)'/g)].map(
      ([, name]) => name,
    );
    expect(dispatched.toSorted()).toEqual(
      [...next.filter((name) => name !== 'Restart'), 'LeaseRead', 'Elapse', ...added].toSorted(),
    );
    expect(Object.keys(actions).sort()).toEqual([...next].sort());
    const figure2 = next.filter(
      (name) => position(name) < read('spec/raft/Raft.tla').indexOf('PART 2'),
    );
    expect(exported(read('src/raft/actions.ts')).toSorted()).toEqual(
      [...figure2, 'StartElection'].toSorted(),
    );
  });

  it('the code lists actions in the same order and with the same parameters as Next in the TLA+ specification', () => {
    const c = config();
    const all = c.servers;
    const domains = { applying: all, compacting: all, removable: all, transferable: all };
    const bounds = { ...c.bounds, ...domains, newVoters: [['s1']] };
    const domain = raft.actions({ ...c, bounds });
    const names = [...new Set(domain.map(({ type }) => type))];
    const withoutMessage = next.filter(
      (name) => !name.startsWith('Handle') && !['UpdateTerm', 'ForgetProgress'].includes(name),
    );
    expect(names).toEqual(withoutMessage);
    for (const action of domain)
      expect(Object.keys(action)).toEqual(['type', ...parameters(action.type)]);
  });

  it('after a server starts an election, the model offers one HandleRequestVoteRequest action for each of the other servers', () => {
    const c = config({ bounds: { ...config().bounds, electable: [['s1']] } });
    const m = model(c);
    const [asked] = [...m.actions(start(c))].flatMap((a) =>
      a.type === 'Timeout' ? (m.next(start(c), a) ?? []) : [],
    );
    if (asked === undefined) throw new Error('nobody stands');
    const delivered = [...m.actions(asked)].filter(
      (a): a is Extract<RaftAction, { readonly m: object }> => 'm' in a,
    );
    expect(delivered.map(({ type, i, j }) => ({ type, i, j }))).toEqual([
      { type: 'HandleRequestVoteRequest', i: 's2', j: 's1' },
      { type: 'HandleRequestVoteRequest', i: 's3', j: 's1' },
    ]);
  });

  it('the code defines the TLA+ specification’s properties in the same order, except the refinement property', () => {
    expect(properties('raft/models/MCRaft_replication')).toEqual([
      ...Object.keys(invariants),
      ...Object.keys(stepProperties),
    ]);
  });

  it('each action’s comment cites its TLA+ operator and a section of the paper or thesis', () => {
    for (const name of next)
      expect(code).toMatch(new RegExp(`Raft!${name}, (section \\d|thesis \\d|Figure \\d)`));
  });
});
