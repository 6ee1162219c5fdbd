/** `lockstep tlc`: runs the embedded engine behind TLC's command line, for scripts and editors that start TLC. */

import { availableParallelism, release, totalmem } from 'node:os';
import type { Command } from 'commander';
import { anySeed } from '../../support/index.ts';
import { lockstepCommand } from '../../support/index-node.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { CODE, exitOf } from '../../workflows/tlc/codes.ts';
import { deepenAsTlc } from '../../workflows/tlc/deepening.ts';
import { prepareOutputs } from '../../workflows/tlc/dump.ts';
import { duration, Messages, moment, Refused } from '../../workflows/tlc/messages.ts';
import { readTlcCommand, type TlcCommand, WrongCommandLine } from '../../workflows/tlc/options.ts';
import { readForTlc } from '../../workflows/tlc/reading.ts';
import { type Asked, printer, searchAsTlc, tellWarnings } from '../../workflows/tlc/search.ts';
import { simulateAsTlc } from '../../workflows/tlc/simulation.ts';

export function registerTlc(program: Command, host: Host): void {
  program
    .command('tlc')
    .description(
      "Checks a specification with the embedded engine, but uses TLC's options, output format and exit codes. Use this command with tools that start TLC.",
    )
    .usage("[TLC's options] <spec>")
    .argument('[words...]', "TLC's single-dash options, and the specification")
    .allowUnknownOption()
    .addHelpText('after', ['', 'Example:', `  ${lockstepCommand()} tlc -workers auto -config Spec.cfg Spec.tla`].join('\n'))
    .action(async () => host.exit(await tlc(host)));
}

/** The TLC version to report, because some tools check it. */
const VERSION = '2.19';

async function tlc(host: Host): Promise<number> {
  const began = performance.now();
  const out = (text: string): void => host.io.out(text);
  const words = host.argv.slice(1);
  let command: TlcCommand;
  try {
    command = prepareOutputs(host.io.cwd, readTlcCommand(words));
  } catch (error) {
    if (!(error instanceof WrongCommandLine)) throw error;
    const messages = new Messages(out, { forPrograms: words.includes('-tool'), warns: true });
    tellVersion(messages);
    messages.error(CODE.wrongCommandLine, `${error.message}\nUsage: ${lockstepCommand()} tlc [options] <spec>`);
    return EXIT.usage;
  }
  const messages = new Messages(out, command);
  tellVersion(messages);
  const last: (() => void)[] = [];
  const code = await run(host, command, messages, (work) => void last.push(work));
  const passed = performance.now() - began;
  messages.say(CODE.finished, `Finished in ${command.forPrograms ? `${Math.round(passed)}ms` : duration(passed)} at (${moment()})`);
  for (const work of last) work();
  return code;
}

function tellVersion(messages: Messages): void {
  messages.say(CODE.version, `TLC2 Version ${VERSION} as lockstep has it`);
}

async function run(host: Host, command: TlcCommand, messages: Messages, atEnd: Asked['atEnd']): Promise<number> {
  const workers = command.workers === 'auto' ? availableParallelism() : command.workers;
  // TLC's seeds have 64 bits. The engine uses the lower 32.
  const seed = command.seed === undefined ? anySeed() : Number(BigInt.asUintN(32, command.seed + command.aril));
  const around = `${workers} worker${workers === 1 ? '' : 's'} on ${availableParallelism()} cores with ${Math.round(totalmem() / 2 ** 20)}MB heap and 0MB offheap memory [pid: ${process.pid}]`;
  const system = `${process.platform} ${release()} ${process.arch}, Node.js ${process.versions.node}, lockstep`;
  const shown = command.seed ?? seed;
  const { simulation, levels } = command;
  const order = levels === undefined ? 'breadth-first' : 'depth-first';
  const mode = simulation === undefined ? `${order} search Model-Checking with fp ${command.fingerprint} and` : 'Random Simulation with';
  const search = levels === undefined ? CODE.mode : CODE.deepening;
  messages.say(simulation === undefined ? search : CODE.simulation, `Running ${mode} seed ${shown} with ${around} (${system}).`);
  try {
    for (const warning of command.ignored) messages.warn(CODE.general, warning);
    const onPrint = printer(host, command, messages);
    const read = await readForTlc(host, command, messages, onPrint);
    const deadline = performance.now() + 1000 * (command.seconds ?? Number.POSITIVE_INFINITY);
    const isLate = (): boolean => performance.now() > deadline;
    const asked = { host, read, command, messages, seed, workers, onPrint, atEnd, isLate };
    const exit =
      simulation !== undefined ? simulateAsTlc(asked, simulation) : levels === undefined ? searchAsTlc(asked) : deepenAsTlc(asked, levels);
    tellWarnings(read.model, messages);
    return exit;
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    messages.error(error.code, error.message);
    return exitOf(error.code);
  }
}
