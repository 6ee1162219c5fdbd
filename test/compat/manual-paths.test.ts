/**
 * manual-paths.txt lists the files that commands in the manuals of the releases name. Those
 * commands must still find them.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { movedConfig } from '../../conformance/engines/config-files.ts';
import { Folder } from '../conformance/cli/support.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));

it('every file path in the manuals of earlier releases still leads to a file, even if that file has moved', () => {
  const paths = readFileSync(new URL('manual-paths.txt', import.meta.url), 'utf8').split('\n');
  expect(paths.length).toBeGreaterThan(50);
  expect(paths.filter((path) => !existsSync(join(root, movedConfig(root, path))))).toEqual([]);
});

it.each([
  [12, 'check spec/paxos/MCPaxosBug.tla --config spec/paxos/Paxos_TypeOK_bug.cfg'],
  [0, 'check spec/raft/MCRaft.tla --config spec/raft/MCRaft_joint_transfer'],
  [0, 'tlc -config MCRaft_joint_transfer.cfg spec/raft/MCRaft.tla'],
  [1, 'check spec/raft/MCRaft.tla --config spec/raft/MCRaft_missing.cfg'],
])(
  'a command that names a .cfg file by its path in an earlier release keeps its exit code (code %i: lockstep %s)',
  async (code, command) => {
    expect(await new Folder(root).run(command.split(' '))).toMatchObject({ code });
  },
);
