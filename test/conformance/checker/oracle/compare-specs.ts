/** One random specification, loaded for the engine and for the oracle. */

import { Heap, type Model } from '../../../../conformance/checker/index.ts';
import type { ResolvedModule } from '../../../../conformance/checker/semantics/ir.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';
import { modelAgain } from '../../../../conformance/engines/embedded/load.ts';
import type { ModelSources } from '../../../../conformance/engines/engine.ts';
import type { Reading } from './evaluate.ts';
import { ActionInterpreter, type Answer, explore, OracleSteps } from './explore.ts';
import { PROCESSES, type Specification } from './specs.ts';
import { OracleError, OutOfReach, Universe, type Value } from './values.ts';

/** The counts of a search that ended with an error are not compared, because they depend on the order of evaluation. */
export function answerText({ verdict, generated, distinct, depth }: Omit<Answer, 'verdict'> & { readonly verdict: string }): string {
  return verdict === 'error' ? verdict : `${verdict} ${generated} ${distinct} ${depth}`;
}

/** @returns undefined if the work is too large for the oracle */
function withinReach<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof OutOfReach || error instanceof RangeError) return undefined;
    throw error;
  }
}

export class Subject {
  readonly spec: Specification;
  readonly sources: ModelSources;
  private readonly module: ResolvedModule;
  private readonly steps: OracleSteps;

  constructor(spec: Specification, config: string = spec.config) {
    this.spec = spec;
    this.sources = { cwd: '.', spec: { path: 'M.tla', text: spec.text }, config: { path: 'M.cfg', text: config }, modules: new Map() };
    this.module = this.model().module;
    this.steps = new OracleSteps(this.interpreter('eager'), this.module);
  }

  /** A new model for the engine. */
  model(thresholds: Thresholds = THRESHOLDS): Model {
    return modelAgain(this.sources, new Heap(undefined, thresholds));
  }

  /** The oracle's answers with eager and with lazy evaluation. The engine must give one of them. */
  answers(): readonly string[] | undefined {
    const answer = (reading: Reading): string => answerText(explore(this.interpreter(reading), this.module, this.spec.question));
    return withinReach(() => [answer('eager'), answer('lazy')]);
  }

  /** The oracle's successors of a state, or its initial states. Undefined if it has no answer, or eager evaluation fails. */
  successors(state: string | undefined): readonly string[] | undefined {
    try {
      return withinReach(() => this.steps.from(state));
    } catch (error) {
      if (error instanceof OracleError) return undefined;
      throw error;
    }
  }

  private interpreter(reading: Reading): ActionInterpreter {
    const u = new Universe([...PROCESSES, ...this.module.names]);
    const processes = PROCESSES.map((v): Value => ({ k: 'model', v }));
    return new ActionInterpreter(u, reading, new Map([['P', u.set(processes)]]));
  }
}
