/**
 * Checks that the code and the specification use the same names in the same order. `conform` checks
 * their behaviour.
 */
import { describe, expect, it } from 'vitest';
import { actions, invariants, stepProperties } from '../../../src/multi-paxos/index.ts';
import { exported, properties, read, specification } from '../specification.ts';
import { config, model, start } from './models.ts';

const { next, parameters, position } = specification('multi-paxos/MultiPaxos');
const code = read('src/multi-paxos/actions.ts');
const reads = read('src/multi-paxos/reads.ts');
/** The actions that take a message. */
const handlers = [
  'Phase1b',
  'ReceivePromise',
  'Phase2b',
  'ReceiveAccepted',
  'HandleHeartbeat',
  'HandleHeartbeatReply',
];

describe('MultiPaxos.tla and src/multi-paxos', () => {
  it('the code defines the TLA+ specification’s actions, in the same order', () => {
    expect(next.length).toBeGreaterThan(0);
    const ofReads = exported(reads);
    expect(ofReads).toEqual(next.filter((name) => ofReads.includes(name)));
    // ProposeAgain is not an action of Next. It is exported because members.ts uses it too.
    expect(exported(code).filter((name) => name !== 'ProposeAgain')).toEqual(
      next.filter((name) => !ofReads.includes(name)),
    );
    expect(Object.keys(actions).sort()).toEqual([...next, 'ProposeAgain'].sort());
    expect([...next].sort((a, b) => position(a) - position(b))).toEqual(next);
  });

  it('the code lists actions in the same order and with the same parameters as Next in the TLA+ specification', () => {
    const c = config();
    const domain = [...model(c).actions(start(c))];
    expect([...new Set(domain.map(({ type }) => type))]).toEqual(
      next.filter((name) => !handlers.includes(name)),
    );
    for (const action of domain)
      expect(Object.keys(action)).toEqual(['type', ...parameters(action.type)]);
  });

  it('after one of three servers sends a prepare request, the model offers a Phase1b action for each of the other two', () => {
    const c = config({ order: ['r1'] });
    const m = model(c);
    const [asked] = [...m.actions(start(c))].flatMap((a) =>
      a.type === 'Phase1a' ? (m.next(start(c), a) ?? []) : [],
    );
    if (asked === undefined) throw new Error('nobody may lead');
    expect([...m.actions(asked)].flatMap((a) => ('m' in a ? [`${a.type} ${a.i}`] : []))).toEqual([
      'Phase1b r2',
      'Phase1b r3',
    ]);
  });

  it('the code defines the TLA+ specification’s properties in the same order, except the refinement properties', () => {
    expect(properties('multi-paxos/models/MCMultiPaxos_walks')).toEqual([
      ...Object.keys(invariants),
      ...Object.keys(stepProperties),
    ]);
  });

  it('each action’s comment cites its TLA+ operator and a section of the paper', () => {
    for (const name of next)
      expect(code + reads).toMatch(new RegExp(`MultiPaxos!${name}, section \\d`));
  });
});
