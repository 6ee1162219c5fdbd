import assert from 'node:assert/strict';
import { modelProperty } from '../commands.mjs';
import { advance, resetClock } from '../fake-timers.mjs';
import { create, read, TICK_MS } from './system.mjs';

const CONSTANTS = { Limit: 2, Backlog: 4 };

export const property = modelProperty({
  setup() {
    resetClock();
    return { model: { now: 0, before: 0, waiting: 0 }, real: create(CONSTANTS) };
  },
  commands: {
    Call: {
      check: ({ waiting }) => waiting < CONSTANTS.Backlog,
      run(model, real) {
        if (model.now + model.before + model.waiting === 0) model.now += 1;
        else model.waiting += 1;
        real.call();
      },
    },
    Tick: {
      run(model, real) {
        for (const s of [model, real]) [s.before, s.now] = [s.now, 0];
        advance(TICK_MS);
      },
    },
  },
  // As in the specification, the throttle chooses how many waiting calls run, so the model adopts
  // that choice.
  compare(model, real) {
    const seen = read(real);
    assert(
      seen.now >= model.now && seen.now + seen.before <= CONSTANTS.Limit,
      `${seen.before} runs, then ${seen.now}`,
    );
    assert.equal(seen.now + seen.waiting, model.now + model.waiting);
    Object.assign(model, seen);
  },
});
