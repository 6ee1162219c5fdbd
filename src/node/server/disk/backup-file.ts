import { createHash, randomUUID } from 'node:crypto';
import { readdirSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { read } from '../../../core/index.ts';
import { hasCode, renameDurably } from './files.ts';

/**
 * Replaces a backup atomically, while other processes may do the same. Each writer creates a draft before it reads the state, and deletes all earlier
 * drafts before it renames its own. So a slow writer cannot replace a backup that began later, and the draft of a killed writer does not stay.
 */

const MAX_ATTEMPTS = 100;

async function removeAll(paths: readonly string[]): Promise<void> {
  for (const path of paths) await rm(path, { force: true });
}

/**
 * @param write reads the state, and writes it durably. It must open the draft with `r+`, which cannot create a deleted draft again. It is called before
 * this function returns, and again whenever a later backup has overtaken it.
 */
export async function replaceBackup<T>(path: string, write: (draft: string) => Promise<T>): Promise<T> {
  const target = resolve(path);
  const folder = dirname(target);
  // The name itself may be too long to be part of another name.
  const prefix = `.lockstep-${createHash('sha256').update(basename(target)).digest('hex').slice(0, 16)}-`;
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    const earlier = readdirSync(folder).flatMap((name) => (name.startsWith(prefix) ? [join(folder, name)] : []));
    const draft = join(folder, `${prefix}${randomUUID()}.tmp`);
    try {
      writeFileSync(draft, '');
      const result = await write(draft);
      await removeAll(earlier);
      await renameDurably(draft, target);
      return result;
    } catch (error) {
      // The drafts of killed writers may be what fills the disk.
      await removeAll(hasCode(error, 'ENOSPC', 'EDQUOT') ? [draft, ...earlier] : [draft]).catch(() => {});
      if (!hasCode(error, 'ENOENT') || read.peek(error, 'path') !== draft) throw error;
    }
  }
  throw new Error(`later backups to ${path} have overtaken this one ${MAX_ATTEMPTS} times: give each writer its own path`);
}
