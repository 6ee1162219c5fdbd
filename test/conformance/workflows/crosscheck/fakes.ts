/** Fake engines with scripted answers. */

import { Heap } from '../../../../conformance/checker/published.ts';
import type {
  Answer,
  Engine,
  EngineName,
  Question,
} from '../../../../conformance/engines/engine.ts';

/** The default answer: a complete search with no violation. */
const WHOLE: Omit<Answer, 'engine' | 'version'> = {
  verdict: 'ok',
  property: undefined,
  message: undefined,
  error: undefined,
  generated: 100,
  distinct: 40,
  depth: 7,
  complete: true,
  seconds: 0.5,
  trace: undefined,
};

export interface Words extends Partial<Answer> {
  /** The length of the counterexample, in states. */
  readonly states?: number;
}

export function answer(engine: EngineName, { states, ...words }: Words = {}): Answer {
  const itf = {
    vars: ['x'],
    states: Array.from({ length: states ?? 0 }, (_, index) => ({
      index,
      action: undefined,
      values: [0],
    })),
    loop: undefined,
    description: undefined,
  };
  return {
    engine,
    version: '1',
    ...WHOLE,
    ...(states === undefined ? {} : { trace: { itf, heap: new Heap() } }),
    ...words,
  };
}

/** A violation with a counterexample of four states. */
export const violation: Words = {
  verdict: 'safety',
  property: 'Inv',
  generated: 50,
  distinct: 20,
  depth: 4,
  states: 4,
  complete: false,
};

/** An engine with a fixed answer, or with an answer computed from the question. */
export function fake(
  name: EngineName,
  says: Words | ((question: Question) => Words | Promise<Words>) = {},
): Engine {
  const check = name === 'apalache' ? 'bounded' : 'exhaustive';
  return {
    name,
    version: `${name}-1`,
    capabilities: { check, simulate: false, coverage: false },
    check: async (question) =>
      answer(name, typeof says === 'function' ? await says(question) : says),
  };
}
