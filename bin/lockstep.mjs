#!/usr/bin/env node
/**
 * The command `lockstep`. It stands here, and not in `dist/`, so that it is there even where
 * nothing was built: `npx lockstep` would otherwise ask the registry for a program of that name,
 * which is none of ours.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const program = new URL('../dist/conformance/cli/main.js', import.meta.url);
const isClone = existsSync(new URL('../scripts/build.ts', import.meta.url));

// npm 12 links a clone without running its `prepare` script, so the first use builds it. Stdout
// belongs to the command.
if (isClone && !existsSync(program))
  spawnSync(process.execPath, [fileURLToPath(new URL('../scripts/prepare.mjs', import.meta.url))], {
    stdio: ['ignore', 2, 2],
  });

if (existsSync(program)) await import(program.href);
else {
  const root = fileURLToPath(new URL('..', import.meta.url));
  console.error(`error: Lockstep is not built in ${root}`);
  if (isClone) console.error('This builds it there: npm ci && npm run build');
  else
    console.error(
      'npm builds it unless scripts are turned off. Uninstall it, then: npm install --ignore-scripts=false ADDRESS',
    );
  process.exitCode = 1;
}
