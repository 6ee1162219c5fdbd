/** Runs the shops of `shop/` as a user would, with their packages installed beside them. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../conformance/runner/project/folder.ts';
import { Folder } from '../conformance/cli/support.ts';

/**
 * They are no dependencies of the project, because one of them is compiled when it is installed.
 */
const VERSIONS = { 'better-sqlite3': '12.11.1', '@electric-sql/pglite': '0.6.4', pg: '8.23.1' };

export class Shop extends Folder {
  install(...packages: readonly (keyof typeof VERSIONS)[]): void {
    cpSync(new URL('shop', import.meta.url), this.path, { recursive: true });
    const dependencies = Object.fromEntries(packages.map((name) => [name, VERSIONS[name]]));
    this.write({ 'package.json': JSON.stringify({ private: true, dependencies }) });
    execFileSync('npm', ['install', '--no-audit', '--no-fund'], { cwd: this.path, stdio: 'pipe' });
    symlinkSync(packageRoot(), join(this.path, 'node_modules/lockstep-consensus'));
  }

  conform(binding: string, env: NodeJS.ProcessEnv): { code: number | null; out: string } {
    const words = [join(packageRoot(), 'bin/lockstep.mjs'), 'conform', binding, '--workers', '1'];
    const { status, stdout, stderr } = spawnSync(process.execPath, words, {
      cwd: this.path,
      env: { ...process.env, ...env },
      encoding: 'utf8',
    });
    return { code: status, out: (stdout + stderr).replace(/\s+/g, ' ') };
  }
}
