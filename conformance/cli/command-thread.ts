/**
 * The entry point of the thread in which a command runs. Its output goes to the main thread
 * (start.ts), which writes it.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { run } from './run.ts';
import type { Io } from './shared/host.ts';
import type { Message, ThreadStart } from './start.ts';

const { stop, width, argv, ...terminal }: ThreadStart = workerData;
const say = (message: Message): void => parentPort?.postMessage(message);
const io: Io = {
  ...terminal,
  get columns() {
    return Atomics.load(width, 0);
  },
  out: (text) => say({ k: 'out', text }),
  err: (text) => say({ k: 'err', text }),
  interrupted: () => Atomics.load(stop, 0) !== 0,
  setOutputOnAbort: (words) => say({ k: 'outputOnAbort', words }),
};
say({ k: 'exit', code: await run(argv, io) });
