/** Runs the embedded engine with TLC's options, output and exit codes. */

import { appendFileSync } from 'node:fs';
import { availableParallelism, release, totalmem } from 'node:os';
import { resolve } from 'node:path';
import { exitCodeOf } from '../../checker/index.ts';
import { anySeed } from '../../support/index.ts';
import { lockstepCommand } from '../../support/index-node.ts';
import type { TlcIo, TlcRun } from './answer.ts';
import { Behaviours } from './behaviour.ts';
import { CODE, exitOf } from './codes.ts';
import { deepenAsTlc } from './deepening.ts';
import { prepareOutputs } from './dump.ts';
import { layout } from './layout.ts';
import { duration, Messages, moment, Refused } from './messages.ts';
import { readTlcCommand, type TlcCommand, WrongCommandLine } from './options.ts';
import { readForTlc } from './reading.ts';
import { searchAsTlc, tellWarnings } from './search.ts';
import { simulateAsTlc } from './simulation.ts';
import { writeTraceSpec } from './trace-spec.ts';

/** This names a version of TLC, because some tools check it. */
const BANNER = 'TLC2 Version 2.19 as lockstep has it';

/** @param words the arguments after `tlc` @returns the exit code */
export async function runAsTlc(io: TlcIo, words: readonly string[]): Promise<number> {
  const began = performance.now();
  let command: TlcCommand;
  try {
    command = prepareOutputs(io.cwd, readTlcCommand(words));
  } catch (error) {
    if (!(error instanceof WrongCommandLine)) throw error;
    const messages = new Messages(io.out, { forPrograms: words.includes('-tool') });
    messages.say(CODE.version, BANNER);
    messages.error(
      CODE.wrongCommandLine,
      `${error.message}\nUsage: ${lockstepCommand()} tlc [options] <spec>`,
    );
    return exitCodeOf('usage');
  }
  const messages = new Messages(io.out, command);
  messages.say(CODE.version, BANNER);
  let run: TlcRun | undefined;
  let exit: number;
  try {
    run = await load(io, command, messages);
    if (command.simulation !== undefined) exit = simulateAsTlc(run, command.simulation);
    else exit = command.levels === undefined ? searchAsTlc(run) : deepenAsTlc(run, command.levels);
    tellWarnings(run);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    messages.error(error.code, error.message);
    exit = exitOf(error.code);
  }
  const passed = performance.now() - began;
  messages.say(
    CODE.finished,
    `Finished in ${command.forPrograms ? `${Math.round(passed)}ms` : duration(passed)} at (${moment()})`,
  );
  if (run !== undefined) writeTraceSpec(run);
  return exit;
}

/** @throws Refused */
async function load(io: TlcIo, command: TlcCommand, messages: Messages): Promise<TlcRun> {
  // TLC's seeds have 64 bits. The engine uses the lower 32.
  const seed =
    command.seed === undefined
      ? anySeed()
      : Number(BigInt.asUintN(32, command.seed + command.aril));
  tellMode(command, command.seed ?? seed, messages);
  for (const warning of command.ignored) messages.warn(CODE.general, warning);
  const { userFile, seconds = Number.POSITIVE_INFINITY } = command;
  const onPrint = (text: string): void =>
    userFile === undefined
      ? messages.plain(layout(text))
      : appendFileSync(resolve(io.cwd, userFile), `${layout(text)}\n`);
  const read = await readForTlc(io.cwd, command, messages, onPrint);
  const deadline = performance.now() + 1000 * seconds;
  const options = { seed, onPrint, ...(command.deadlock ? {} : { checkDeadlock: false }) };
  const behaviours = new Behaviours(read, messages, command);
  return {
    ...read,
    io,
    command,
    messages,
    behaviours,
    options,
    isLate: () => performance.now() > deadline,
  };
}

function tellMode(
  { workers, simulation, levels, fingerprint }: TlcCommand,
  seed: bigint | number,
  messages: Messages,
): void {
  const memory = `${Math.round(totalmem() / 2 ** 20)}MB heap and 0MB offheap memory`;
  const resources = `${workers} worker${workers === 1 ? '' : 's'} on ${availableParallelism()} cores with ${memory} [pid: ${process.pid}]`;
  const system = `${process.platform} ${release()} ${process.arch}, Node.js ${process.versions.node}, lockstep`;
  const rest = `seed ${seed} with ${resources} (${system}).`;
  if (simulation !== undefined)
    return messages.say(CODE.simulation, `Running Random Simulation with ${rest}`);
  const [code, order] =
    levels === undefined ? [CODE.mode, 'breadth-first'] : [CODE.deepening, 'depth-first'];
  messages.say(code, `Running ${order} search Model-Checking with fp ${fingerprint} and ${rest}`);
}
