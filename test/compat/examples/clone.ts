/** A built clone of a release, from which the examples are recorded. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import type { Files } from './example.ts';

export class Clone {
  readonly root: string;
  private readonly manifest: {
    readonly version: string;
    readonly bin: { readonly lockstep: string };
  };

  constructor(root: string) {
    this.root = root;
    this.manifest = JSON.parse(this.read('package.json'));
  }

  read(path: string): string {
    return readFileSync(join(this.root, path), 'utf8');
  }

  /** The options and examples that the release's `init` offers. */
  initHelp(): string {
    return this.lockstep(this.root, ['init', '--help']);
  }

  /**
   * The files that the release's `init` writes into an empty folder.
   * @param beside the files that the arguments name, as `../NAME`
   */
  init(args: readonly string[], beside: Files = {}): Files {
    const parent = mkdtempSync(join(tmpdir(), 'lockstep-record-'));
    const project = join(parent, 'example');
    try {
      mkdirSync(project);
      for (const [name, text] of Object.entries(beside)) writeFileSync(join(parent, name), text);
      this.lockstep(project, ['init', ...args]);
      const entries = readdirSync(project, { recursive: true, withFileTypes: true }).filter(
        (entry) => entry.isFile(),
      );
      const paths = entries
        .map((entry) => relative(project, join(entry.parentPath, entry.name)))
        .toSorted();
      return Object.fromEntries(
        paths.map((path) => [path, this.asInstalled(readFileSync(join(project, path), 'utf8'))]),
      );
    } finally {
      rmSync(parent, { recursive: true, force: true });
    }
  }

  private lockstep(cwd: string, args: readonly string[]): string {
    const env = { ...process.env, LOCKSTEP_COMMAND: 'lockstep', LOCKSTEP_BUILT: '1' };
    return execFileSync(process.execPath, [join(this.root, this.manifest.bin.lockstep), ...args], {
      cwd,
      env,
      encoding: 'utf8',
    });
  }

  /**
   * A clone makes a project depend on the clone's folder. A package from a registry writes its
   * version instead.
   */
  private asInstalled(text: string): string {
    return text.replace(/("lockstep-consensus": )"file:.*?"/, `$1"${this.manifest.version}"`);
  }
}
