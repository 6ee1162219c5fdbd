import { expect, it } from 'vitest';
import { asGiven } from '../../../../../src/core/assert.ts';
import type { Digester } from '../../../../../src/node/server/checksums/digester.ts';
import { Journal } from '../../../../../src/node/server/checksums/journal.ts';
import type { EmbeddedApplication } from '../../../../../src/node/server/contract/application.ts';
import { replay } from '../../../../../src/node/server/recovery/salvage.ts';
import { encodeBatch, encodeEntry } from '../../../../../src/node/server/state/batch.ts';
import { Replicated } from '../../../../../src/node/server/state/state-machine.ts';
import { runAll, type Steps } from '../../../../../src/node/server/world/steps.ts';
import { type Add, type Counters, counters } from '../../cluster.ts';

const SESSION_TIMEOUT = 1000;

function* after<T>(result: T): Steps<T> {
  yield;
  return result;
}

const app: EmbeddedApplication<Counters, Add, number> = {
  ...counters,
  executeInSteps: (value, op) => after(counters.machine.execute(value, op)),
};

const digester: Digester<Counters, number> = {
  isOn: true,
  outcome: (response) => after({ digest: response }),
  state: ({ a = 0 }) => after({ digest: a, cost: 1 }),
  isImmutable: () => true,
  warn: () => {},
};

/** A command whose session has expired. */
const lateCommand = (serial: number, n: number) =>
  encodeEntry({
    type: 'command',
    client: 'c',
    time: 2 * SESSION_TIMEOUT,
    session: 1,
    serial,
    lowest: 1,
    op: { key: 'a', n },
  });

it('a restore skips a command that the member has refused, although its commit was not stored', () => {
  const entries = [
    encodeEntry({ type: 'register', client: 'c', time: 0 }),
    lateCommand(1, 1),
    lateCommand(2, 10),
  ];
  const log = entries.map((entry) => encodeBatch([entry]));
  const journal = new Journal(digester, [], { now: () => 0 });
  const member = new Replicated(app, SESSION_TIMEOUT, journal);
  for (const value of log.slice(0, 2)) member.apply(value);
  expect(member.value()).toEqual({});

  const restored = new Replicated(app, SESSION_TIMEOUT, journal);
  const replica = {
    view: () => ({ commit: 0, last: log.length }),
    value: (index: number) => log[index - 1],
  };
  runAll(replay(asGiven(replica), restored, true, journal));
  // The last command may follow a gap, so it runs whatever its session.
  expect(restored.value()).toEqual({ a: 10 });
});
