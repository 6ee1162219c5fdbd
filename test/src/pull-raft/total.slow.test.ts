/**
 * Every input has a defined outcome in every well-typed state, even an unreachable state. `wrong`
 * lists the rules that hold in all such states. walks.slow.test.ts checks the specification's
 * invariants, which hold only in reachable states.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compare } from '../../../src/core/index.ts';
import {
  decode,
  inputs,
  isBetweenMembers,
  Newer,
  type PullRaftConfig,
  type PullRaftInput,
  type PullRaftMessage,
  type PullRaftState,
  protocol,
  pullRaft,
} from '../../../src/pull-raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import { anyMeeting, anyMessage, anyState } from './arbitrary.ts';
import { c } from './make.ts';
import { config } from './models.ts';
import { isMessage, isState } from './shapes.ts';

/** A configuration with every option inverted. */
const other: PullRaftConfig = deepFreeze({
  ...c,
  voters: ['s1', 's2'],
  positionTerm: false,
  sourceTermChecked: true,
  chaining: false,
  dryRun: false,
  cursor: false,
  maxEntries: 1,
});

/** The rules that a step violates. They must hold in any state. */
function wrong(
  input: PullRaftInput,
  before: PullRaftState,
  after: PullRaftState,
  send: readonly PullRaftMessage[],
): readonly string[] {
  const { type } = input;
  const leads = before.state === 'Primary' && after.state === 'Primary';
  const startsAnew = type === 'BecomePrimary';
  const names = Object.keys(before.lastPosition);
  const shorter = before.log.length - after.log.length;
  const isBeginning = after.log
    .slice(0, before.log.length)
    .every((entry, k) => compare(entry, before.log.at(k)) === 0);
  // A primary commits an entry of its own term. In an unreachable state, its old commit point may
  // have a newer term.
  const advances =
    after.commitPoint.index > before.commitPoint.index &&
    after.commitPoint.term === before.currentTerm;
  const goesBack = (j: string): boolean => {
    const known = before.lastPosition[j];
    const now = after.lastPosition[j];
    return known === undefined || now === undefined || Newer(known, now);
  };
  const holds: Readonly<Record<string, boolean>> = {
    'the state is well-formed': isState(after),
    'what is sent is well-formed': send.every((m) => isMessage(m) && compare(decode(m), m) === 0),
    'terms do not go back': after.currentTerm >= before.currentTerm,
    'a vote is final':
      after.currentTerm > before.currentTerm ||
      before.votedFor === undefined ||
      after.votedFor === before.votedFor,
    'the commit point does not go back':
      type === 'AdvanceCommitPoint' ? advances : !Newer(before.commitPoint, after.commitPoint),
    'what is known of others does not go back': startsAnew || !names.some(goesBack),
    'nothing is learned about itself':
      startsAnew || compare(before.lastPosition.s1, after.lastPosition.s1) === 0,
    'only to roll back shortens a log':
      shorter <= 0 || (type === 'Rollback' && shorter === 1 && before.state !== 'Primary'),
    'a log is not overwritten': isBeginning,
    'a rollback is counted': after.rollbackId === before.rollbackId + (type === 'Rollback' ? 1 : 0),
    'a primary appends only': !leads || shorter <= 0,
    'a source is chosen anew without a cursor':
      after.syncSource === before.syncSource || after.cursor === -1,
    'who sends says its term, or none': send.every((m) => [0, after.currentTerm].includes(m.term)),
  };
  return Object.entries(holds).flatMap(([name, held]) => (held ? [] : [name]));
}

/** Applies an input. Returns whether the server accepted it, and the violated rules. */
function handed(
  config: PullRaftConfig,
  s: PullRaftState,
  input: PullRaftInput,
): readonly [accepted: boolean, found: readonly string[]] {
  const outcome = protocol.step(config, 's1', s, input);
  return outcome === undefined ? [false, []] : [true, wrong(input, s, outcome.state, outcome.send)];
}

/** One input of each type that is not a message. */
const acts: readonly PullRaftInput[] = [
  { type: 'Timeout' },
  { type: 'BecomeCandidate' },
  { type: 'UpdateTerm', t: 4 },
  { type: 'BecomePrimary' },
  { type: 'WriteFirstEntry' },
  { type: 'ClientRequest', v: 'x' },
  { type: 'ChooseSyncSource', j: 's2' },
  { type: 'PullEntries' },
  { type: 'GetMore' },
  { type: 'UpdatePosition' },
  { type: 'AdvanceCommitPoint' },
  { type: 'Heartbeat', j: 's2' },
  { type: 'ClientRead', r: 'r1' },
  { type: 'StartReadRound' },
  { type: 'AnswerReads' },
  { type: 'StepDown', j: 's2' },
];

/** The numbers of accepted and refused inputs, by type. */
interface Counts {
  readonly accepted: Map<string, number>;
  readonly refused: Map<string, number>;
}

function tryAll(
  config: PullRaftConfig,
  s: PullRaftState,
  all: readonly PullRaftInput[],
  { accepted, refused }: Counts,
): void {
  for (const input of all) {
    const [isAccepted, found] = handed(config, s, input);
    if (found.length > 0) throw new Error(`${input.type}: ${found.join(', ')}`);
    const counts = isAccepted ? accepted : refused;
    counts.set(input.type, (counts.get(input.type) ?? 0) + 1);
  }
}

/** Runs of eight messages each, one of each type: 100,000 messages in 12,500 states. */
const numRuns = 12_500;

describe('the paper, pulling, positions and heartbeats, and Raft Figure 2: handlers are total', () => {
  it('handling a random message in a random state gives a well-formed result, and mutates neither the message nor the state', () => {
    const counts: Counts = { accepted: new Map(), refused: new Map() };
    let messages = 0;
    fc.assert(
      fc.property(anyMeeting, fc.boolean(), ([s, all], flag) => {
        deepFreeze([s, all]);
        messages += all.length;
        tryAll(flag ? other : c, s, all.flatMap(inputs), counts);
      }),
      { numRuns },
    );
    expect(messages).toBeGreaterThanOrEqual(100_000);
    // The test would also pass if every message were refused. Only pull requests are always
    // accepted.
    expect([counts.accepted.size, counts.refused.size]).toEqual([11, 10]);
    for (const count of [...counts.accepted.values(), ...counts.refused.values()])
      expect(count).toBeGreaterThan(numRuns / 200);
  });

  it('running a local action, such as a timeout, in a random state never gives a malformed state', () => {
    const counts: Counts = { accepted: new Map(), refused: new Map() };
    fc.assert(
      fc.property(anyState, fc.boolean(), (s, flag) => {
        tryAll(flag ? other : c, deepFreeze(s), acts, counts);
      }),
      { numRuns: 5000 },
    );
    expect([...counts.accepted.keys()].sort()).toEqual(acts.map(({ type }) => type).sort());
    for (const count of counts.accepted.values()) expect(count).toBeGreaterThan(10);
  });

  it('the model never delivers a message whose sender or receiver is not a member of the cluster', () => {
    const stranger = fc.constantFrom('s4', '', 'constructor', '__proto__');
    const model = config();
    fc.assert(
      fc.property(anyMessage, stranger, fc.boolean(), (m, name, isSender) => {
        const strange = { ...m, ...(isSender ? { from: name } : { to: name }) };
        expect(decode(strange) === undefined || decode(strange)?.from === strange.from).toBe(true);
        const found = decode(strange);
        if (found === undefined) return;
        expect(isBetweenMembers(model, found)).toBe(false);
        expect(pullRaft.deliveries?.(model, found)).toEqual([]);
      }),
      { numRuns: 2000 },
    );
  });

  it('the step function gives the same result for the same state and input, whatever it was called with before', () => {
    fc.assert(
      fc.property(anyMeeting, ([s, messages]) => {
        const all = [...acts, ...messages.flatMap(inputs)];
        const outcomes = all.map((input) => protocol.step(c, 's1', s, input));
        const copy = structuredClone(s);
        const backwards = all.toReversed().map((input) => protocol.step(c, 's1', copy, input));
        expect(backwards.reverse()).toEqual(outcomes);
      }),
      { numRuns: 200 },
    );
  });

  it('a server that restarts in a random state keeps its term, vote and log', () => {
    fc.assert(
      fc.property(anyState, (s) => {
        const once = protocol.restart(c, 's1', protocol.durable(deepFreeze(s)));
        expect(isState(once)).toBe(true);
        const mayHaveLost = s.votedFor === 's1' && (s.log.at(-1)?.term ?? 0) === s.currentTerm;
        expect(protocol.durable(once)).toEqual({
          ...protocol.durable(s),
          rollbackId: s.rollbackId + (mayHaveLost ? 1 : 0),
        });
      }),
      { numRuns: 1000 },
    );
  });
});
