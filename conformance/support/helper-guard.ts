/**
 * Starts a helper thread and announces its death. The search cannot notice that itself, because it
 * blocks while it waits for its helpers.
 */
import { BroadcastChannel, Worker, workerData } from 'node:worker_threads';
import { HELPER_DEATHS, STACK_MB, threadOutOfMemory } from './threads.ts';

const { program, start, port } = workerData;
const helper = new Worker(new URL(program), {
  workerData: { start, port },
  transferList: [port],
  resourceLimits: { stackSizeMb: STACK_MB },
});
helper.on('error', (error) =>
  new BroadcastChannel(HELPER_DEATHS).postMessage({
    message: error.message,
    isMemory: threadOutOfMemory(error),
  }),
);
