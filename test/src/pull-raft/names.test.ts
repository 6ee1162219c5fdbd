/**
 * Checks that the code and the specification use the same names in the same order. `conform` checks
 * their behaviour.
 */
import { describe, expect, it } from 'vitest';
import {
  actions,
  invariants,
  type MemberMessage,
  type PullRaftAction,
  pullRaft,
  stepProperties,
} from '../../../src/pull-raft/index.ts';
import { exported, properties, read, specification } from '../specification.ts';
import {
  heartbeat,
  heartbeatAnswer,
  position,
  pull,
  pulled,
  report,
  requestVote,
  stepUp,
  vote,
} from './make.ts';
import { config, model, start } from './models.ts';

const { next, parameters, position: placeOf } = specification('pull-raft/PullRaft');

const files = ['actions', 'leadership', 'reads'].map((name) => read(`src/pull-raft/${name}.ts`));

/** One message of each type, to s1 from s2, in term 1 where it has a term. */
const messages: readonly MemberMessage[] = [
  requestVote(1),
  vote(1, true),
  pull(0),
  pulled(1, [], 0),
  report(1, {}),
  heartbeat(1, position(0, 0)),
  heartbeatAnswer(1, position(0, 0)),
  stepUp(1),
];

/** The actions that can handle each message. */
const delivered = messages.map(
  (m): readonly PullRaftAction[] => pullRaft.deliveries?.(config(), m) ?? [],
);

/** The actions that the specification has for messages. */
const forMessages = next.filter(
  (name) =>
    name.startsWith('Handle') ||
    ['Rollback', 'LeaveSyncSource', 'ReturnToSecondary'].includes(name),
);

describe('PullRaft.tla and src/pull-raft', () => {
  it('the code defines the TLA+ specification’s actions, in the same order', () => {
    expect(next.length).toBeGreaterThan(0);
    const byFile = files.map((code) => exported(code).filter((name) => name !== 'StartElection'));
    expect(byFile.flat().toSorted()).toEqual(next.toSorted());
    for (const names of byFile)
      expect(names).toEqual(names.toSorted((a, b) => placeOf(a) - placeOf(b)));
    expect(Object.keys(actions)).toEqual(expect.arrayContaining([...next]));
  });

  it('the code lists actions in the same order and with the same parameters as Next in the TLA+ specification', () => {
    const c = config();
    const domain = [...model(c).actions(start(c))];
    const names = [...new Set(domain.map(({ type }) => type))];
    expect(names).toEqual(
      next.filter((name) => !forMessages.includes(name) && name !== 'UpdateTerm'),
    );
    for (const action of domain)
      expect(Object.keys(action)).toEqual(['type', ...parameters(action.type)]);
  });

  it("the code's message handlers have the same names, order and parameters as in the TLA+ specification", () => {
    const names = delivered
      .flatMap((all) => all.map(({ type }) => type))
      .filter((name) => name !== 'UpdateTerm');
    expect(names).toEqual(forMessages);
    for (const action of delivered.flat()) {
      const { m, ...rest } = { m: undefined, ...action };
      expect(Object.keys(rest).sort()).toEqual(['type', ...parameters(action.type)].sort());
      if (m !== undefined) expect(action).toMatchObject({ i: 's1', j: 's2' });
    }
  });

  it('the model lists UpdateTerm as a possible action on receiving any type of message except a pull request', () => {
    const bring = delivered.map((all) => all.some(({ type }) => type === 'UpdateTerm'));
    expect(messages.filter((_, n) => bring[n] === false).map(({ type }) => type)).toEqual([
      'PullEntriesRequest',
    ]);
  });

  it('the code defines the TLA+ specification’s properties in the same order, except the refinement properties', () => {
    const names = properties('pull-raft/models/MCPullRaft_deep').filter(
      (name) => !name.startsWith('Refines'),
    );
    expect(names.length).toBeGreaterThan(0);
    expect(names).toEqual([...Object.keys(invariants), ...Object.keys(stepProperties)]);
  });

  it('each action’s comment cites its TLA+ operator and a paper or ticket', () => {
    for (const name of next)
      expect(files.join('')).toMatch(
        new RegExp(
          `PullRaft!${name}, (the paper|Raft (sections?|Figure) \\d|thesis \\d|SERVER-\\d)`,
        ),
      );
  });
});
