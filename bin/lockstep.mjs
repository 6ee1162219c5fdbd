#!/usr/bin/env node
/**
 * The command `lockstep`. In a clone, it first builds `dist/` if a source has changed, so that a
 * verdict is always about the code as it is now. This file is outside `dist/`, because
 * `npx lockstep` would otherwise ask the registry for a program of that name, which is not ours.
 */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const program = new URL('../dist/conformance/cli/main.js', import.meta.url);
const builder = new URL('../scripts/build/ensure.mjs', import.meta.url);
const isClone = existsSync(builder);

if (isClone && !(await import(builder.href)).ensureBuilt()) {
  console.error(`error: The build in ${root} failed, so the command did not run.`);
  console.error('Correct the error above, or run there: npm ci && npm run build');
  process.exitCode = 1;
} else if (existsSync(program)) await import(program.href);
else {
  console.error(`error: Lockstep is not built in ${root}`);
  console.error(
    'npm builds it unless scripts are turned off. Uninstall it, then: npm install --ignore-scripts=false ADDRESS',
  );
  process.exitCode = 1;
}
