/** Type-checks a user's project against this package's built declarations. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const own = (file: string): string => fileURLToPath(new URL(`../../../${file}`, import.meta.url));

/**
 * Returns the project's files and compiler errors, using the template's tsconfig plus the checks
 * for unused names.
 */
export function compiled(root: string): {
  readonly files: readonly string[];
  readonly complaints: readonly string[];
} {
  const place = mkdtempSync(join(tmpdir(), 'lockstep-compile-'));
  const project = {
    extends: own('conformance/workflows/init/templates/common/tsconfig.json'),
    compilerOptions: {
      noUnusedLocals: true,
      noUnusedParameters: true,
      typeRoots: [own('node_modules/@types')],
      paths: {
        'lockstep-consensus': [own('dist/src/node/library/index.d.ts')],
        'lockstep-consensus/core': [own('dist/src/core/published.d.ts')],
        'lockstep-consensus/replica': [own('dist/src/replica/index.d.ts')],
        'lockstep-consensus/conformance': [own('dist/conformance/index.d.ts')],
        'lockstep-consensus/live': [own('dist/conformance/runner/stateful/index.d.ts')],
        'lockstep-consensus/vitest': [own('dist/conformance/workflows/vitest/index.d.ts')],
        vitest: [own('node_modules/vitest/dist/index.d.ts')],
        'fast-check': [own('node_modules/fast-check/lib/fast-check.d.ts')],
      },
    },
    include: [join(root, '**/*.ts')],
  };
  try {
    writeFileSync(join(place, 'tsconfig.json'), JSON.stringify(project));
    const args = [
      own('node_modules/typescript-7/bin/tsc'),
      '--project',
      place,
      '--listFiles',
      '--pretty',
      'false',
    ];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      cwd: root,
      encoding: 'utf8',
    });
    const lines = stdout.split('\n').filter((line) => line !== '');
    const complaints = lines.filter((line) => /\berror TS\d+: /.test(line));
    if (complaints.length === 0 && status !== 0)
      throw new Error(`the compiler ended with ${status}: ${stderr}`);
    const files = lines.filter((line) => line.startsWith(join(root, '/')));
    return {
      files: files.map((file) => relative(root, file).replaceAll('\\', '/')).sort(),
      complaints,
    };
  } finally {
    rmSync(place, { recursive: true, force: true });
  }
}
