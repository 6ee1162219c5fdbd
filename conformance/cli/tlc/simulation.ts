/** `-simulate`: random behaviours, until one violates something or there are as many as were asked for. */

import type { Progress, SimulateResult, Trace } from '../../checker/index.ts';
import { simulateInParallel } from '../../engines/embedded/simulate.ts';
import { writeWhole } from '../../engines/files.ts';
import { Interrupted } from '../../engines/threads.ts';
import { type Ending, type Telling, tellVerdict } from './answer.ts';
import { type Messages, moment, SAYS } from './messages.ts';
import type { Simulation } from './options.ts';
import { type Asked, attempt, tellingOf } from './search.ts';

const PERIOD = 60;

/** @returns the exit code */
export function simulateAsTlc(asked: Asked, simulation: Simulation): number {
  const { host, read, command, messages, workers } = asked;
  const { model, sources } = read;
  const telling = tellingOf(asked, 'simulation');
  let told = 0;
  const onProgress = (progress: Progress): void => {
    if (host.io.interrupted()) throw new Interrupted();
    // One behaviour may have no end.
    model.run.ended ||= asked.isLate();
    if (progress.seconds - told < PERIOD) return;
    told = progress.seconds;
    messages.say(SAYS.progressSimulation, `Progress: ${progress.generated} states checked.`);
  };
  const result = attempt(
    () =>
      simulateInParallel(model, sources, {
        runs: simulation.runs ?? Number.MAX_SAFE_INTEGER,
        depth: simulation.depth < 0 ? Number.MAX_SAFE_INTEGER : simulation.depth,
        seed: asked.seed,
        keep: simulation.file !== undefined,
        workers,
        seconds: command.seconds,
        onProgress,
        onPrint: telling.onPrint,
        ...(command.deadlock ? {} : { checkDeadlock: false }),
      }),
    messages,
  );
  if (typeof result === 'number') return result;
  if (simulation.file !== undefined)
    result.behaviours.forEach((trace, n) => writeBehaviour(telling, trace, host.io.cwd, `${simulation.file}_0_${n}`));
  return tell(result, telling, asked);
}

function tell(result: SimulateResult, telling: Telling, asked: Asked): number {
  const { messages } = telling;
  const { initial, verdict } = result;
  const hasStates = verdict !== 'error' || result.trace !== undefined;
  if (verdict !== 'assumption' && hasStates) {
    messages.say(SAYS.computed, `Computed ${initial} initial states...`);
    const isAtStart = verdict === 'safety' && result.trace?.states.length === 1;
    if (!isAtStart) messages.say(SAYS.initial, `Finished computing initial states: ${initial} distinct state generated at ${moment()}.`);
  }
  // Of random behaviours nobody says that all is well with the model.
  const ending: Ending = tellVerdict({ ...result, complete: false }, telling);
  if (verdict === 'error' && !ending.hasSummary && hasStates) tellProgress(result, messages);
  if (!ending.hasSummary) return ending.exit;
  if (verdict === 'ok') tellProgress(result, messages);
  if (messages.forPrograms) tellProgress(result, messages);
  const { seed = BigInt(asked.seed), aril } = asked.command;
  messages.say(SAYS.statsSimulation, `The number of states generated: ${result.generated}\nSimulation using seed ${seed} and aril ${aril}`);
  if (verdict !== 'ok') tellProgress(result, messages);
  return ending.exit;
}

function tellProgress({ generated, simulation, lengths }: SimulateResult, messages: Messages): void {
  const { runs } = simulation;
  const { mean = 0, variance = 0 } = lengths ?? {};
  const shape = `trace length: mean=${Math.round(mean)}, var(x)=${Math.round(variance)}, sd=${Math.round(Math.sqrt(variance))}`;
  const text = messages.forPrograms
    ? `Progress(${runs}) at ${moment()}: ${generated} states generated, -1 distinct states found, -1 states left on queue.`
    : `Progress: ${generated} states checked, ${runs} traces generated (${shape})`;
  messages.say(SAYS.progressSimulation, text);
}

/** A behaviour as a module, one definition a state. */
function writeBehaviour({ behaviours }: Telling, trace: Trace, cwd: string, file: string): void {
  const states = trace.states.map(
    ({ values }, i) => `\\* ${behaviours.heading(trace, i)}\nSTATE_${i + 1} == \n${behaviours.text(trace.variables, values)}\n\n`,
  );
  writeWhole(cwd, file, `---------------- MODULE ${file} -----------------\n${states.join('')}${'='.repeat(49)}\n`);
}
