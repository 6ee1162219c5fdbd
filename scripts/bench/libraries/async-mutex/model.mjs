import assert from 'node:assert/strict';
import { Mutex } from 'async-mutex';
import { modelProperty } from '../commands.mjs';

const CLIENTS = ['a', 'b', 'c'];
const allIdle = () => Object.fromEntries(CLIENTS.map((c) => [c, 'idle']));
const isIdle = ({ pc }, c) => pc[c] === 'idle';
const isLocked = ({ pc }) => Object.values(pc).includes('holding');

export const property = modelProperty({
  setup: () => ({
    model: { pc: allIdle(), queue: [] },
    real: { mutex: new Mutex(), pc: allIdle(), release: {} },
  }),
  commands: {
    Acquire: {
      values: CLIENTS,
      check: isIdle,
      async run(model, { mutex, pc, release }, c) {
        if (isLocked(model)) model.queue.push(c);
        model.pc[c] = isLocked(model) ? 'queued' : 'holding';
        pc[c] = 'queued';
        release[c] = await mutex.acquire().catch(() => undefined);
        pc[c] = release[c] === undefined ? 'idle' : 'holding';
      },
    },
    Release: {
      values: CLIENTS,
      check: ({ pc }, c) => pc[c] === 'holding',
      run(model, { pc, release }, c) {
        model.pc =
          model.queue.length === 0
            ? allIdle()
            : { ...model.pc, [c]: 'idle', [model.queue.shift()]: 'holding' };
        pc[c] = 'idle';
        release[c]();
      },
    },
    WaitForUnlock: {
      values: CLIENTS,
      check: isIdle,
      async run(model, { mutex, pc }, c) {
        if (isLocked(model)) model.pc[c] = 'watching';
        pc[c] = 'watching';
        await mutex.waitForUnlock();
        pc[c] = 'idle';
      },
    },
    Cancel: {
      run(model, { mutex }) {
        for (const c of model.queue.splice(0)) model.pc[c] = 'idle';
        mutex.cancel();
      },
    },
  },
  compare: (model, real) => assert.deepEqual(real.pc, model.pc),
});
