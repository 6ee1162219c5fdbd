#!/usr/bin/env node
/** The entry point of `lockstep`. It prints the version without loading anything else, which is several times faster. */
import { packageOf } from '../engines/package.ts';

const argv: readonly string[] = process.argv.slice(2);
if (argv.length === 1 && (argv[0] === '--version' || argv[0] === '-V')) process.stdout.write(`${packageOf().version}\n`);
else {
  const { start } = await import('./start.ts');
  await start(argv);
}
