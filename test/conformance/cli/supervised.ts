/**
 * A supervised worker thread for supervise.slow.test.ts. The argument selects how the thread reacts
 * to a stop request.
 */
import { Worker } from 'node:worker_threads';
import type { OutputOnAbort } from '../../../conformance/cli/shared/host.ts';
import { supervise } from '../../../conformance/cli/start.ts';

const [manner = ''] = process.argv.slice(2);
const stop = new Int32Array(new SharedArrayBuffer(4));
/** The number of SIGTERMs so far. */
const terms = new Int32Array(new SharedArrayBuffer(4));
const words: OutputOnAbort = {
  stdout: 'last words\n',
  stderr: '',
  exitCode: 21,
  patience: manner === 'deaf' ? 100 : 3_600_000,
};

// The thread polls the stop flag, as a long computation does.
const thread = `
const { parentPort, workerData: { stop, terms, words, manner } } = require('node:worker_threads');
const rest = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
parentPort.postMessage({ k: 'outputOnAbort', words });
parentPort.postMessage({ k: 'err', text: 'one model is done\\n' });
if (manner === 'lingers') setInterval(() => {}, 1000);
else while (manner === 'deaf' || Atomics.load(stop, 0) === 0) rest(20);
parentPort.postMessage({ k: 'err', text: 'stopping\\n' });
while (manner === 'waits' && Atomics.load(terms, 0) < 2) rest(20);
parentPort.postMessage({ k: 'out', text: 'what there is\\n' });
parentPort.postMessage({ k: 'exit', code: 21 });
`;

supervise(new Worker(thread, { eval: true, workerData: { stop, terms, words, manner } }), stop);
process.on('SIGTERM', () => Atomics.add(terms, 0, 1));
