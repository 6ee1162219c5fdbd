/**
 * `-simulate`: generates random walks until one violates a property or the requested number is
 * reached.
 */

import type { Progress, SimulateResult, Trace } from '../../checker/index.ts';
import { simulateInParallel } from '../../engines/index-node.ts';
import { Interrupted, writeWhole } from '../../support/index-node.ts';
import { type TlcRun, tellVerdict } from './answer.ts';
import { CODE } from './codes.ts';
import { type Messages, moment } from './messages.ts';
import type { Simulation } from './options.ts';
import { PROGRESS_PERIOD, resultOrExitCode } from './search.ts';

/** @returns the exit code */
export function simulateAsTlc(run: TlcRun, simulation: Simulation): number {
  const { io, model, sources, command, messages } = run;
  let told = 0;
  const onProgress = (progress: Progress): void => {
    if (io.interrupted()) throw new Interrupted();
    // The time limit is checked here too, because a single behaviour may never end.
    model.run.ended ||= run.isLate();
    if (progress.seconds - told < PROGRESS_PERIOD) return;
    told = progress.seconds;
    messages.say(CODE.progressSimulation, `Progress: ${progress.generated} states checked.`);
  };
  const options = {
    ...run.options,
    runs: simulation.runs ?? Number.MAX_SAFE_INTEGER,
    depth: command.depth < 0 ? Number.MAX_SAFE_INTEGER : command.depth,
    keep: simulation.file !== undefined,
    workers: command.workers,
    seconds: command.seconds,
    onProgress,
  };
  const result = resultOrExitCode(() => simulateInParallel(model, sources, options), messages);
  if (typeof result === 'number') return result;
  if (simulation.file !== undefined)
    result.behaviours.forEach((trace, n) =>
      writeBehaviour(run, trace, `${simulation.file}_0_${n}`),
    );
  return tell(result, run);
}

function tell(result: SimulateResult, run: TlcRun): number {
  const { messages } = run;
  const { initial, verdict } = result;
  const hasStates = verdict !== 'error' || result.trace !== undefined;
  if (verdict !== 'assumption' && hasStates) {
    messages.say(CODE.computed, `Computed ${initial} initial states...`);
    const isAtStart = verdict === 'safety' && result.trace?.states.length === 1;
    if (!isAtStart)
      messages.say(
        CODE.initial,
        `Finished computing initial states: ${initial} distinct state generated at ${moment()}.`,
      );
  }
  // A simulation cannot show that the model is correct, so it prints no success message.
  const { exit, summary } = tellVerdict({ ...result, complete: false }, run);
  if (verdict === 'error' && summary === 'none' && hasStates) tellProgress(result, messages);
  if (summary === 'none') return exit;
  if (verdict === 'ok') tellProgress(result, messages);
  if (messages.forPrograms) tellProgress(result, messages);
  const { seed = BigInt(run.options.seed), aril } = run.command;
  messages.say(
    CODE.statsSimulation,
    `The number of states generated: ${result.generated}\nSimulation using seed ${seed} and aril ${aril}`,
  );
  if (verdict !== 'ok') tellProgress(result, messages);
  return exit;
}

function tellProgress(
  { generated, simulation, lengths }: SimulateResult,
  messages: Messages,
): void {
  const { runs } = simulation;
  const { mean = 0, variance = 0 } = lengths ?? {};
  const shape = `trace length: mean=${Math.round(mean)}, var(x)=${Math.round(variance)}, sd=${Math.round(Math.sqrt(variance))}`;
  const text = messages.forPrograms
    ? `Progress(${runs}) at ${moment()}: ${generated} states generated, -1 distinct states found, -1 states left on queue.`
    : `Progress: ${generated} states checked, ${runs} traces generated (${shape})`;
  messages.say(CODE.progressSimulation, text);
}

/** Writes a behaviour as a module with one definition for each state. */
function writeBehaviour({ io, behaviours }: TlcRun, trace: Trace, file: string): void {
  const states = trace.states.map(
    ({ values }, i) =>
      `\\* ${behaviours.heading(trace, i)}\nSTATE_${i + 1} == \n${behaviours.text(values)}\n\n`,
  );
  writeWhole(
    io.cwd,
    file,
    `---------------- MODULE ${file} -----------------\n${states.join('')}${'='.repeat(49)}\n`,
  );
}
