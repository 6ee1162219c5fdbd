import { createHash, randomUUID } from 'node:crypto';
import { close, fsync, open } from 'node:fs';
import { chmod, lstat, readdir, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { read } from '../../../core/index.ts';
import { inBackupDirectory } from './backup-directories.ts';
import { holdsData } from './data-directory.ts';
import { hasCode, Output, PRIVATE } from './files.ts';
import { FILE, StoreError } from './identity.ts';
import { promised, type Task } from './tasks.ts';

/**
 * Replaces a backup atomically, while other processes may do the same. Each writer lists the
 * drafts, creates its own, reads the state, fills its draft, deletes the listed drafts, and renames
 * its own. So the draft of a killed writer does not stay.
 *
 * Once a writer A has renamed its draft, the file always contains every write that was acknowledged
 * before A began. Suppose that B renames later. Then B's draft was not in A's list, because A has
 * deleted those drafts, and no name is used twice. So B created its draft after A began, and read
 * the state later still. A writer that fails or is killed only omits steps or deletes drafts.
 *
 * Every call is asynchronous, because even closing a file can take long on a network share.
 */

const MAX_ATTEMPTS = 100;

async function removeAll(paths: readonly string[]): Promise<void> {
  for (const path of paths) await rm(path, { force: true });
}

async function withFile(
  path: string,
  flags: 'r' | 'r+',
  use: (fd: number) => Promise<void>,
): Promise<void> {
  const fd = await promisify(open)(path, flags);
  await use(fd).finally(() => promisify(close)(fd));
}

function* fill(output: Output, portions: Iterable<Uint8Array>): Task {
  for (const bytes of portions) yield* output.add(bytes);
  yield* output.finish();
}

/** Writes a draft of `replaceBackup` durably. */
export function fillDraft(draft: string, portions: Iterable<Uint8Array>): Promise<void> {
  return inBackupDirectory(draft, () =>
    withFile(draft, 'r+', (fd) => promised(fill(new Output(fd), portions))),
  );
}

function unlessMissing(error: unknown): undefined {
  if (!hasCode(error, 'ENOENT')) throw error;
}

/**
 * Returns the file to replace, after following links, and the mode of its successor. The mode gives
 * the group no access, because the new file may belong to another group.
 * @throws StoreError if the path leads to something other than a file, or to a server's data
 */
async function targetOf(path: string): Promise<{ readonly target: string; readonly mode: number }> {
  const entry = await lstat(path).catch(unlessMissing);
  if (entry === undefined) return { target: path, mode: PRIVATE.file };
  const isLink = entry.isSymbolicLink();
  // Unlike `realpath`, `stat` obeys the kernel's rules for other users' links in shared
  // directories.
  const found = isLink ? await stat(path).catch(unlessMissing) : entry;
  // The link may lead to a volume that is not mounted.
  if (found === undefined)
    throw new StoreError(`${path} is a link to a missing file: give the path of that file instead`);
  if (!found.isFile())
    throw new StoreError(`${path} is not a regular file, so a backup cannot replace it`);
  const target = isLink ? await realpath(path) : path;
  const isInDataDirectory = await stat(join(dirname(target), FILE)).catch(unlessMissing);
  if (isInDataDirectory && (basename(target) === FILE || holdsData(basename(target))))
    throw new StoreError(`${path} is a file of a server's data, so a backup must not replace it`);
  return { target, mode: found.mode & PRIVATE.file };
}

/**
 * @param write reads the state, and writes it durably. It must not use a read that began before it
 *   was called. It must open the draft with `r+`, which cannot create a deleted draft again. It is
 *   called again whenever a later backup has overtaken it.
 */
export async function replaceBackup<T>(
  path: string,
  write: (draft: string) => Promise<T>,
): Promise<T> {
  const given = resolve(path);
  const { target, mode } = await inBackupDirectory(given, () => targetOf(given));
  const directory = dirname(target);
  // The name itself may be too long to be part of another name.
  const prefix = `.lockstep-${createHash('sha256').update(basename(target)).digest('hex').slice(0, 16)}-`;
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    const draft = join(directory, `${prefix}${randomUUID()}.tmp`);
    let earlier: readonly string[] = [];
    try {
      await inBackupDirectory(target, async () => {
        earlier = (await readdir(directory)).flatMap((name) =>
          name.startsWith(prefix) ? [join(directory, name)] : [],
        );
        await writeFile(draft, '', { mode: PRIVATE.file });
      });
      const result = await write(draft);
      await inBackupDirectory(target, async () => {
        if (mode !== PRIVATE.file) await chmod(draft, mode);
        await removeAll(earlier);
        await rename(draft, target);
        await withFile(directory, 'r', promisify(fsync));
      });
      return result;
    } catch (error) {
      // The drafts of killed writers may be what fills the disk.
      await inBackupDirectory(target, () =>
        removeAll(hasCode(error, 'ENOSPC', 'EDQUOT') ? [draft, ...earlier] : [draft]),
      ).catch(() => {});
      if (!hasCode(error, 'ENOENT') || read.peek(error, 'path') !== draft) throw error;
    }
  }
  throw new Error(
    `later backups to ${path} have overtaken this one ${MAX_ATTEMPTS} times: give each writer its own path`,
  );
}
