/**
 * `lockstep replay --engine` with the real TLC and Apalache. A test is skipped if its engine is
 * missing.
 */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { realApalache, realTlc } from '../engines/real.ts';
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

it.for(['paxos', 'multi-paxos', 'raft', 'pull-raft'])(
  "a trace that Apalache generates from a protocol's specification replays successfully against its implementation (%s)",
  async (protocol, ctx) => {
    realApalache(ctx);
    const { code, out } = await folder.run([
      'replay',
      protocol,
      '--engine',
      'apalache',
      '--runs',
      '1',
      '--depth',
      '4',
    ]);
    expect(out).toMatch(/^Tested +1 trace/m);
    expect(code).toBe(0);
  },
);
