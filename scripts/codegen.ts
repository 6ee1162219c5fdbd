/**
 * Regenerates the types of all bindings with the built command. With `--check` it writes nothing, and fails if a file is out of date. Other
 * arguments select protocols.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = 'conformance/bindings';

/** The specification of each protocol, with a small model that contains every shape of its values. */
const sources: Readonly<Record<string, { readonly spec: string; readonly config: string }>> = {
  paxos: { spec: 'spec/paxos/MCPaxos.tla', config: 'spec/paxos/models/MCPaxos_small.cfg' },
  'multi-paxos': { spec: 'spec/multi-paxos/MCMultiPaxos.tla', config: 'spec/multi-paxos/models/MCMultiPaxos_small.cfg' },
  raft: { spec: 'spec/raft/MCRaft.tla', config: 'spec/raft/models/MCRaft_joint_together.cfg' },
  'pull-raft': { spec: 'spec/pull-raft/MCPullRaft.tla', config: 'spec/pull-raft/models/MCPullRaft_together.cfg' },
  client: { spec: 'spec/client/MCClientSessions.tla', config: 'spec/client/models/MCClientSessions_together.cfg' },
  'log-file': { spec: 'spec/storage/MCLogFile.tla', config: 'spec/storage/models/MCLogFile_small.cfg' },
  'page-store': { spec: 'spec/storage/MCPageStore.tla', config: 'spec/storage/models/MCPageStore_small.cfg' },
  'raft-on-disk': { spec: 'spec/storage/MCRaftOnDisk.tla', config: 'spec/storage/models/MCRaftOnDisk_small.cfg' },
};

const args = process.argv.slice(2);
const unknown = args.filter((a) => a !== '--check' && !Object.hasOwn(sources, a));
// A generated file without a source would never be checked.
const outputs = Object.keys(sources).map(outputOf);
const strays = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => file.includes('generated') && !outputs.includes(file));

/** The parts of storage share one folder. */
function outputOf(protocol: string): string {
  return sources[protocol]?.spec.startsWith('spec/storage/') ? `storage/generated-${protocol}.ts` : `${protocol}/generated.ts`;
}

function generate(protocol: string, spec: string, config: string): boolean {
  const out = `${folder}/${outputOf(protocol)}`;
  const check = args.includes('--check') ? ['--check'] : [];
  const command = ['dist/conformance/cli/main.js', 'codegen', spec, '--config', config, '--out', out, ...check];
  return spawnSync(process.execPath, command, { cwd: root, stdio: 'inherit' }).status === 0;
}

if (unknown.length > 0) {
  console.error(`There is no ${unknown.join(', ')}; there are: ${Object.keys(sources).join(', ')}, and --check`);
  process.exitCode = 1;
} else if (strays.length > 0) {
  console.error(`${strays.map((file) => `${folder}/${file}`).join(', ')}: scripts/codegen.ts does not say of which specification`);
  process.exitCode = 1;
} else {
  const named = args.filter((a) => a !== '--check');
  const chosen = Object.entries(sources).filter(([protocol]) => named.length === 0 || named.includes(protocol));
  const failed = chosen.filter(([protocol, { spec, config }]) => !generate(protocol, spec, config));
  if (failed.length > 0) process.exitCode = 1;
}
