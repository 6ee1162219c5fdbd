/**
 * Copies the adapter library for Go, Rust or Python into a project, because the libraries are in no
 * package registry.
 */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { packageRoot } from '../../runner/index-node.ts';
import { lockstepCommandIn, readTextFile } from '../../support/index-node.ts';
import type { ProjectFile } from './project.ts';

export const LANGUAGES = ['go', 'rust', 'python'] as const;
export type Language = (typeof LANGUAGES)[number];

interface Library {
  readonly name: string;
  /** The paths in the project. The originals are in conformance/runner/adapters/LANGUAGE. */
  readonly paths: readonly string[];
  /** The further files that the Raft kit needs. */
  readonly raftPaths: readonly string[];
  readonly command: readonly string[];
  readonly source: string;
  /** What the user does before writing binding.json. */
  readonly steps: (project: string) => readonly string[];
}

const LIBRARIES: Readonly<Record<Language, Library>> = {
  go: {
    name: 'Go',
    paths: ['lockstep/lockstep.go', 'lockstep/key.go'],
    raftPaths: [
      'lockstep/raft.go',
      'lockstep/raft_flags.go',
      'lockstep/raft_node.go',
      'lockstep/raft_runtime.go',
      'lockstep/raft_stall.go',
      'lockstep/raft_trace.go',
      'lockstep/raft_waits.go',
      'lockstep/raft_wire.go',
      'lockstep/raft_world.go',
    ],
    command: ['go', 'run', './adapter'],
    source: 'system.go',
    steps: (project) => {
      const manifest = join(project, 'go.mod');
      const module = /^module\s+"?([^\s"]+)/m.exec(
        existsSync(manifest) ? readTextFile(manifest) : '',
      )?.[1];
      return [
        ...(module === undefined
          ? ['Unless this folder is inside a Go module, run: go mod init MODULE']
          : []),
        `Write adapter/main.go: import "${module ?? 'MODULE'}/lockstep", fill in a lockstep.Adapter, and call its Serve method.`,
      ];
    },
  },
  rust: {
    name: 'Rust',
    paths: ['examples/adapter/lockstep.rs'],
    raftPaths: [],
    command: ['cargo', 'run', '--quiet', '--example', 'adapter'],
    source: 'src/lib.rs',
    steps: (project) => [
      ...(existsSync(join(project, 'Cargo.toml')) ? [] : ['Run: cargo init --lib']),
      'Run: cargo add --dev serde serde_json --features serde/derive',
      'Write examples/adapter/main.rs: declare `mod lockstep;`, implement lockstep::Adapter, and call lockstep::serve in main.',
    ],
  },
  python: {
    name: 'Python',
    paths: ['lockstep.py'],
    raftPaths: ['lockstep_raft.py'],
    command: ['python3', 'adapter.py'],
    source: 'system.py',
    steps: () => [
      'Write adapter.py: import lockstep, create a lockstep.Adapter, and call its serve method.',
    ],
  },
};

export function libraryFiles(
  language: Language,
  part: 'paths' | 'raftPaths' = 'paths',
): readonly ProjectFile[] {
  const originals = join(packageRoot(), 'conformance/runner/adapters', language);
  return LIBRARIES[language][part].map((path) => ({
    path,
    text: readTextFile(join(originals, basename(path))),
  }));
}

export interface Scaffold {
  readonly title: string;
  readonly files: readonly ProjectFile[];
  readonly steps: readonly string[];
}

/**
 * The files to write and the user's next steps.
 * @throws TlaError `usage` if one of the files exists
 */
export function libraryFor(language: Language, project: string): Scaffold {
  const { name, paths, command, source, steps } = LIBRARIES[language];
  const existing = paths.filter((path) => existsSync(join(project, path)));
  if (existing.length > 0)
    throw usageError(
      `The project already contains ${existing.join(' and ')}. Nothing was written. To update the library, delete the old copy first`,
    );
  const binding = `{ "spec": "Spec.tla", "command": ["${command.join('", "')}"], "source": "${source}" }`;
  return {
    title: `the ${name} library for adapters`,
    files: libraryFiles(language),
    steps: [
      ...steps(project),
      `Write binding.json, with your own file names: ${binding}`,
      `Run: ${lockstepCommandIn(project)} conform`,
    ],
  };
}
