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

/** The trace that shows why a search stopped. It is rebuilt by running the model along the recorded path. */
export function traceOf(program: Program, reached: Reached, canonical: Canonical | undefined, stop: Stop | undefined): Trace | undefined {
  if (stop === undefined || (stop.at < 0 && stop.last === undefined)) return undefined;
  const states = stop.at < 0 ? [] : behaviourOf(program, reached, canonical, reached.path(stop.at));
  const tail = stop.last === undefined ? [] : [{ values: stop.last, action: label(program, stop.action ?? -1) }];
  return { variables: program.model.module.variables.map((v) => v.name), states: [...states, ...tail] };
}

/** Rebuilds the states with these numbers, and the actions between them. */
export function behaviourOf(
  program: Program,
  reached: Reached,
  canonical: Canonical | undefined,
  numbers: readonly number[],
): Trace['states'] {
  return program.model.run.aside(() => new Replayer(program, reached, canonical).follow(numbers));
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

/** Thrown if no behaviour passes through the recorded states, which can happen when VIEW or SYMMETRY merges states. */
export class LostPath extends Error {}

function label(program: Program, action: number): ActionLabel | undefined {
  const i = program.instances[action];
  return i === undefined ? undefined : { name: i.name, parameters: i.parameters };
}

/** Finds the states of a path of fingerprints by generating successors anew. */
class Replayer implements Sink {
  action = -1;
  readonly steps = false;
  private a = 0;
  private b = 0;
  private wantA = 0;
  private wantB = 0;
  private hit: { row: Int32Array; values: readonly number[]; action: number; fpA: number; fpB: number } | undefined;
  private readonly program: Program;
  private readonly reached: Reached;
  private readonly canonical: Canonical | undefined;

  constructor(program: Program, reached: Reached, canonical: Canonical | undefined) {
    this.program = program;
    this.reached = reached;
    this.canonical = canonical ?? (program.view && new Canonical(program, []));
  }

  offer(fpA: number, fpB: number): boolean {
    this.a = fpA;
    this.b = fpB;
    return this.hit === undefined;
  }

  take(): void {
    const { program, canonical } = this;
    canonical?.compute();
    const { a, b } = canonical ?? { a: this.a, b: this.b };
    if (a !== this.wantA || b !== this.wantB || !all(program.constraints)) return;
    // A forbidden step may lead to another state with the same view.
    if (canonical !== undefined && this.action >= 0 && !all(program.actionConstraints)) return;
    const row = new Int32Array(program.rowLength());
    program.store(row, 0);
    this.hit = { row, values: program.readT(), action: this.action, fpA: this.a, fpB: this.b };
  }

  /** The result of `take`. It is a method, because TypeScript cannot see that generated code calls `take`. */
  private taken(): Replayer['hit'] {
    return this.hit;
  }

  follow(path: readonly number[]): { values: readonly number[]; action: ActionLabel | undefined }[] {
    const { program, reached } = this;
    program.setSink(this);
    const out: { values: readonly number[]; action: ActionLabel | undefined }[] = [];
    const { run } = program.model;
    run.leave();
    for (const n of path) {
      // Random operators are seeded from the current state.
      if (out.length > 0) run.enter(out.length, fingerprintOf(program));
      this.wantA = reached.fingerprintA(n);
      this.wantB = reached.fingerprintB(n);
      const before = this.hit;
      this.hit = undefined;
      if (before === undefined) {
        run.begin(true);
        program.init();
      } else {
        program.load(before.row, 0, before.fpA, before.fpB);
        program.next();
      }
      const found = this.taken();
      if (found === undefined) throw new LostPath('internal: a recorded state could not be generated again');
      out.push({ values: found.values, action: label(program, found.action) });
    }
    return out;
  }
}
