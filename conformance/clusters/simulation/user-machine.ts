import { asGiven } from '../../../src/core/assert.ts';
import { RejectedError } from '../../../src/node/library/errors.ts';
import type { Machine } from '../../../src/node/library/machine.ts';
import { prepare } from '../../../src/node/library/prepare.ts';
import { messageOf } from '../../../src/node/server/world/errors.ts';
import { usageError } from '../../checker/index.ts';
import { importFile } from '../../runner/index-node.ts';

/**
 * A state machine for `replicate`, and the commands to try on it. The file of `--machine` has these
 * exports.
 */
export interface UserMachine<S = unknown, C = unknown> {
  readonly machine: Machine<S, C>;
  /**
   * @param random returns numbers in [0, 1) that depend on the seed
   * @param state the calling member's copy of the state
   */
  command(random: () => number, state: S): C;
}

/** Imports the file of `--machine`. @throws a usage error */
export async function loadMachine(file: string): Promise<UserMachine> {
  try {
    const { machine, command } = await importFile(file);
    if (typeof machine !== 'object' || machine === null)
      throw new Error('it must export `machine`, an object with `initial` and `apply`');
    if (typeof command !== 'function')
      throw new Error('it must export `command`, a function that returns a random command');
    const user = asGiven<UserMachine>({ machine, command });
    prepare(user.machine);
    return user;
  } catch (error) {
    throw usageError(`--machine: cannot use ${file}: ${messageOf(error)}`);
  }
}

/** An immutable state, which depends on the order and the times of all commands. */
const checksum: UserMachine<{ readonly sum: number; readonly time: number }, number> = {
  machine: {
    initial: { sum: 1, time: 0 },
    apply: ({ sum }, n, { time }) => ({
      state: { sum: (sum * 31 + n) % 1_000_003, time },
      result: sum,
    }),
  },
  command: (random) => Math.floor(random() * 1000),
};

/** A state with a codec, which changes in place and rejects some commands. */
const accounts: UserMachine<Map<number, number>, readonly [account: number, change: number]> = {
  machine: {
    initial: new Map(),
    apply(balances, [account, change]) {
      const balance = (balances.get(account) ?? 0) + change;
      if (balance < 0) throw new RejectedError(`account ${account} lacks ${-balance}`);
      return { state: balances.set(account, balance), result: balance };
    },
    codec: {
      state: {
        encode: (balances) => [...balances],
        decode: (pairs: [number, number][]) => new Map(pairs),
      },
    },
  },
  command: (random) => [Math.floor(random() * 4), Math.floor(random() * 1000) - 400],
};

/** The machines that the library's members run without `--machine`. */
export const SAMPLE_MACHINES: readonly [UserMachine, UserMachine] = [
  asGiven(checksum),
  asGiven(accounts),
];
