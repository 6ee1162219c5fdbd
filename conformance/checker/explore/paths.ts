/** Rebuilds the states of a trace from the fingerprints that a search has recorded. */
import type { Program, Sink } from '../compile/program/program.ts';
import { all, fingerprintOf, type Stop } from './expand.ts';
import type { Lasso } from './product.ts';
import type { ActionLabel, Trace } from './result.ts';
import { Canonical } from './symmetry.ts';

/** The fingerprints and parents of the states that were reached, by state number. */
export interface Reached {
  fingerprintA(n: number): number;
  fingerprintB(n: number): number;
  /** State numbers from an initial state to this one. */
  path(n: number): number[];
}

/**
 * The trace that shows why a search stopped. It is rebuilt by running the model along the recorded
 * path.
 */
export function traceOf(
  program: Program,
  reached: Reached,
  canonical: Canonical | undefined,
  stop: Stop | undefined,
): Trace | undefined {
  if (stop === undefined || (stop.at < 0 && stop.last === undefined)) return undefined;
  const states = stop.at < 0 ? [] : behaviourOf(program, reached, canonical, reached.path(stop.at));
  const tail =
    stop.last === undefined
      ? []
      : [{ values: stop.last, action: labelOf(program, stop.action ?? -1) }];
  return {
    variables: program.model.module.variables.map((v) => v.name),
    states: [...states, ...tail],
  };
}

/** Rebuilds the states with these numbers, and the actions between them. */
export function behaviourOf(
  program: Program,
  reached: Reached,
  canonical: Canonical | undefined,
  numbers: readonly number[],
): Trace['states'] {
  const { run } = program.model;
  return run.aside(() => {
    canonical ??= program.view && new Canonical(program, []);
    run.leave();
    let state: Regenerated | undefined;
    return numbers.map((n, level) => {
      // Random operators are seeded from the current state.
      if (level > 0) run.enter(level, fingerprintOf(program));
      state = regenerate(program, canonical, state, {
        a: reached.fingerprintA(n),
        b: reached.fingerprintB(n),
      });
      return { values: state.values, action: labelOf(program, state.action) };
    });
  });
}

/**
 * Makes the trace of a lasso, or of a finite path that violates a property.
 * @param states rebuilds the states with these numbers, and the actions between them
 */
export function lassoTrace(
  program: Program,
  behaviour: Lasso | readonly number[],
  states: (numbers: readonly number[]) => Trace['states'],
): Trace {
  const variables = program.model.module.variables.map((v) => v.name);
  if (!('prefix' in behaviour)) return { variables, states: states(behaviour) };
  const { prefix, cycle } = behaviour;
  const loop = prefix.length - 1;
  const first = prefix[loop];
  if (cycle.length === 0 || first === undefined) return { variables, states: states(prefix), loop };
  const found = states([...prefix, ...cycle, first]);
  return { variables, states: found.slice(0, -1), loop, back: found.at(-1)?.action };
}

/**
 * Thrown if no behaviour passes through the recorded states, which can happen when VIEW or SYMMETRY
 * merges states.
 */
export class LostPath extends Error {}

/** The label of an action instance. The initial predicate, whose number is -1, has none. */
export function labelOf(program: Program, action: number): ActionLabel | undefined {
  const i = program.instances[action];
  return i === undefined ? undefined : { name: i.name, parameters: i.parameters };
}

interface Regenerated {
  readonly row: Int32Array;
  readonly values: readonly number[];
  readonly action: number;
  /** The fingerprint of the row, regardless of SYMMETRY and VIEW. */
  readonly plain: Fingerprint;
}

type Fingerprint = Pick<Canonical, 'a' | 'b'>;

/**
 * Generates the successors of `from`, or the initial states, and returns the first state with the
 * wanted fingerprint.
 * @throws LostPath
 */
function regenerate(
  program: Program,
  canonical: Canonical | undefined,
  from: Regenerated | undefined,
  wanted: Fingerprint,
): Regenerated {
  let plain = wanted;
  let found: Regenerated | undefined;
  const sink: Sink = {
    action: -1,
    steps: false,
    offer(a, b) {
      plain = { a, b };
      return found === undefined;
    },
    take() {
      canonical?.compute();
      const { a, b } = canonical ?? plain;
      if (a !== wanted.a || b !== wanted.b || !all(program.constraints)) return;
      // A forbidden step may lead to another state with the same view.
      if (canonical !== undefined && sink.action >= 0 && !all(program.actionConstraints)) return;
      const row = new Int32Array(program.rowLength());
      program.store(row, 0);
      found = { row, values: program.readT(), action: sink.action, plain };
    },
  };
  program.setSink(sink);
  if (from === undefined) {
    program.model.run.begin(true);
    program.init();
  } else {
    program.load(from.row, 0, from.plain.a, from.plain.b);
    program.next();
  }
  if (found === undefined)
    throw new LostPath('internal: a recorded state could not be generated again');
  return found;
}
