import assert from 'node:assert/strict';
import { modelProperty } from '../commands.mjs';
import { advance, resetClock } from '../fake-timers.mjs';
import { create, read, TICK_MS } from './system.mjs';

const KEYS = ['a', 'b', 'c'];
const CONSTANTS = { Max: 2, Ttl: 2 };

const without = ({ entries }, key) => entries.filter((entry) => entry.key !== key);
const renewed = (model, key) =>
  [{ key, left: CONSTANTS.Ttl }, ...without(model, key)].slice(0, CONSTANTS.Max);

export const property = modelProperty({
  setup() {
    resetClock();
    return { model: { entries: [] }, real: create(CONSTANTS) };
  },
  commands: {
    Set: {
      values: KEYS,
      run(model, cache, key) {
        model.entries = renewed(model, key);
        cache.set(key, 1);
      },
    },
    Get: {
      values: KEYS,
      run(model, cache, key) {
        if (model.entries.some((entry) => entry.key === key)) model.entries = renewed(model, key);
        cache.get(key);
      },
    },
    Delete: {
      values: KEYS,
      run(model, cache, key) {
        model.entries = without(model, key);
        cache.delete(key);
      },
    },
    Tick: {
      run(model) {
        model.entries = model.entries.flatMap(({ key, left }) =>
          left > 1 ? [{ key, left: left - 1 }] : [],
        );
        advance(TICK_MS);
      },
    },
  },
  compare: ({ entries }, cache) =>
    assert.deepEqual(read(cache), { order: entries.map(({ key }) => key), size: entries.length }),
});
