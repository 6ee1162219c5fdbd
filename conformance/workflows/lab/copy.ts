/**
 * Copies a solution and adds the adapter. The solution also runs in the copy, so its log files
 * never reach the original folder.
 */
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { packageRoot } from '../../runner/index-node.ts';
import { attempt } from '../../support/index.ts';
import { pathIn, readTextFile } from '../../support/index-node.ts';
import { edited } from './edits.ts';
import { codeOf, isSource, sourcesIn } from './go-source.ts';
import { ADAPTER, importPath, isIgnoredFolder, type Layout, libraryPath } from './layout.ts';
import type { Service } from './service.ts';

/** The copy is a module of its own, whatever the user has set for an old lab. */
export const GO_SETTINGS: Readonly<Record<string, string>> = { GO111MODULE: 'on', GOWORK: 'off' };
/** Smaller files may be settings that the solution reads. Larger ones are usually logs. */
const MAX_DATA_BYTES = 1 << 18;

export interface Lab {
  readonly layout: Layout;
  /** The files of the Raft's package, with the reader. */
  readonly sources: ReadonlyMap<string, string>;
  readonly service: Service;
  /** The absolute path of the file for the solution's output. */
  readonly prints: string | undefined;
}

/** @returns the copy of the Raft's folder @throws TlaError `usage` */
export function writeCopy(lab: Lab, target: string, goRoot: string): string {
  const { layout, sources } = lab;
  const copyOf = (folder: string): string => join(target, relative(layout.root, folder));
  const copyFolder = (folder: string, ancestors: readonly string[]): void => {
    const real = realpathSync(folder);
    // A link may lead in a circle, or to a folder that contains the copy.
    if (real === target || ancestors.some((ancestor) => pathIn(real, ancestor) !== undefined))
      return;
    mkdirSync(copyOf(folder), { recursive: true });
    // The compiler names any unreadable file or folder that matters.
    for (const name of attempt(() => readdirSync(folder)) ?? []) {
      const path = join(folder, name);
      const stats = attempt(() => statSync(path));
      const isOldManifest =
        name === 'go.mod' && (folder === layout.root || layout.oldPrefix !== undefined);
      if (stats?.isDirectory() && !isIgnoredFolder(name)) copyFolder(path, [...ancestors, real]);
      if (!stats?.isFile() || isOldManifest) continue;
      if (isSource(name))
        writeFileSync(copyOf(path), edited(readTextFile(path), folder, layout, goRoot));
      else if (stats.size <= MAX_DATA_BYTES)
        attempt(() => writeFileSync(copyOf(path), readFileSync(path)));
    }
  };
  copyFolder(layout.root, []);
  writeFileSync(join(target, 'go.mod'), layout.manifest);
  if (
    ![...sourcesIn(copyOf(layout.labrpc)).values()].some((text) => text.includes('e.LockstepCall('))
  )
    throw usageError(
      `${layout.labrpc} has no struct ClientEnd with a method Call. Restore the course's labrpc`,
    );
  const raft = copyOf(layout.raft);
  for (const [name, text] of sources)
    writeFileSync(join(raft, name), edited(text, layout.raft, layout, goRoot));
  writeAdapter(lab, raft);
  return raft;
}

function writeAdapter(lab: Lab, raft: string): void {
  const library = join(raft, ADAPTER, 'lockstep');
  mkdirSync(library, { recursive: true });
  for (const [name, text] of sourcesIn(join(packageRoot(), 'conformance/runner/adapters/go')))
    writeFileSync(join(library, name), text);
  writeFileSync(join(raft, `${ADAPTER}.go`), glueText(lab));
  writeFileSync(join(raft, ADAPTER, 'main.go'), mainText(lab, join(raft, ADAPTER)));
}

/**
 * The declarations make the compiler report a method with another signature, which would otherwise
 * look like a bug of the Raft.
 */
function glueText({ sources, service, layout }: Lab): string {
  const code = [...sources.values()].map(codeOf);
  const name = /\bpackage\s+(\w+)/.exec(
    code.find((text) => /\bfunc\s+Make\b/.test(text)) ?? '',
  )?.[1];
  const receiver = /(\w+)\s*\)\s*LockstepLog\b/.exec(code.join('\n'))?.[1];
  const checks = [
    'var _ lockstepLibrary.LabRaft = Make(nil, 0, nil, nil)',
    ...(service.snapshots ? ['var _ lockstepLibrary.LabSnapshotter = Make(nil, 0, nil, nil)'] : []),
    ...(service.asksToInstall
      ? ['var _ lockstepLibrary.LabInstaller = Make(nil, 0, nil, nil)']
      : []),
    ...(service.readsLog ? [`var _ lockstepLibrary.LabLogReader = new(${receiver})`] : []),
  ];
  return `package ${name}

import lockstepLibrary "${libraryPath(layout)}"

func _() {
	${checks.join('\n\t')}
}
`;
}

function mainText({ service, prints = '', layout }: Lab, folder: string): string {
  // The adapter starts `go run`, which leaves its temporary files behind when the kit ends it.
  const settings = Object.entries({ ...GO_SETTINGS, GOTMPDIR: folder }).map(
    ([name, value]) => `os.Setenv("${name}", ${JSON.stringify(value)})`,
  );
  return `package main

import (
	"os"

	solution "${importPath(layout, layout.raft)}"
	"${libraryPath(layout)}"
)

func main() {
	${settings.join('\n\t')}
	lockstep.Lab{
		Make:          solution.Make,
		Snapshots:     ${service.snapshots},
		AsksToInstall: ${service.asksToInstall},
		IsLenient:     ${service.isLenient},
		ReadsLog:      ${service.readsLog},
		Prints:        ${JSON.stringify(prints)},
	}.Serve()
}
`;
}
