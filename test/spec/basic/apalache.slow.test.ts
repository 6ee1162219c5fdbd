/** The type annotations of the basic specifications, tested with Apalache. */
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { root } from '../../../scripts/models/manifest.ts';
import { Folder } from '../../conformance/cli/support.ts';
import { recordedApalache } from '../../conformance/engines/apalache/recorded.ts';

const BASIC = join(root, 'basic');
const APALACHE = ['--engine', 'apalache', '--features', 'no-rows'];

const ELECTION = [
  'Timeout(A)',
  'UpdateTerm(B, A)',
  'HandleRequestVote(B, A)',
  'HandleRequestVoteResponse(A, B)',
  'BecomeLeader(A)',
];
const PUSH = [
  'AppendEntries(A, B)',
  'AcceptAppendEntries(B, A)',
  'HandleAppendEntriesResponse(A, B)',
];
const PULL = [
  'PullEntries(B, A)',
  'HandlePullEntries(A, B)',
  'AcceptEntries(B, A)',
  'UpdatePosition(B, A)',
  'HandleUpdatePosition(A, B)',
];

/**
 * A module that takes only these steps, in order, because Apalache is too slow to search that deep.
 */
const scripted = (
  name: string,
  steps: readonly string[],
): string => String.raw`---- MODULE Script ----
EXTENDS ${name}
VARIABLE (* @type: Int; *) step
A == "a"
B == "b"
Start == Init /\ step = 0
Step ==
${steps.map((action, index) => `  \\/ step = ${index} /\\ step' = ${index + 1} /\\ ${action}`).join('\n')}
NothingCommitted == commitIndex[A] = 0
====`;

describe.each([
  ['BasicRaft', PUSH],
  ['BasicPullRaft', PULL],
])('%s under Apalache', (name, replication) => {
  it('codegen gets the types of the whole module', async () => {
    recordedApalache();
    const ran = await new Folder(BASIC).run(['codegen', `${name}.tla`, ...APALACHE]);
    expect(ran).toMatchObject({ code: 0, out: expect.stringContaining('prevLogTerm') });
  });

  it('the invariants of a model hold after its first step', async () => {
    recordedApalache();
    const model = [`MC${name}.tla`, '--config', `models/MC${name}_small.cfg`];
    const { out } = await new Folder(BASIC).run([
      'check',
      ...model,
      ...APALACHE,
      '--length',
      '1',
      '--json',
    ]);
    // Apalache leaves the model's temporal properties unchecked.
    expect(JSON.parse(out)).toMatchObject({
      message: expect.stringMatching(/^no violation/),
      bound: 1,
    });
  });

  it('two servers commit an entry, which takes every type of message', async () => {
    recordedApalache();
    const folder = new Folder();
    onTestFinished(() => folder.remove());
    const steps = [...ELECTION, 'ClientRequest(A, "v")', ...replication, 'AdvanceCommitIndex(A)'];
    folder.write({
      'Script.tla': scripted(name, steps),
      'Script.cfg':
        'INIT Start NEXT Step CONSTANTS Server = {"a", "b"} Value = {"v"} Nil = "nil" INVARIANT NothingCommitted',
    });
    const { out } = await folder.run([
      'check',
      'Script.tla',
      '--library',
      BASIC,
      ...APALACHE,
      '--length',
      String(steps.length),
      '--json',
    ]);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'safety', property: 'NothingCommitted' });
  });
});
