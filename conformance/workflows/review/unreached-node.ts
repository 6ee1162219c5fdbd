/**
 * Finds the edits that no model runs. Equal steps say nothing about such an edit.
 *
 * The files that count are the modules that the file of bindings imports, directly or not, and in
 * Lockstep's own repository all of src. Their changed branches get probes in the snapshots.
 *
 * Tests: test/conformance/workflows/review/unreached.slow.test.ts.
 */
import { lstatSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRaftBinding } from '../../clusters/index.ts';
import type { Compiler } from '../../mutation/index-node.ts';
import { titleOf } from '../../runner/index.ts';
import { OWN_ENTRY } from './affected-node.ts';
import { type Branch, branchesIn, changedBranches, withProbes } from './branches-node.ts';
import type { Compile } from './compiled-node.ts';
import { probeText } from './reached.ts';
import type { Range, Repository } from './repository-node.ts';
import type { Usage } from './usage-node.ts';
import { type Both, compiledFile, isCode, type Ready } from './versions-node.ts';

/** A changed branch that no model has run. */
export interface Unreached {
  readonly file: string;
  /** The line in the old version if the branch was removed, and otherwise in the new one. */
  readonly line: number;
  readonly isRemoved: boolean;
  /** Set for a condition that was evaluated, but never had this value. */
  readonly never?: boolean;
}

/** A changed branch. Its probe has the number `id`, and a false condition has the next number. */
interface Edit {
  readonly id: number;
  readonly file: string;
  readonly version: Ready;
  readonly branch: Branch;
}

const SCRIPT = /(?<!\.d)\.[cm]?[jt]sx?$/;

export class Edits {
  private readonly ts: Compiler;
  private readonly before: Ready;
  private readonly edits: readonly Edit[];
  private readonly originals: Map<string, Buffer> = new Map();

  constructor(
    ts: Compiler,
    repository: Repository,
    range: Range,
    { before, after }: Both<Ready>,
    usage: readonly Usage[],
  ) {
    this.ts = ts;
    this.before = before;
    const branchesOf = (version: Ready, commit: string | undefined, file: string) =>
      branchesIn(ts, file, version.texts.get(file) ?? repository.textOf(commit, file));
    const files = boundFiles(repository.changed(range), before, after, usage).map((file) => ({
      file,
      old: branchesOf(before, range.base, file),
      now: branchesOf(after, range.head, file),
    }));

    // A function that has only moved, also to another file, is no edit.
    const oldFunctions = new Set(files.flatMap(({ old }) => old.map(({ within }) => within)));
    const hasMoved = new Set(
      files.flatMap(({ now }) =>
        now.flatMap(({ within }) => (within && oldFunctions.has(within) ? within : [])),
      ),
    );
    this.edits = files
      .flatMap(({ file, old, now }) => {
        const { removed, added } = changedBranches(old, now);
        return [
          ...added.map((branch) => ({ file, version: after, branch })),
          ...removed.map((branch) => ({ file, version: before, branch })),
        ];
      })
      .filter(({ branch: { within } }) => within === undefined || !hasMoved.has(within))
      .filter((edit) => isOfCode(edit, usage))
      .map((edit, i) => ({ ...edit, id: 2 * i }));
  }

  /** Threads that start later load the modules with probes. */
  addProbes(compile: Compile): void {
    for (const version of new Set(this.edits.map((edit) => edit.version))) {
      for (const [file, text] of version.texts) {
        const probed = this.edits
          .filter((edit) => edit.version === version && edit.file === file)
          .map(({ id, branch }) => ({ branch, probe: probeText(id), ifFalse: probeText(id + 1) }));
        if (probed.length === 0) continue;

        const source = withProbes(this.ts, text, probed);
        if (version.isOwn) writeFileSync(compiledFile(version, file), compile(file, source));
        else this.replace(join(version.snapshot.root, file), source);
      }
    }
  }

  private replace(path: string, text: string): void {
    // A link may lead to the user's own file.
    if (!lstatSync(path).isFile()) return;
    this.originals.set(path, readFileSync(path));
    writeFileSync(path, text);
  }

  /** Restores the sources, so that mutants can be made from them. */
  removeProbes(): void {
    for (const [path, bytes] of this.originals) writeFileSync(path, bytes);
  }

  /** @param reached the numbers of the probes that any model has reached */
  unreached(reached: ReadonlySet<number>): readonly Unreached[] {
    return this.edits.flatMap(({ id, file, version, branch: { kind, line } }) => {
      const place = { file, line, isRemoved: version === this.before };
      const wasTrue = reached.has(id);
      const wasFalse = reached.has(id + 1);
      if (!wasTrue && !wasFalse) return place;
      return kind === 'condition' && wasTrue !== wasFalse ? { ...place, never: wasFalse } : [];
    });
  }
}

/**
 * The files that only new bindings use do not count, because they have no earlier steps. Nor do
 * those of the Raft kit, whose binding is a gap as a whole.
 */
function boundFiles(
  changed: readonly string[],
  before: Ready,
  after: Ready,
  usage: readonly Usage[],
): readonly string[] {
  const titles = before.bindings.filter((one) => !isRaftBinding(one)).map(titleOf);
  if (!after.bindings.some((one) => titles.includes(titleOf(one)))) return [];
  const filesOf = (isOld: boolean): readonly string[] =>
    usage
      .filter(({ binding }) => titles.includes(titleOf(binding)) === isOld)
      .flatMap(({ now }) => [...now.code.values()].map(({ file }) => file));
  const ofOld = filesOf(true);
  const ofNew = filesOf(false);

  const isBound = (file: string): boolean =>
    [before, after].some(({ texts }) => texts.has(file)) ||
    (after.isOwn && after.entry === OWN_ENTRY && file.startsWith('src/'));
  return changed.filter(
    (file) =>
      SCRIPT.test(file) &&
      isBound(file) &&
      isCode(after, file) &&
      (ofOld.includes(file) || !ofNew.includes(file)),
  );
}

/** False inside the declaration of a binding, some of whose functions run only for a report. */
function isOfCode({ file, version, branch }: Omit<Edit, 'id'>, usage: readonly Usage[]): boolean {
  return !usage
    .flatMap(({ old, now }) => [old, now].filter((used) => used.version === version))
    .flatMap(({ roots, declarations }) => roots.flatMap((root) => declarations.at(root) ?? []))
    .some((one) => one.file === file && one.line <= branch.line && branch.line <= one.endLine);
}
