import fastq from 'fastq';

/** `running` maps each started task to the function that ends it. */
export function create() {
  const running = new Map();
  const worker = (task) =>
    new Promise((end) => running.set(task, end)).then(() => running.delete(task));
  return { queue: fastq.promise(worker, 1), running, watching: false };
}

export async function watch(system) {
  system.watching = true;
  await system.queue.drained();
  system.watching = false;
}

export function read({ queue, running, watching }) {
  return {
    waiting: queue.getQueue(),
    running: new Set(running.keys()),
    limit: queue.concurrency,
    paused: queue.paused,
    watching,
  };
}
