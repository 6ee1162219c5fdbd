/** Thresholds that small random models cross. */
import fc from 'fast-check';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';

/**
 * Mostly a low value, and now and then the real one, so that the two sides of different thresholds
 * meet.
 */
function low(name: keyof Thresholds, ...values: readonly number[]): fc.Arbitrary<number> {
  return fc.constantFrom(...values, ...values, THRESHOLDS[name]);
}

/** The type makes sure that a new threshold is lowered too. */
const LOWERED: { readonly [K in keyof Thresholds]-?: fc.Arbitrary<number> } = {
  listedInterval: low('listedInterval', 0, 1, 2),
  linearSet: low('linearSet', 0, 2),
  linearDomain: low('linearDomain', 0, 3),
  insertionSort: low('insertionSort', 1, 2),
  flatSequence: fc.constant(2),
  treeBits: fc.constant(1),
  initialWords: low('initialWords', 8),
  tabledPermutations: low('tabledPermutations', 2),
  // See `withLowLimits`.
  maxSet: fc.constant(THRESHOLDS.maxSet),
  maxPowerSet: fc.constant(THRESHOLDS.maxPowerSet),
  maxInterval: fc.constant(THRESHOLDS.maxInterval),
  maxTested: fc.constant(THRESHOLDS.maxTested),
  maxUnionWalk: fc.constant(THRESHOLDS.maxUnionWalk),
  sampledStates: low('sampledStates', 1, 3, 8),
  sampledSteps: low('sampledSteps', 0, 2),
  smallSpecification: low('smallSpecification', 0),
  maxSlots: fc.constantFrom(THRESHOLDS.maxSlots, THRESHOLDS.maxSlots, 3),
  segmentSamples: low('segmentSamples', 0, 2),
  segmentChanges: low('segmentChanges', 0, 1),
  filterResults: low('filterResults', 0, 130),
  splitAlternative: low('splitAlternative', 0),
  cachedEdges: fc.constantFrom(0, 8, 60, THRESHOLDS.cachedEdges, THRESHOLDS.cachedEdges),
  cachedReads: fc.constantFrom(1, 4, THRESHOLDS.cachedReads, THRESHOLDS.cachedReads),
  cachedCost: low('cachedCost', 0, 10),
  valueCost: low('valueCost', 0, 10),
  inputCost: low('inputCost', 100_000, 30),
  cacheMisses: fc.constantFrom(2, THRESHOLDS.cacheMisses, THRESHOLDS.cacheMisses),
  keptCandidates: low('keptCandidates', 0, 2),
  listedConstant: low('listedConstant', 0, 2),
  unrolled: low('unrolled', 0, 2),
  sharedDefinition: fc.constantFrom(0, THRESHOLDS.sharedDefinition, 1000),
  maxTable: low('maxTable', 0, 2),
  inlinedRest: fc.constantFrom(0, THRESHOLDS.inlinedRest, 40),
  inlinedFunction: fc.constantFrom(0, THRESHOLDS.inlinedFunction, 1000),
  inlinedDefinition: low('inlinedDefinition', 0, 6),
  inlinedAction: low('inlinedAction', 0, 1),
  nestedArms: low('nestedArms', 0, 1),
  separateRests: low('separateRests', 0),
  separateUpdates: low('separateUpdates', 0, 1),
  summedPermutations: low('summedPermutations', 0),
  cachedTerms: low('cachedTerms', 1, 64),
  repeatedStates: low('repeatedStates', 0, 2),
  firstCycleCheck: low('firstCycleCheck', 1, 3),
  witnessEvaluations: low('witnessEvaluations', 0, 2),
  queueBlock: fc.constantFrom(8, 32),
  splitRows: low('splitRows', 2),
  fingerprintChunk: fc.constantFrom(1, 4),
};

/** No answer may depend on these. */
export const lowThresholds: fc.Arbitrary<Thresholds> = fc.record(LOWERED, {
  noNullPrototype: true,
});

/** The same, but a small model gets segments and a cache. */
export const withSegments: fc.Arbitrary<Thresholds> = lowThresholds.map((thresholds) => ({
  ...thresholds,
  sampledStates: 3,
  sampledSteps: 4,
  segmentSamples: 0,
  cachedEdges: thresholds.cachedEdges || THRESHOLDS.cachedEdges,
}));

/**
 * With these limits, most sets count as too large to list. The engine may refuse a model then, but
 * not give another answer.
 */
export function withLowLimits(thresholds: Thresholds): Thresholds {
  return { ...thresholds, maxSet: 3, maxPowerSet: 6, maxTested: 30, maxUnionWalk: 12 };
}

/** Whether an error message is such a refusal. */
export function isOverLimit(message: string | undefined): boolean {
  return /is too large to (list|filter)/.test(message ?? '');
}
