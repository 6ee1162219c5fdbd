/**
 * Finds the edits that no model runs. Equal steps say nothing about such an edit.
 *
 * The files that count are the modules that the file of bindings imports, directly or not, and in
 * Lockstep's own repository all of src. Their changed branches get probes in the snapshots. A
 * branch that reads an edited constant has changed too.
 *
 * Tests: test/conformance/workflows/review/unreached.slow.test.ts.
 */
import { lstatSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRaftBinding } from '../../clusters/index.ts';
import type { Compiler } from '../../mutation/index-node.ts';
import { titleOf } from '../../runner/index.ts';
import { oneLine, truncate } from '../../support/index.ts';
import { type Branch, branchesIn, changedBranches, partOfLine, withProbes } from './branches.ts';
import { Constants } from './constants.ts';
import { editFingerprint, type Fingerprinted } from './edit-names.ts';
import { BUILT_IN_ENTRY } from './find-project.ts';
import type { ModelReview } from './job.ts';
import { probeText } from './reached.ts';
import type { Range, Repository } from './repository.ts';
import type { Usage } from './usage.ts';
import type { Compile } from './versions.ts';
import { type Both, compiledFile, isCode, type Ready } from './versions.ts';

/** A changed branch that no model has run. */
export interface Unreached extends Fingerprinted {
  readonly file: string;
  /** The line in the old version if the branch was removed, and otherwise in the new one. */
  readonly line: number;
  readonly isRemoved: boolean;
  /** The beginning of the code that has not run, if the rest of its line may have run. */
  readonly part?: string;
  /** Set for a condition that was evaluated, but never had this value. */
  readonly never?: boolean;
  /** Set if the branch reads an edited constant, which may be in another file. */
  readonly constant?: string;
}

/** A changed branch. Its probe has the number `id`, and a false condition has the next number. */
interface Edit {
  readonly id: number;
  readonly file: string;
  readonly version: Ready;
  readonly branch: Branch;
  readonly constant: string | undefined;
}

type Versions = Pick<Both<Ready>, 'before' | 'after'>;

/** The branches of a file in both versions, and those that only one of them has. */
interface ComparedFile extends ReturnType<typeof changedBranches> {
  readonly file: string;
  readonly old: readonly Branch[];
  readonly now: readonly Branch[];
}

const MAX_PART = 30;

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
    { before, after }: Versions,
    usage: readonly Usage[],
  ) {
    this.ts = ts;
    this.before = before;
    const files = editedFiles(ts, repository, range, { before, after }, usage);

    // A function that has only moved, also to another file, is no edit.
    const oldFunctions = new Set(files.flatMap(({ old }) => old.map(({ within }) => within)));
    const hasMoved = new Set(
      files.flatMap(({ now }) =>
        now.flatMap(({ within }) => (within && oldFunctions.has(within) ? within : [])),
      ),
    );
    this.edits = files
      .flatMap(({ file, old, now, removed, added }) => [
        ...added.map((branch) => ({
          file,
          version: after,
          branch,
          constant: editedConstant(branch, old),
        })),
        ...removed.map((branch) => ({
          file,
          version: before,
          branch,
          constant: editedConstant(branch, now),
        })),
      ])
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
        if (version.containsEngine)
          writeFileSync(compiledFile(version, file), compile(file, source));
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

  unreached(models: readonly ModelReview[]): readonly Unreached[] {
    const reached = new Set(models.flatMap((model) => model.reached ?? []));
    return this.edits.flatMap(({ id, file, version, constant, branch }) => {
      const { kind, line, meaning, within } = branch;
      const isRemoved = version === this.before;
      const place = {
        file,
        line,
        isRemoved,
        fingerprint: editFingerprint(isRemoved, kind, meaning, within),
        ...(constant && { constant }),
      };
      const wasTrue = reached.has(id);
      const wasFalse = reached.has(id + 1);
      if (!wasTrue && !wasFalse) {
        const part = partOfLine(this.ts, branch);
        return { ...place, ...(part && { part: truncate(oneLine(part), MAX_PART) }) };
      }
      return kind === 'condition' && wasTrue !== wasFalse ? { ...place, never: wasFalse } : [];
    });
  }
}

function editedFiles(
  ts: Compiler,
  repository: Repository,
  range: Range,
  { before, after }: Versions,
  usage: readonly Usage[],
): readonly ComparedFile[] {
  const compare = (file: string, constants: readonly Constants[] = []): ComparedFile => {
    const oldText = before.texts.get(file) ?? repository.textOf(range.base, file);
    const newText = after.texts.get(file) ?? repository.textOf(range.head, file);
    // Only the modules that a version imports have known reads.
    const isKnown =
      (before.texts.has(file) || oldText === '') && (after.texts.has(file) || newText === '');
    const [oldReads, newReads] = isKnown ? constants.map((one) => one.readsIn(file)) : [];
    const old = branchesIn(ts, file, oldText, oldReads);
    const now = branchesIn(ts, file, newText, newReads);
    return { file, old, now, ...changedBranches(old, now) };
  };
  const changed = repository.changed(range);
  const edited = boundFiles(changed, before, after, usage).map((file) => compare(file));

  // Following the names takes time, and only an edit outside the functions can alter a constant.
  const sources = changed.filter((file) => {
    const { removed = [], added = [] } = edited.find((one) => one.file === file) ?? {};
    return file.endsWith('.json')
      ? after.texts.has(file)
      : [...removed, ...added].some(({ node }) => !ts.findAncestor(node, ts.isFunctionLike));
  });
  if (sources.length === 0) return edited;

  const readers = withImporters(sources, after).filter((file) => before.texts.has(file));
  const constants = [before, after].map((version) => new Constants(ts, version));
  return boundFiles([...new Set([...changed, ...readers])], before, after, usage)
    .map((file) => compare(file, constants))
    .filter(({ file, added }) => changed.includes(file) || added.length > 0);
}

function withImporters(files: readonly string[], { imports }: Ready): readonly string[] {
  const found = new Set(files);
  for (const file of found)
    for (const [path, imported] of imports)
      if ([...imported.values()].includes(file)) found.add(path);
  return [...found];
}

/** The name of a constant that a branch reads, and that has another value in the other version. */
function editedConstant({ reads }: Branch, others: readonly Branch[]): string | undefined {
  return reads.find(({ name, value }) =>
    others.some((other) => other.reads.some((one) => one.name === name && one.value !== value)),
  )?.name;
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
    (after.containsEngine && after.entry === BUILT_IN_ENTRY && file.startsWith('src/'));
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
