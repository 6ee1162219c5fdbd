/** Runs one generated specification in the engine and in the reference interpreter. */
import { type AuditMode, Opinion } from '../../../../conformance/checker/audit/opinion.ts';
import {
  checkModel,
  Heap,
  type Model,
  TlaError,
} from '../../../../conformance/checker/published.ts';
import { OutOfReach, type Reading } from '../../../../conformance/checker/reference/values.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';
import { modelAgain } from '../../../../conformance/engines/embedded/load.ts';
import type { ModelSources } from '../../../../conformance/engines/engine.ts';
import { type Answer, explore } from './explore.ts';
import type { Specification } from './specs.ts';

/**
 * The refusals that a generated specification may meet, each with the words in which the manual
 * lists it.
 */
export const REFUSALS: readonly (readonly [message: RegExp, manual: string])[] = [
  [
    /^ENABLED of an action that reads the next value/,
    'reads a primed variable without assigning it',
  ],
  [
    /^ENABLED of a state that is not complete/,
    'in a state whose variables are not all assigned yet',
  ],
  [
    /needs the next value of an argument of a recursive operator|takes operators, or local definitions, from around it/,
    'inside a `RECURSIVE` operator',
  ],
  [/^Action composition whose second action/, 'may assign different variables in different cases'],
  [/within another use of its own definition/, 'within another use of its own definition'],
];

export function isListedRefusal(error: unknown): boolean {
  return (
    error instanceof TlaError &&
    error.errorClass === 'unsupported' &&
    REFUSALS.some(([message]) => message.test(error.message))
  );
}

export class Subject {
  readonly spec: Specification;
  readonly sources: ModelSources;

  constructor(spec: Specification, config: string = spec.config) {
    this.spec = spec;
    this.sources = {
      cwd: '.',
      spec: { path: 'M.tla', text: spec.text },
      config: { path: 'M.cfg', text: config },
      modules: new Map(),
      // A random SYMMETRY is often false, and the interpreter tolerates any key in an EXCEPT.
      followsTlc: true,
    };
  }

  model(thresholds: Thresholds = THRESHOLDS): Model {
    return modelAgain(this.sources, new Heap(undefined, thresholds));
  }

  /**
   * The counts after an error depend on the order of evaluation, and the interpreter does not count
   * the states inside a composition.
   */
  text({ verdict, generated, distinct, depth }: Answer): string {
    return verdict === 'error'
      ? verdict
      : `${verdict} ${this.spec.text.includes('\\cdot') ? '' : generated} ${distinct} ${depth}`;
  }

  /**
   * The interpreter's results with lazy and with eager evaluation. The engine must match one.
   * Undefined if the search is too large.
   */
  answers(): readonly string[] | undefined {
    const model = this.model();
    const answer = (reading: Reading): string => {
      const opinion = new Opinion(model, 'all', reading);
      opinion.u.limit = 3_000_000;
      return this.text(explore(opinion, model));
    };
    try {
      return [answer('eager'), answer('lazy')];
    } catch (error) {
      if (error instanceof OutOfReach) return undefined;
      throw error;
    }
  }

  /**
   * Audits the first states. A random property is often violated early, so the search starts again
   * without it.
   * @returns the last verdict, `refused`, or `unevaluated` if the interpreter gave up on something
   * @throws at a disagreement, and at a refusal that the manual does not list
   */
  audited(thresholds: Thresholds, audit: AuditMode = 'all'): string {
    try {
      for (let model = this.model(thresholds); ; ) {
        const options = {
          audit,
          maxStates: 30,
          ...(thresholds.inlinedRest === 0 && { heavy: 1 }),
          coverage: thresholds.cachedEdges === 0 && 'decisive',
        } as const;
        const { verdict, property, error, audit: summary } = checkModel(model, options);
        if (error !== undefined && error.errorClass !== 'evaluation') throw error;
        if (summary?.unevaluated.length !== 0) return 'unevaluated';
        if (verdict !== 'safety') return verdict;
        const isOther = ({ name }: { name: string }) => name !== property;
        model = {
          ...model,
          invariants: model.invariants.filter(isOther),
          impliedActions: model.impliedActions.filter(isOther),
        };
      }
    } catch (error) {
      if (isListedRefusal(error)) return 'refused';
      throw error;
    }
  }
}
