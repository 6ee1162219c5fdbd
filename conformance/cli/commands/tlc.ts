/**
 * `lockstep tlc`: runs the embedded engine behind TLC's command line, for scripts and editors that
 * start TLC.
 */

import type { Command } from 'commander';
import { lockstepCommand } from '../../support/index-node.ts';
import { runAsTlc } from '../../workflows/index.ts';
import type { Host } from '../shared/host.ts';

export function registerTlc(program: Command, host: Host): void {
  program
    .command('tlc')
    .description(
      "Checks a specification with the embedded engine, but uses TLC's options, output format and exit codes. Use this command with tools that start TLC.",
    )
    .usage("[TLC's options] <spec>")
    .argument('[words...]', "TLC's single-dash options, and the specification")
    .allowUnknownOption()
    .addHelpText(
      'after',
      ['', 'Example:', `  ${lockstepCommand()} tlc -workers auto -config Spec.cfg Spec.tla`].join(
        '\n',
      ),
    )
    .action(async () => host.exit(await runAsTlc(host.io, host.argv.slice(1))));
}
