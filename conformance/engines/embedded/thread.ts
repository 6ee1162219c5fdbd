/** A helper thread of a search. It loads the model again over the shared values, and works until the search is over. */
import { type MessagePort, workerData } from 'node:worker_threads';
import { Heap } from '../../checker/index.ts';
import { compileProgram, LayoutMismatch, type Program, permutationsOf } from '../../checker/internal.ts';
import { packError } from '../threads.ts';
import { modelAgain } from './load.ts';
import { JOINED, LEFT, packStop, READY, SearchWorker, STOPPED, type WorkerMessage, type WorkerReport, type WorkerStart } from './worker.ts';

const { start, port }: { readonly start: WorkerStart; readonly port: MessagePort } = workerData;
const { sources, shared } = start;
const control = new Int32Array(shared.control);
const say = (message: WorkerMessage): void => port.postMessage(message);

const heap = new Heap(shared.values, start.thresholds);
Atomics.add(control, JOINED, 1);
heap.gate?.enter();
try {
  const model = modelAgain(sources, heap);
  const program = compileProgram(model, start.layout, { coverage: start.coverage, onPrint: (text) => say({ k: 'print', text }) });
  say(work(program));
} catch (error) {
  say(error instanceof LayoutMismatch ? { k: 'mismatch', variable: error.variable } : { k: 'failed', error: packError(error) });
} finally {
  heap.gate?.leave();
  Atomics.add(control, LEFT, 1);
  Atomics.notify(control, LEFT);
  port.close();
}

function work(program: Program): WorkerMessage {
  if (heap.gate === undefined) throw new Error('internal: the values are not shared');
  const options = { ...start, permutations: permutationsOf(program.model), onProgress: undefined };
  const worker = new SearchWorker(program, options, shared, heap.gate, start.index);
  Atomics.add(control, READY, 1);
  Atomics.notify(control, READY);
  try {
    worker.run(() => {});
    return { k: 'done', report: reportOf(program, worker) };
  } catch (error) {
    // The search must stop, because this thread's block is lost.
    Atomics.compareExchange(control, STOPPED, 0, start.index + 1);
    worker.queue.end();
    throw error;
  } finally {
    worker.close();
  }
}

function reportOf(program: Program, { stop }: SearchWorker): WorkerReport {
  return { stop: packStop(stop), coverage: program.coverage(), warnings: program.model.run.warnings };
}
