/** Unpacks the stored data of a release. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Release } from '../releases.ts';
import { unpack } from './pack.ts';

/** @returns a new folder below `parent`, because opening a sample changes it */
export function unpackedIn(parent: string, release: Release, name: string): string {
  const folder = mkdtempSync(join(parent, name));
  unpack(readFileSync(new URL(`${release}/${name}.gz`, import.meta.url)), folder);
  return folder;
}
