/**
 * Finds the version of Node that a project asks for, because `conform` and `review` run the
 * project's code.
 */

import { join, posix } from 'node:path';
import { attempt } from '../../support/index.ts';
import { readTextFile } from '../../support/index-node.ts';

export const DEFAULT_NODE = 22;
const OLDEST = { major: 20, minor: 19 } as const;

const aloneOnLine = (text: string): string | undefined => /^[^\s#]+$/m.exec(text)?.[0];

/** The files that actions/setup-node can read. */
const READERS: Readonly<Record<string, (text: string) => unknown>> = {
  '.nvmrc': aloneOnLine,
  '.node-version': aloneOnLine,
  '.tool-versions': (text) => /^node(?:js)?\s+(\S+)$/m.exec(text)?.[1],
  'package.json': (text) => {
    const manifest = attempt(() => JSON.parse(text));
    return manifest?.volta?.node ?? manifest?.engines?.node;
  },
};

/**
 * The first file in some folders that names a version, unless Lockstep cannot run on that version.
 */
export function nodeVersionFile(
  root: string,
  folders: readonly string[],
  files: ReadonlySet<string>,
  notes: string[],
): string | undefined {
  for (const [name, read] of Object.entries(READERS)) {
    for (const file of folders
      .map((folder) => posix.join(folder, name))
      .filter((one) => files.has(one))) {
      const version = read(readTextFile(join(root, file)));
      if (typeof version !== 'string') continue;
      if (!version.split('||').every(isTooOld)) return file;
      notes.push(
        `${file} asks for Node ${version}, but Lockstep needs ${OLDEST.major}.${OLDEST.minor} or later, so the workflow uses Node ${DEFAULT_NODE}.`,
      );
      return undefined;
    }
  }
  return undefined;
}

/** Whether even the latest version in a range is too old. */
function isTooOld(range: string): boolean {
  // The names of the long-term releases are in alphabetical order, and Node 20 is Iron.
  if (/^lts\/[a-h]/i.test(range)) return true;
  const [, operator, major, minor] =
    /(<=?|-)\s*(\d+)(?:\.(\d+))?/.exec(range) ??
    /^\s*([~^=]?)v?(\d+)(?:\.(\d+))?/.exec(range) ??
    [];
  if (Number(major) !== OLDEST.major) return Number(major) < OLDEST.major;
  return operator === '<'
    ? Number(minor ?? 0) <= OLDEST.minor
    : operator !== '^' && Number(minor) < OLDEST.minor;
}
