import assert from 'node:assert/strict';
import { modelProperty } from '../commands.mjs';
import { create, read, watch } from './system.mjs';

const TASKS = ['a', 'b', 'c'];
const isNew = ({ waiting, running }, task) => !running.has(task) && !waiting.includes(task);

export const property = modelProperty({
  setup: () => ({
    model: { waiting: [], running: new Set(), limit: 1, paused: false, watching: false },
    real: create(),
  }),
  commands: {
    Push: {
      values: TASKS,
      check: isNew,
      run(model, { queue }, task) {
        model.waiting.push(task);
        queue.push(task);
      },
    },
    Unshift: {
      values: TASKS,
      check: isNew,
      run(model, { queue }, task) {
        model.waiting.unshift(task);
        queue.unshift(task);
      },
    },
    Finish: {
      values: TASKS,
      check: ({ running }, task) => running.has(task),
      run(model, { running }, task) {
        model.running.delete(task);
        running.get(task)();
      },
    },
    SetLimit: {
      values: [1, 2],
      run(model, { queue }, n) {
        model.limit = n;
        queue.concurrency = n;
      },
    },
    Pause: {
      run(model, { queue }) {
        model.paused = true;
        queue.pause();
      },
    },
    Resume: {
      run(model, { queue }) {
        model.paused = false;
        queue.resume();
      },
    },
    Drained: {
      check: ({ watching }) => !watching,
      run(model, real) {
        model.watching = true;
        watch(real);
      },
    },
  },
  compare(model, real) {
    const { waiting, running, limit, paused } = model;
    while (!paused && waiting.length > 0 && running.size < limit) running.add(waiting.shift());
    model.watching &&= waiting.length + running.size > 0;
    assert.deepEqual(read(real), model);
  },
});
