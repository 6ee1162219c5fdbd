/**
 * Every message has a defined outcome in every well-typed state, even an unreachable state. `wrong`
 * lists the rules that hold in all such states. walks.slow.test.ts checks the specification's
 * invariants, which hold only in reachable states.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compare } from '../../../src/core/index.ts';
import {
  decode,
  protocol,
  type RaftConfig,
  type RaftInput,
  type RaftMessage,
  type RaftState,
  step,
} from '../../../src/raft/index.ts';
import { Config } from '../../../src/raft/log.ts';
import { delivery } from '../../../src/raft/messages.ts';
import { deepFreeze } from '../freeze.ts';
import { anyMeeting, anyMessage, anyState } from './arbitrary.ts';
import { c } from './make.ts';
import { isMessage, isState } from './shapes.ts';

const asking: RaftConfig = deepFreeze({ ...c, preVote: true, noOp: false, maxEntries: 2 });

/** The rules that a step violates. They must hold in any state. */
function wrong(
  before: RaftState,
  after: RaftState,
  send: readonly RaftMessage[],
): readonly string[] {
  const leads =
    before.state === 'Leader' &&
    after.state === 'Leader' &&
    before.currentTerm === after.currentTerm;
  const names = Object.keys(before.nextIndex);
  const above = (s: RaftState, j: string): boolean =>
    (s.nextIndex[j] ?? 1) > (s.matchIndex[j] ?? 0);
  const end = (s: RaftState): number => s.snapshot.lastIncludedIndex + s.log.length;
  const holds: Readonly<Record<string, boolean>> = {
    'the state is well-formed': isState(after),
    'what is sent is well-formed': send.every((m) => isMessage(m) && compare(decode(m), m) === 0),
    'terms do not go back': after.currentTerm >= before.currentTerm,
    'a vote is final':
      after.currentTerm > before.currentTerm ||
      before.votedFor === undefined ||
      after.votedFor === before.votedFor,
    'commitIndex does not go back': after.commitIndex >= before.commitIndex,
    "only a learner's matchIndex goes back":
      !leads ||
      names.every(
        (j) =>
          Config(before).learners.includes(j) ||
          (after.matchIndex[j] ?? 0) >= (before.matchIndex[j] ?? 0),
      ),
    'nextIndex stays above matchIndex':
      !leads || names.every((j) => !above(before, j) || above(after, j)),
    'a leader appends only': !leads || end(after) >= end(before),
    'who sends says its term': send.every(
      (m) => m.type === 'ReadResponse' || m.term <= after.currentTerm,
    ),
  };
  return Object.entries(holds).flatMap(([name, held]) => (held ? [] : [name]));
}

/** Calls a handler. Returns whether it accepted the message, and the violated rules. */
function handled(
  config: RaftConfig,
  s: RaftState,
  input: RaftInput,
): readonly [accepted: boolean, found: readonly string[]] {
  const outcome = protocol.step(config, 's1', s, input);
  return outcome === undefined ? [false, []] : [true, wrong(s, outcome.state, outcome.send)];
}

/** Gives a message to a running server, and returns the violated rules. */
function received(config: RaftConfig, s: RaftState, m: RaftMessage): readonly string[] {
  const { state, send, taken } = step(config, 's1', s, { type: 'Receive', m });
  const found =
    taken.length > 0 || (state === s && send.length === 0)
      ? []
      : ['what is refused changes nothing'];
  return [...found, ...wrong(s, state, send)];
}

/** Runs of nine messages each, one for every handler: 100,008 messages in 11,112 states. */
const numRuns = 11_112;

describe('Figures 2 and 13, thesis 3.10, 6.4 and 9.6: handlers are total', () => {
  it('handling a random message in a random state never throws, and leaves the state and sent messages well-formed', () => {
    const refused = new Map<string, number>();
    const accepted = new Map<string, number>();
    fc.assert(
      fc.property(anyMeeting, fc.boolean(), ([s, messages], flag) => {
        const config = flag ? asking : c;
        deepFreeze([s, messages]);
        for (const m of messages) {
          const input = delivery(m);
          const [isAccepted, ofHandler] = handled(config, s, input);
          const found = [...ofHandler, ...received(config, s, m)];
          if (found.length > 0) throw new Error(`${m.type}: ${found.join(', ')}`);
          const counts = isAccepted ? accepted : refused;
          counts.set(m.type, (counts.get(m.type) ?? 0) + 1);
        }
      }),
      { numRuns },
    );
    // The test would also pass if every message were refused.
    expect([accepted.size, refused.size]).toEqual([9, 9]);
    for (const count of [...accepted.values(), ...refused.values()])
      expect(count).toBeGreaterThan(numRuns / 100);
  });

  it('a message from or to an unknown server is dropped', () => {
    const stranger = fc.constantFrom('s4', '', 'constructor', '__proto__');
    fc.assert(
      fc.property(anyState, anyMessage, stranger, fc.boolean(), (s, m, name, isSender) => {
        const misled = Object.entries(m).map(([key, value]) => {
          const changed = isSender
            ? ['from', 'leaderId', 'candidateId'].includes(key)
            : key === 'to';
          return [key, changed ? name : value] as const;
        });
        const strange = { ...m, ...Object.fromEntries(misled) };
        expect(step(c, 's1', deepFreeze(s), { type: 'Receive', m: deepFreeze(strange) })).toEqual({
          state: s,
          send: [],
          taken: [],
        });
      }),
      { numRuns: 2000 },
    );
  });

  it('the step function gives the same result for the same state and input, whatever it was called with before', () => {
    fc.assert(
      fc.property(anyMeeting, ([s, messages]) => {
        const outcomes = messages.map((m) => step(c, 's1', s, { type: 'Receive', m }));
        const copy = structuredClone(s);
        const backwards = messages
          .toReversed()
          .map((m) => step(c, 's1', copy, { type: 'Receive', m }));
        expect(backwards.reverse()).toEqual(outcomes);
      }),
      { numRuns: 200 },
    );
  });
});
