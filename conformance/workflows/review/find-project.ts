/**
 * Finds the settings of the project under review. A review needs them before any binding loads, so
 * they follow from the path of the file of bindings.
 */
import { join, posix } from 'node:path';
import { isFile, readTextFile } from '../../support/index-node.ts';
import type { ReviewedProject } from './project.ts';
import { ENGINE_PACKAGE } from './snapshot.ts';

/** The file of bindings in Lockstep's repository. */
export const BUILT_IN_ENTRY = 'conformance/bindings/all.ts';

export async function reviewedProject(root: string, entry: string): Promise<ReviewedProject> {
  if (isBuiltIn(root, entry)) return { ...(await import('./built-in.ts')).settings, entry };
  return {
    entry,
    home: posix.dirname(entry),
    rigour: 'full',
    isPure: false,
    containsEngine: false,
    inputs: undefined,
    explored: [],
    known: new Map(),
  };
}

function isBuiltIn(root: string, entry: string): boolean {
  if (!/^conformance\/bindings\/.*\.ts$/.test(entry) || !isFile(root, 'package.json')) return false;
  return JSON.parse(readTextFile(join(root, 'package.json'))).name === ENGINE_PACKAGE;
}
