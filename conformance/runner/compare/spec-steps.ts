/** The specification's side of a model. It knows nothing of the code. */
import type { ActionLabel, Predicate, Program } from '../../checker/index.ts';
import { once } from '../../support/index.ts';
import type { SpecState } from './collector.ts';
import { Labels } from './labels.ts';
import { SpecGraph } from './spec-graph.ts';
import { Witnesses } from './witnesses.ts';

export class SpecSteps extends Labels {
  /** The model's state constraints and action constraints. */
  readonly constraints: readonly Predicate[];
  /** The variables of the specification, in its order. */
  readonly variables: readonly string[];
  readonly graph: SpecGraph;
  readonly witnesses: () => Witnesses = once(() => new Witnesses(this.program.model));

  constructor(program: Program, named?: readonly ActionLabel[]) {
    super(program, named);
    this.constraints = [...program.constraints, ...program.actionConstraints];
    this.variables = program.model.module.variables.map((v) => v.name);
    this.graph = new SpecGraph(program, this.labelOfInstance);
  }

  /** Writes a pair's variables into the program's next state, where constraints are evaluated. */
  project(pair: SpecState): void {
    this.program.assign(pair.values);
  }

  /** Makes a pair's spec state the program's current state. */
  load(pair: SpecState): void {
    this.project(pair);
    this.program.advance(pair.fpA, pair.fpB);
  }
}
