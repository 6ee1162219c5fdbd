/** A clone with the real launcher, whose build only copies src/main.ts. */
import { execFile } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { Folder } from '../conformance/cli/support.ts';

export const root = fileURLToPath(new URL('../..', import.meta.url));

/** The variables BEFORE and AFTER contain code that runs during the first build. */
const BUILD = `import fs from 'node:fs';
import { refresh } from './build/refresh.ts';
import { PROGRAM } from './build/state.mjs';

async function hook(name) {
  const code = process.env[name] ?? '';
  delete process.env[name];
  await new Function('fs', code)(fs);
}

await refresh(process.cwd(), PROGRAM, async () => {
  await hook('BEFORE');
  fs.cpSync('src/main.ts', 'dist/conformance/cli/main.js');
  await hook('AFTER');
  return ['dist/conformance/cli/main.js'];
});`;

export const printing = (word: string) => `process.stdout.write('${word}')`;

export function smallClone() {
  const clone = new Folder();
  onTestFinished(() => clone.remove());
  for (const path of ['bin', 'scripts/build'])
    cpSync(join(root, path), join(clone.path, path), { recursive: true });
  clone.write({
    'package.json': '{ "type": "module", "devDependencies": { "tool": "1" } }',
    'node_modules/tool/package.json': '{ "version": "1" }',
    'scripts/build.ts': BUILD,
    'src/main.ts': printing('old'),
  });
  symlinkSync(join(root, 'node_modules/tsx'), join(clone.path, 'node_modules/tsx'));

  const launch = (env = {}) =>
    new Promise<{ code: unknown; out: string; err: string }>((resolve) =>
      execFile(
        process.execPath,
        [join(clone.path, 'bin/lockstep.mjs')],
        { env: { ...process.env, ...env } },
        (error, out, err) => resolve({ code: error === null ? 0 : error.code, out, err }),
      ),
    );
  return { clone, launch };
}
