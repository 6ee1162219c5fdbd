/**
 * A helper thread of a simulation. It loads the model again with its own values, and runs
 * behaviours on request.
 */
import { type MessagePort, workerData } from 'node:worker_threads';
import { compileProgram, Heap, Transcript, Visited, Walker } from '../../checker/index.ts';
import { packError } from '../../support/index-node.ts';
import { modelAgain } from './load.ts';
import {
  ANSWERS,
  packRuns,
  type RoundMessage,
  unpackLayout,
  type WalkMessage,
  type WalkStart,
  workOff,
} from './runs.ts';

const { start, port }: { readonly start: WalkStart; readonly port: MessagePort } = workerData;
const { control, tallies } = start;

function say(message: WalkMessage): void {
  port.postMessage(message);
  Atomics.add(control, ANSWERS, 1);
  Atomics.notify(control, ANSWERS);
}

/** Loads and compiles the model. Returns a function that runs one round. */
function prepare(): (round: RoundMessage) => void {
  const { sources, run, options, layout, coverage, index } = start;
  const model = modelAgain(sources, new Heap(undefined, start.thresholds));
  // The main thread seals names at the same point, so both order them alike.
  model.heap.sealNames();
  model.run.start(run);
  // The main thread prints any output from before the first behaviour.
  const transcript = new Transcript(() => {});
  const program = compileProgram(model, unpackLayout(model.heap, layout), {
    coverage,
    temporal: model.liveness.length > 0 && 'walks',
    onPrint: (text) => transcript.print(text),
  });
  const known = new Visited();
  const walker = new Walker(program, options, known, transcript);
  const look = (): void => {
    tallies[index] = walker.generatedInAll;
  };
  return ({ first, fpA, fpB }) => {
    fpA.forEach((a, i) => known.add(a, fpB[i] ?? 0, -1));
    const runs = workOff(walker, control, first, look);
    look();
    say({ k: 'runs', runs: packRuns(model.heap, runs), warnings: model.run.warnings });
  };
}

function failed(error: unknown): void {
  say({ k: 'failed', error: packError(error) });
  port.close();
}

try {
  const walk = prepare();
  port.on('message', (round: RoundMessage) => {
    try {
      walk(round);
    } catch (error) {
      failed(error);
    }
  });
  say({ k: 'ready' });
} catch (error) {
  failed(error);
}
