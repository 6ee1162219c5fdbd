/** The current command line. */
import { Command } from 'commander';
import { addAllCommands } from '../../../conformance/cli/run.ts';
import { type CommandLine, commandLineOf } from './definitions.ts';

/** Loads the command definitions with a host that cannot run them. */
export async function commandLine(): Promise<CommandLine> {
  const refuse = (): never => {
    throw new Error('a definition has run its command');
  };
  const io = {
    cwd: '.',
    columns: 100,
    colors: false,
    live: false,
    out: refuse,
    err: refuse,
    interrupted: refuse,
    setOutputOnAbort: refuse,
  };
  const program = new Command('lockstep');
  await addAllCommands(program, { io, argv: [], exit: refuse, report: refuse });
  return commandLineOf(program);
}
