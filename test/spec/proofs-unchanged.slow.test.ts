/**
 * `npm run proofs` and `npm run proofs-unchanged` with a temporary record, and a shell script in
 * place of tlapm.
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRecord } from '../../scripts/proofs/record.ts';
import { temporaryFolder } from '../conformance/engines/apalache/support.ts';

/**
 * RaftLog_proofs fails. Paxos_proofs passes even without its guards. All other runs end as they
 * should.
 */
const TLAPM = `#!/bin/sh
case "$*" in
  *Paxos_proofs.tla) echo 'All 3 obligations proved' ;;
  *RaftLog_proofs.tla | *--toolbox*) echo '1/3 obligations failed'; exit 10 ;;
  *) echo 'All 3 obligations proved' ;;
esac
`;

it('a proof is recorded only if it passes and fails without its guards, and the other proofs are then reported as stale', () => {
  const folder = temporaryFolder();
  const record = join(folder, 'passed.json');
  writeFileSync(join(folder, 'tlapm'), TLAPM, { mode: 0o755 });
  writeFileSync(record, JSON.stringify({ Gone_proofs: {}, Basics_proofs: { SetFacts: 'old' } }));
  const options = {
    encoding: 'utf8',
    env: { ...process.env, PATH: `${folder}:${process.env.PATH}` },
  } as const;
  const run = (script: string, ...args: readonly string[]) =>
    spawnSync(
      process.execPath,
      ['--import', 'tsx', `scripts/${script}.ts`, '--record', record, ...args],
      options,
    );

  expect(run('proofs', 'Paxos_proofs', 'PullLog_proofs', 'RaftLog_proofs').status).toBe(1);
  expect([...readRecord(record).keys()]).toEqual(['Basics_proofs', 'PullLog_proofs']);

  const { status, stderr } = run('proofs-unchanged');
  expect(status).toBe(1);
  expect(stderr).toContain('Paxos_proofs has no record');
  expect(stderr).toContain('SetFacts.tla has changed since Basics_proofs last passed');
  expect(stderr).not.toContain('PullLog_proofs');
});
