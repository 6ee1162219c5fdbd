/**
 * Adds the committed versions of edited modules to a subject, so that the page can find the first
 * step that the edit made possible.
 */
import { basename, dirname, resolve } from 'node:path';
import { orUndefined } from '../../checker/index.ts';
import { git } from '../../support/index-node.ts';
import type { SpecSubject } from '../api/types.ts';

export function withCommitted(cwd: string, subject: SpecSubject): SpecSubject {
  const modules = subject.files.filter(({ path }) => path !== subject.config);
  const committed = modules.flatMap(({ path, text }) => {
    const old = orUndefined(() =>
      git(dirname(resolve(cwd, path)), ['show', `HEAD:./${basename(path)}`]),
    );
    return old === undefined || old === text ? [] : [{ path, text: old }];
  });
  return committed.length === 0 ? subject : { ...subject, committed };
}
