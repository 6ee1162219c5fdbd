#!/usr/bin/env node
/**
 * The entry point of `lockstep`. The build puts it into one file with the modules that it imports.
 */
import { packageOf } from '../support/index-node.ts';
import { start } from './start.ts';

const argv: readonly string[] = process.argv.slice(2);
if (argv.length === 1 && (argv[0] === '--version' || argv[0] === '-V'))
  process.stdout.write(`${packageOf().version}\n`);
else await start(argv);
