/**
 * Compiles Lockstep's own modules once for all threads. That takes seconds, so the results are kept
 * for the next review.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadCompiler, transpile } from '../../mutation/index-node.ts';
import { attempt, getOrCompute } from '../../support/index.ts';
import { sha256, writeWhole } from '../../support/index-node.ts';

export type Compile = (path: string, text: string) => string;

const FILE = 'review-modules.json';
/** This is about twice the number of modules that all bindings import. */
const MAX_MODULES = 500;

export class CompiledModules {
  private readonly folder: string;
  private readonly stored: ReadonlyMap<string, string>;
  private readonly used: Map<string, string> = new Map();

  /** @param root the root of the repository */
  constructor(root: string) {
    this.folder = join(root, 'node_modules', '.cache', 'lockstep');
    this.stored = new Map(attempt(() => this.read()));
  }

  /** A damaged file counts as empty, because its code would decide the review. */
  private read(): readonly (readonly [string, string])[] {
    const { checksum, modules } = JSON.parse(readFileSync(join(this.folder, FILE), 'utf8'));
    return checksum === sha256(JSON.stringify(modules)) ? modules : [];
  }

  readonly compile: Compile = (path, text) => {
    const ts = loadCompiler();
    // The source of `transpile` contains the compiler's options.
    const key = createHash('sha256')
      .update(JSON.stringify([ts.version, String(transpile), path, text]))
      .digest('hex');
    return getOrCompute(this.used, key, () => this.stored.get(key) ?? transpile(ts, path, text));
  };

  /** Stores the modules of this review in place of the oldest ones. A failure only costs time. */
  keep(): void {
    if ([...this.used.keys()].every((key) => this.stored.has(key))) return;
    attempt(() => {
      mkdirSync(this.folder, { recursive: true });
      const modules = [...new Map([...this.used, ...this.stored])].slice(0, MAX_MODULES);
      const checksum = sha256(JSON.stringify(modules));
      writeWhole(this.folder, FILE, JSON.stringify({ checksum, modules }));
    });
  }
}
