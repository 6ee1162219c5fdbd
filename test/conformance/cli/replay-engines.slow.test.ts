/** `lockstep replay --engine` with TLC and Apalache. Without TLC, its tests are skipped. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { recordedApalache } from '../engines/apalache/recorded.ts';
import { realTlc } from '../engines/real.ts';
import { Folder } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

it.for(['paxos', 'multi-paxos', 'raft', 'pull-raft'])(
  "random traces that TLC generates from a protocol's specification replay successfully against its implementation (%s)",
  async (protocol, ctx) => {
    await realTlc(ctx);
    const { code, out } = await folder.run([
      'replay',
      protocol,
      '--engine',
      'tlc',
      '--runs',
      '3',
      '--seed',
      '1',
    ]);
    expect(out).toMatch(/^Tested +3 traces/m);
    expect(code).toBe(0);
  },
);

it.for([
  ['basic-raft', 4],
  ['basic-pull-raft', 4],
  ['paxos', 4],
  // The fourth step may be BecomeLeader, for which Apalache can invent a message.
  ['multi-paxos', 3],
  ['raft', 4],
  ['pull-raft', 4],
] as const)(
  "a trace that Apalache generates from a protocol's specification replays successfully against its implementation (%s)",
  async ([protocol, depth]) => {
    recordedApalache();
    const { code, out } = await folder.run([
      'replay',
      protocol,
      '--engine',
      'apalache',
      '--runs',
      '1',
      '--depth',
      String(depth),
    ]);
    expect(out).toMatch(/^Tested +1 trace/m);
    expect(code).toBe(0);
  },
);
