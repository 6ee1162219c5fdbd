/** The record of passed checks, with one file for each digest. Several runs can share it. */
import { randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '../../conformance/support/build-record.ts';

export interface Result {
  /** The number of tests that passed, or 1 for a step. */
  readonly passed: number;
  /** The reason for each skipped test. */
  readonly skipped: readonly string[];
}

/**
 * The number of entries that each folder keeps. A run adds about 200 results and one cache of
 * models, and uses four tools.
 */
const LIMITS: Readonly<Record<string, number>> = { results: 5000, models: 8, tools: 12 };

function markUsed(path: string): void {
  const now = new Date();
  utimesSync(path, now, now);
}

export class PassRecord {
  private readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Returns `undefined` if the entry is missing or damaged. */
  find(digest: string): Result | undefined {
    const file = join(this.folder, 'results', digest);
    try {
      const [checksum, json = ''] = readFileSync(file, 'utf8').split('\n');
      if (checksum !== sha256(digest + json)) return undefined;
      markUsed(file);
      return JSON.parse(json);
    } catch {
      return undefined;
    }
  }

  add(digest: string, result: Result): void {
    const json = JSON.stringify(result);
    const folder = join(this.folder, 'results');
    const temporary = join(folder, randomUUID());
    mkdirSync(folder, { recursive: true });
    writeFileSync(temporary, `${sha256(digest + json)}\n${json}\n`);
    renameSync(temporary, join(folder, digest));
  }

  /** The folder for the option `--cache` of `lockstep`. */
  modelCache(digest: string): string {
    const folder = join(this.folder, 'models', digest);
    mkdirSync(folder, { recursive: true });
    markUsed(folder);
    return folder;
  }

  /** Removes the entries that were used least recently. */
  prune(limits: Readonly<Record<string, number>> = LIMITS): void {
    for (const [name, limit] of Object.entries(limits)) {
      const folder = join(this.folder, name);
      const entries = (existsSync(folder) ? readdirSync(folder) : [])
        .map((entry) => join(folder, entry))
        .map((path) => ({ path, used: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }));
      for (const { path } of entries.toSorted((a, b) => b.used - a.used).slice(limit))
        rmSync(path, { recursive: true, force: true });
    }
  }
}
