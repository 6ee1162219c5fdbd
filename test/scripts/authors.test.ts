/**
 * The authors' specifications are not in the repository, so these tests cover only the preparation
 * of their files.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { mappings } from '../../scripts/authors/checks.ts';
import { prepare } from '../../scripts/authors/prepare.ts';

const paxos = mappings['paxos'] ?? expect.fail('There is no mapping for Paxos');

function folderWith(modules: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'authors-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, body] of Object.entries(modules))
    writeFileSync(join(folder, `${name}.tla`), `---- MODULE ${name} ----\n${body}\n====`);
  return folder;
}

it('before our Paxos specification is compared with the published original, the original is renamed TheirPaxos to avoid a name clash', () => {
  const theirs = folderWith({
    Paxos: 'EXTENDS Integers,\n Defs\nV == INSTANCE Voting',
    Voting: 'EXTENDS Defs',
    Defs: '',
  });
  const out = folderWith({});
  prepare(paxos, join(theirs, 'Paxos.tla'), out);
  expect(readFileSync(join(out, 'TheirPaxos.tla'), 'utf8')).toBe(
    '---- MODULE TheirPaxos ----\nEXTENDS Integers,\n TheirDefs\nV == INSTANCE TheirVoting\n====',
  );
  expect(readdirSync(out)).toEqual(expect.arrayContaining(['TheirVoting.tla', 'TheirDefs.tla']));
});

it('the script that compares our Paxos specification with the published original rejects a file that lacks the module Paxos', () => {
  const theirs = folderWith({ PaxosCommit: '' });
  expect(() => prepare(paxos, join(theirs, 'PaxosCommit.tla'), folderWith({}))).toThrow(
    'does not contain the module Paxos',
  );
});

it.each(Object.values(mappings))(
  'the script that compares our specification with the published original writes a .cfg file for each of its checks ($module)',
  (mapping) => {
    const out = folderWith({});
    prepare(mapping, join(folderWith({ [mapping.theirs]: '' }), `${mapping.theirs}.tla`), out);
    expect(readdirSync(out).filter((name) => name.endsWith('.cfg'))).toHaveLength(
      mapping.checks.length,
    );
  },
);
