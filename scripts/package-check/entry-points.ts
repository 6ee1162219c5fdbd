/** Loads and compiles every entry point of the installed package. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import type { User } from './user.ts';

const RESOLUTIONS = [
  { module: 'nodenext' },
  { module: 'esnext', moduleResolution: 'bundler' },
] as const;

/** A module that imports all entry points. */
const IMPORTS = Object.entries(manifest.exports)
  .filter(([, target]) => typeof target !== 'string')
  .map(([path], i) => `export * as entry${i} from '${manifest.name}${path.slice(1)}';\n`)
  .join('');

export function loadEntryPoints({ run }: User): void {
  run('node', '--input-type=module', '--eval', IMPORTS);
}

/**
 * Compiles the declarations, as a project without `skipLibCheck` does. The user must have installed
 * only Lockstep. Another package, such as vitest, could bring a library that the declarations
 * import by mistake.
 * @param compiler the folder of TypeScript, in a node_modules that also has Node's types
 */
export function compileEntryPoints({ folder, run }: User, compiler: string): void {
  writeFileSync(join(folder, 'entry-points.mts'), IMPORTS);

  for (const resolution of RESOLUTIONS) {
    const compilerOptions = {
      ...resolution,
      strict: true,
      skipLibCheck: false,
      noEmit: true,
      target: 'es2023',
      lib: ['es2023'],
      types: ['node'],
      typeRoots: [join(compiler, '../@types')],
    };
    const project = join(folder, 'tsconfig.entry-points.json');
    writeFileSync(project, JSON.stringify({ compilerOptions, files: ['entry-points.mts'] }));
    run('node', join(compiler, 'bin/tsc'), '--project', project);
  }
}
