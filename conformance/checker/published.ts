/** The TLA+ engine. It loads a specification with its configuration, and checks or simulates it. */
import type { Source } from './common/errors.ts';
import { buildModel, type Model } from './semantics/model.ts';
import { loadModule, type ModuleReader } from './semantics/modules.ts';
import { parseConfig } from './syntax/config.ts';
import { Heap } from './values/heap.ts';

export {
  caretLines,
  type ErrorClass,
  exitCodeOf,
  formatLoc,
  type Loc,
  type Source,
  TlaError,
} from './common/errors.ts';
export type { ActionCoverage, Decides, GuardCoverage } from './compile/actions/guards.ts';
export { usesChance, usesRegisters } from './compile/analysis/analysis.ts';
export { type Evaluated, type EvaluateOptions, evaluateExpression } from './evaluate.ts';
export type { CheckOptions } from './explore/check.ts';
export { checkModel } from './explore/check.ts';
export type {
  ActionLabel,
  CheckResult,
  Coverage,
  Progress,
  Trace,
  VacuityWarning,
  Verdict,
} from './explore/result.ts';
export { type CoverageSummary, mergeCoverage, summarizeCoverage } from './explore/result.ts';
export { learnLayout } from './explore/sampling.ts';
export { type SimulateOptions, type SimulateResult, simulateModel } from './explore/simulate.ts';
export type { Model } from './semantics/model.ts';
export { loadModule, type ModuleReader } from './semantics/modules.ts';
export { MAX_SEED } from './values/chance.ts';
export { Heap } from './values/heap.ts';

/**
 * Loads a module and applies a configuration to it.
 * @param heap stores the model's values
 * @throws TlaError
 * @category Main API
 * @example
 * const spec = "---- MODULE Bit ----\nVARIABLE on\nInit == on = FALSE\nNext == on' = ~on\n====";
 * const config = { path: 'Bit.cfg', text: 'INIT Init NEXT Next' };
 * const model = loadModel({ path: 'Bit.tla', text: spec }, config, () => undefined);
 * console.log(checkModel(model).distinct); // => 2
 */
export function loadModel(
  source: Source,
  config: Source,
  read: ModuleReader,
  heap: Heap = new Heap(),
): Model {
  return buildModel(loadModule(source, read), parseConfig(config), heap);
}

/** The argument of `loadGrammarFrom`, which ignores it. */
export interface GrammarFiles {
  readonly runtime: Uint8Array;
  readonly grammar: Uint8Array;
}

/**
 * Does nothing. It exists for programs that were written when the parser had to be loaded
 * first. @deprecated
 */
export async function loadGrammarFrom(_files: () => Promise<GrammarFiles>): Promise<void> {}
export { AuditFailure, type AuditMode, type AuditSummary } from './audit/opinion.ts';
