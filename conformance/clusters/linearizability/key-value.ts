/**
 * The sequential specification of one key of the key-value store. It shares no code with the store
 * that it checks.
 */
import type { KeyOp, KeyResponse } from '../../../src/node/store/kv/operations.ts';
import type { SequentialModel } from './index.ts';

/** The value of one key, or `null` if the key does not exist. */
export type KeyValueState = string | null;

/** The new value and the response of an operation. */
interface Effect {
  readonly state: KeyValueState;
  readonly response: KeyResponse;
}

/** Parses an integer as Redis does, but only within JavaScript's safe range. */
function integerOf(state: KeyValueState): number | undefined {
  if (state === null) return 0;
  const n = /^(0|-?[1-9][0-9]*)$/.test(state) ? Number(state) : Number.NaN;
  return Number.isSafeInteger(n) ? n : undefined;
}

/** Builds an effect whose response is the flag `changed`. */
function done(changed: boolean, state: KeyValueState): Effect {
  return { state, response: { type: 'done', changed } };
}

function effectOf(state: KeyValueState, op: KeyOp): Effect {
  switch (op.type) {
    case 'get':
      return { state, response: { type: 'value', value: state } };
    case 'exists':
      return done(state !== null, state);
    case 'set': {
      const isRefused =
        (op.when === 'absent' && state !== null) || (op.when === 'present' && state === null);
      const effect = isRefused ? done(false, state) : done(true, op.value);
      return op.old === true ? { ...effect, response: { type: 'value', value: state } } : effect;
    }
    case 'delete':
      return op.old === true
        ? { state: null, response: { type: 'value', value: state } }
        : done(state !== null, null);
    case 'compareAndSet':
      return state === op.expected ? done(true, op.value) : done(false, state);
    case 'increment': {
      const sum = (integerOf(state) ?? Number.NaN) + op.by;
      if (!Number.isSafeInteger(sum)) return { state, response: { type: 'error', message: '' } };
      return { state: String(sum), response: { type: 'integer', value: sum } };
    }
  }
}

/** Compares two responses. Any two errors count as equal, whatever their messages. */
function isSame(a: KeyResponse, b: KeyResponse): boolean {
  switch (a.type) {
    case 'value':
      return b.type === 'value' && a.value === b.value;
    case 'done':
      return b.type === 'done' && a.changed === b.changed;
    case 'integer':
      return b.type === 'integer' && a.value === b.value;
    case 'error':
      return b.type === 'error';
  }
}

export const keyValueModel: SequentialModel<KeyValueState, KeyOp, KeyResponse> = {
  init: null,
  step: (state, op, response) => {
    const effect = effectOf(state, op);
    return response === undefined || isSame(effect.response, response) ? effect.state : undefined;
  },
  isRead: (op, response) =>
    op.type === 'get' ||
    op.type === 'exists' ||
    response?.type === 'error' ||
    (response?.type === 'done' && !response.changed),
  key: (op) => op.key,
};
