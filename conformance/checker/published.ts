/** The model checker. It loads a specification with its configuration, and checks it. */
export { type ErrorClass, type Loc, type Source, TlaError } from './common/errors.ts';
export { type Evaluated, type EvaluateOptions, evaluateExpression } from './evaluate.ts';
export { type CheckOptions, checkModel } from './explore/check.ts';
export type { CheckResult, Trace, Verdict } from './explore/result.ts';
export { loadModel } from './load-model.ts';
export type { Model } from './semantics/model.ts';
export type { ModuleReader } from './semantics/modules.ts';
export { Heap } from './values/heap.ts';
