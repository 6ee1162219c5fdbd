import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { bindings, faultLists } from '../../conformance/bindings/index.ts';
import { folderOfProtocol } from '../../conformance/support/package.ts';
import { readSources } from '../../scripts/build/bundle.ts';
import { buildRecord } from '../../scripts/build/hashes.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { modules } = readSources(root);
const original = buildRecord(root, modules);
const protocols = Object.keys(original.protocols);

function changedBy(path: string): readonly string[] {
  expect(modules.has(path)).toBe(true);
  const edited = buildRecord(
    root,
    new Map([...modules, [path, `${modules.get(path)}\nedited();`]]),
  );
  return edited.engine === original.engine
    ? protocols.filter((name) => edited.protocols[name] !== original.protocols[name])
    : ['engine'];
}

it('the build has a hash for every protocol', () => {
  expect(new Set(protocols)).toEqual(
    new Set([...bindings, ...faultLists].map(({ protocol }) => folderOfProtocol(protocol))),
  );
});

it.each([
  ['src/paxos/actions.ts', ['paxos']],
  ['src/basic/pull-raft.ts', ['basic']],
  ['src/raft/index.ts', ['raft']],
  ['conformance/bindings/pull-raft/binding.ts', ['pull-raft']],
  ['src/replica/protocols/multi-paxos.ts', ['multi-paxos']],
  ['conformance/bindings/index.ts', protocols],
  ['src/core/index.ts', ['engine']],
  ['conformance/checker/explore/bfs.ts', ['engine']],
  ['conformance/runner/compare/pair.ts', ['engine']],
  ['src/node/server/requests/gateway.ts', []],
])('an edit to %s changes the hashes %j', (path, expected) => {
  expect(changedBy(path)).toEqual(expected);
});
