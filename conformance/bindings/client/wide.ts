/** The property-based tests of the client protocol. */

import type { ClientAction, ObservedClients } from '../../../src/client/index.ts';
import type { Wide, WideModel } from '../../index.ts';
import { varied } from '../common/varied.ts';
import { setOf, withoutOld } from '../common/wide.ts';
import { clientConfig } from './binding.ts';
import { observedClients } from './wide-states.ts';

const CONFIG = 'models/MCClientSessions_walks.cfg';
const RARE = ['Lose', 'Elect', 'RestartServer', 'RestartClient', 'Retry'];

function cluster(size: number): readonly string[] {
  return ['Server', 'Electable', 'Crashable'].map((name) => `${name} = ${setOf('s', size)}`);
}

/**
 * Each request is appended once for each time, so `Time` is small. The entries of a generated state
 * have other times too.
 */
const models: readonly WideModel[] = [
  {
    name: 'wide_window',
    config: CONFIG,
    constants: [
      ...cluster(4),
      'Client = {c1, c2}',
      'Writes <- WideWrites',
      'Reads <- WideReads',
      'Window = 70',
      'Time = {9, 10}',
      'Timeout = 10',
      'MaxLog = 70',
    ],
    far: { count: 1, depth: 140, rare: RARE },
    generated: 64,
  },
  {
    name: 'wide_crowd',
    config: CONFIG,
    constants: [
      ...cluster(9),
      `Client = ${setOf('c', 11)}`,
      'Time = {1, 65537}',
      'Timeout = 65536',
      'Refuses = FALSE',
      'MaxLog = 16',
    ],
    far: { count: 1, depth: 80, rare: RARE },
    generated: 28,
  },
  {
    name: 'wide_unfiltered',
    config: CONFIG,
    constants: [...cluster(2), 'Window = 12', 'Time = {0, 256}', 'Filters = FALSE', 'MaxLog = 14'],
    far: { count: 1, depth: 60, rare: RARE },
    generated: 28,
  },
];

export const clientWide: Wide<ObservedClients, ClientAction> = {
  models: varied('client', models),
  lose: withoutOld,
  states: ({ constant, code, drawn }) => {
    const config = clientConfig(constant);
    return drawn((draw) => observedClients(draw, config, code));
  },
};
