import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import { type GapExample, HERE } from './example.ts';

const RAFT = readFileSync(
  new URL('../../../../conformance/workflows/init/templates/raft/src/raft.ts', import.meta.url),
  'utf8',
);

const RESTART = 'restart: (old, world) => new Raft(world.node, world.peers, world.send, old.disk),';
const ELECTION = 'nodes 3; timer n1; deliver n1>n2 1; deliver n2>n1 1';

interface Variation {
  /** Fields of the binding, which replace those of the correct one. */
  readonly fields?: string;
  readonly raft?: string;
  readonly restart?: string;
}

/** The Raft that `init --raft` writes. */
function example(
  kind: GapExample['kind'],
  title: string,
  { fields = '', raft = RAFT, restart = RESTART }: Variation,
): GapExample {
  const binding = `
    import { watch } from 'node:fs';
    import { raftBinding } from 'lockstep-consensus/raft-kit';
    import { Raft } from './raft.mjs';

    let calls = 0;
    export const binding = raftBinding({
      create: (world) => new Raft(world.node, world.peers, world.send),
      ${restart}
      deliver: (node, message, from) => node.receive(from, message),
      submit: (node, command) => node.submit(command),
      read: ({ disk: { term, log }, role, commitIndex, applied }) =>
        ({ term, role, log, commitIndex, applied }),
      nodes: [3],
      runs: 3,
      ${fields}
      ${HERE}
    });`;
  return {
    kind,
    title,
    files: { 'raft.mjs': transformSync(raft, { loader: 'ts' }).code, 'binding.mjs': binding },
    command: ['conform', '--workers', '1'],
    assertion: `
      import { expectLockstep } from 'lockstep-consensus/vitest';
      import { binding } from './binding.mjs';
      await expectLockstep(binding);`,
  };
}

export const OF_KIT: readonly GapExample[] = [
  example('broken', 'of a rule for steps', {
    fields: `runs: 0, schedules: ['${ELECTION}; submit n1; restart n1'],`,
    raft: RAFT.replace('log: [] };', '$& this.disk.log.pop();'),
  }),
  example('impossible', 'of a step of a saved schedule', {
    fields: `schedules: ['${ELECTION}', '${ELECTION}; submit n2'],`,
  }),
  example('missing', 'of a binding without `restart`', { restart: '' }),
  example('missing', 'of a `read` without `applied`', {
    fields:
      'read: ({ disk: { term, log }, role, commitIndex }) => ({ term, role, log, commitIndex }),',
  }),
  example('missing', 'of nodes without timers', {
    fields: 'tick: (node) => node.onTimer(),',
    raft: RAFT.replaceAll('setTimeout(', 'this.later(').replace(
      'export class Raft {',
      '$& later(f: () => void) { Object.assign(this, { onTimer: f }); }',
    ),
  }),
  example('unawaited', 'of work that the kit cannot wait for', {
    fields: `submit(node, command) {
      if (calls++ === 0) watch('.');
      node.submit(command);
    },`,
  }),
  example('undecided', 'of a leader that sends 3,000 heartbeats in an election timeout', {
    fields: 'runs: 1, longRatio: 0,',
    raft: RAFT.replace('150 + 150 *', '150000 + 150000 *'),
  }),
  example('unrepeatable', 'of code that counts in a global variable', {
    fields: 'submit: (node, command) => ++calls > 1 && node.submit(command),',
  }),
];
