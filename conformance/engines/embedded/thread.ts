/**
 * A helper thread of a search. It loads the model again over the shared values, and works until the
 * search is over.
 */
import { type MessagePort, workerData } from 'node:worker_threads';
import {
  auditOf,
  compileProgram,
  type Gate,
  Heap,
  type Model,
  type Program,
  permutationsOf,
  symmetryAuditOf,
  Watch,
} from '../../checker/index.ts';
import { modelAgain } from './load.ts';
import { packStop, packThrown } from './runs.ts';
import {
  JOINED,
  LEFT,
  OVER,
  READY,
  SearchWorker,
  STOPPED,
  temporalText,
  type WorkerMessage,
  type WorkerStart,
} from './worker.ts';

const { start, port }: { readonly start: WorkerStart; readonly port: MessagePort } = workerData;
const { sources, shared } = start;
const control = new Int32Array(shared.control);
const say = (message: WorkerMessage): void => port.postMessage(message);

/** Thrown if the search ended before this thread joined it. */
class TooLate extends Error {}

let isCounted = false;
let isInside = false;

/**
 * Joins the search only when it has to create a value. Until then it only reads values, so other
 * threads need not wait for its compilation before they grow a table.
 */
class HelperHeap extends Heap {
  protected override createShared(
    buffers: NonNullable<HelperHeap['shared']>,
    header: number,
    base: number,
    hash: number,
  ): number {
    if (!isInside) join(buffers.gate);
    return super.createShared(buffers, header, base, hash);
  }
}

const heap = new HelperHeap(shared.values, start.thresholds);
try {
  const model = modelAgain(sources, heap);
  const temporal = start.temporal !== undefined;
  const searched = {
    ...model,
    symmetry: start.hasSymmetry ? model.symmetry : undefined,
    liveness: temporal ? model.liveness : [],
  };
  const program = compileProgram(searched, start.layout, {
    temporal,
    coverage: start.coverage,
    onPrint: (text) => say({ k: 'print', text }),
  });
  if (temporalText(program) !== start.temporal)
    throw new Error('internal: two threads compiled the temporal formulas differently');
  say(work(model, program));
} catch (error) {
  if (!(error instanceof TooLate)) say({ k: 'failed', error: packThrown(error) });
} finally {
  if (isInside) heap.gate?.leave();
  count();
  Atomics.add(control, LEFT, 1);
  Atomics.notify(control, LEFT);
  port.close();
}

/** Makes the first thread wait for this one at the end. */
function count(): void {
  if (!isCounted) Atomics.add(control, JOINED, 1);
  isCounted = true;
}

function join(gate: Gate): void {
  count();
  // The first thread may terminate a latecomer at any time, and the gate would then stay occupied.
  if (Atomics.load(control, OVER) !== 0) throw new TooLate();
  gate.enter();
  isInside = true;
}

function work(model: Model, program: Program): WorkerMessage {
  if (heap.gate === undefined) throw new Error('internal: the values are not shared');
  const watch = shared.witnesses && new Watch(model, shared.witnesses);
  const audit = auditOf(program, start.audit);
  if (audit !== undefined && shared.audited !== undefined) audit.sample.marks = shared.audited;
  const permutations = permutationsOf(program.model);
  const symmetryAudit = start.testsSymmetry
    ? symmetryAuditOf(program, permutations, start.audit)
    : undefined;
  const options = { ...start, audit, symmetryAudit, watch, permutations, onProgress: undefined };
  if (!isInside) join(heap.gate);
  const worker = new SearchWorker(program, options, shared, heap.gate, start.index);
  Atomics.add(control, READY, 1);
  Atomics.notify(control, READY);
  try {
    worker.run(
      () => {},
      (piece) => say({ k: 'piece', piece }),
    );
    const stop = worker.stop && packStop(worker.stop);
    return {
      k: 'done',
      report: {
        stop,
        coverage: program.coverage(),
        audit: audit?.summary,
        permuted: symmetryAudit?.states ?? 0,
        warnings: model.run.warnings,
      },
    };
  } catch (error) {
    // The search must stop, because this thread's block is lost.
    Atomics.compareExchange(control, STOPPED, 0, start.index + 1);
    worker.queue.end();
    throw error;
  } finally {
    worker.close();
  }
}
