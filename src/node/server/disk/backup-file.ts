import { createHash, randomUUID } from 'node:crypto';
import { close, fsync, open } from 'node:fs';
import { readdir, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { read } from '../../../core/index.ts';
import { inBackupFolder } from './backup-folders.ts';
import { fillFile, hasCode, type Portions } from './files.ts';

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

/** Writes a draft of `replaceBackup` durably. */
export function fillDraft(draft: string, portions: Portions): Promise<void> {
  return inBackupFolder(draft, () => withFile(draft, 'r+', (fd) => fillFile(fd, portions)));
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
  const target = resolve(path);
  const folder = dirname(target);
  // The name itself may be too long to be part of another name.
  const prefix = `.lockstep-${createHash('sha256').update(basename(target)).digest('hex').slice(0, 16)}-`;
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    const draft = join(folder, `${prefix}${randomUUID()}.tmp`);
    let earlier: readonly string[] = [];
    try {
      await inBackupFolder(target, async () => {
        earlier = (await readdir(folder)).flatMap((name) =>
          name.startsWith(prefix) ? [join(folder, name)] : [],
        );
        await writeFile(draft, '');
      });
      const result = await write(draft);
      await inBackupFolder(target, async () => {
        await removeAll(earlier);
        await rename(draft, target);
        await withFile(folder, 'r', promisify(fsync));
      });
      return result;
    } catch (error) {
      // The drafts of killed writers may be what fills the disk.
      await inBackupFolder(target, () =>
        removeAll(hasCode(error, 'ENOSPC', 'EDQUOT') ? [draft, ...earlier] : [draft]),
      ).catch(() => {});
      if (!hasCode(error, 'ENOENT') || read.peek(error, 'path') !== draft) throw error;
    }
  }
  throw new Error(
    `later backups to ${path} have overtaken this one ${MAX_ATTEMPTS} times: give each writer its own path`,
  );
}
