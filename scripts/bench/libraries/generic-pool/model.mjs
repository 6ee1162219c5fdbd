import assert from 'node:assert/strict';
import { modelProperty } from '../commands.mjs';
import { acquire, create, finishCreation, read, shutDown } from './system.mjs';

const CONSTANTS = { MinSize: 1, MaxSize: 2, Clients: 3 };

/** The specification's operator Settle. */
function settled({ creating, alive, lent, waiting, phase }) {
  if (phase !== 'open' && creating + lent + waiting === 0) return { alive: 0, phase: 'closed' };
  const served = Math.min(waiting, alive - lent);
  const wanted = Math.max(
    Math.min(waiting - served, CONSTANTS.MaxSize - alive),
    phase === 'open' ? CONSTANTS.MinSize - alive : 0,
  );
  return { lent: lent + served, waiting: waiting - served, creating: Math.max(creating, wanted) };
}

export const property = modelProperty({
  setup: () => ({
    model: { creating: CONSTANTS.MinSize, alive: 0, lent: 0, waiting: 0, phase: 'open' },
    real: create(CONSTANTS),
  }),
  commands: {
    Acquire: {
      check: ({ lent, waiting }) => lent + waiting < CONSTANTS.Clients,
      run(model, real) {
        if (model.phase === 'open') model.waiting += 1;
        acquire(real);
      },
    },
    Created: {
      check: ({ creating }) => creating > 0,
      run(model, real) {
        model.creating -= 1;
        model.alive += 1;
        finishCreation(real);
      },
    },
    Release: {
      check: ({ lent }) => lent > 0,
      run(model, { pool, lent }) {
        model.lent -= 1;
        pool.release(lent.shift());
      },
    },
    Destroy: {
      check: ({ lent }) => lent > 0,
      run(model, { pool, lent }) {
        model.lent -= 1;
        model.alive -= 1;
        pool.destroy(lent.shift());
      },
    },
    Shutdown: {
      check: ({ phase }) => phase === 'open',
      run(model, real) {
        model.phase = 'closing';
        shutDown(real);
      },
    },
  },
  compare: (model, real) => assert.deepEqual(read(real), Object.assign(model, settled(model))),
});
