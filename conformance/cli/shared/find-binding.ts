/** Finds the binding that a command line means, if it names none or names a specification. */

import { basename, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { bindingFileIn, bindingsBelow, isInLockstep } from '../../runner/index-node.ts';
import { readText, readTextFile, shellLine } from '../../support/index-node.ts';
import { catalogueFor } from '../../workflows/index.ts';
import type { Io } from './host.ts';

export function isSpecFile(argument: string | undefined): argument is `${string}.tla` {
  return argument?.endsWith('.tla') === true;
}

/**
 * The project's only file of bindings, for a command that runs one file.
 * @throws TlaError `usage` if there are several
 */
export function onlyBinding(io: Io): string | undefined {
  const { bindings, leftOut } = bindingsBelow(io.cwd);
  for (const note of leftOut) io.err(`Warning: ${note}\n`);
  return theOnly(
    io,
    bindings.map(({ file }) => file),
  );
}

/**
 * The file that binds a specification. Each file that mentions the specification is loaded, because
 * its text may mean another file of the same name.
 * @throws TlaError `usage` if there are several
 */
export async function findBindingOf(io: Io, spec: string): Promise<string | undefined> {
  const { cwd } = io;
  const usual = bindingFileIn(cwd);
  const below = isInLockstep(cwd) ? [] : bindingsBelow(cwd).bindings.map(({ file }) => file);
  const candidates = new Set(usual === undefined ? below : [`./${usual}`, ...below]);

  const found: string[] = [];
  for (const file of candidates) {
    if (!readTextFile(resolve(cwd, file)).includes(basename(spec))) continue;
    const { bindings, root } = await catalogueFor(file, cwd);
    if (bindings.some((one) => one.spec && resolve(root, one.spec) === resolve(cwd, spec)))
      found.push(file);
  }
  return theOnly(io, found);
}

/** Like `findBindingOf`, but explains how to write a missing binding. @throws TlaError `usage` */
export async function requireBindingOf(io: Io, spec: string): Promise<string> {
  // A misspelled name must not be reported as a missing binding.
  readText(io.cwd, spec, 'The specification');
  const file = await findBindingOf(io, spec);
  if (file !== undefined) return file;
  throw usageError(
    [
      `No binding of ${spec} was found. Name the file that binds the specification to your code.`,
      `To write a binding: ${shellLine(['init', '--from', spec])}`,
      `To check the specification alone: ${shellLine(['check', spec])}`,
    ].join('\n  '),
  );
}

function theOnly(io: Io, files: readonly string[]): string | undefined {
  if (files.length > 1)
    throw usageError(`Several files export bindings. Name one of them: ${files.join(', ')}`);
  const [file] = files;
  if (file !== undefined) io.err(`Found ${file}\n`);
  return file;
}
