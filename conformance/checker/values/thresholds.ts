/**
 * The sizes at which the engine changes a representation or an algorithm. A heap carries them to
 * the compiler, the search and other threads. No answer may depend on them, except that a model is
 * refused beyond a limit. The differential tests lower them, so that small models cross each one.
 */
export interface Thresholds {
  /** An interval with more elements is stored as its two ends. */
  readonly listedInterval: number;
  /** A larger set is searched by bisection. */
  readonly linearSet: number;
  /** A function with a domain of this size is applied by bisection. */
  readonly linearDomain: number;
  /** More elements are sorted by merging. */
  readonly insertionSort: number;
  /** Where `Heap.lists` is on, a longer sequence is a tree. At least `2 ** treeBits`. */
  readonly flatSequence: number;
  /** The nodes of that tree have `2 ** treeBits` children. */
  readonly treeBits: number;
  /**
   * The arena and the building stack start with this many words, and double when they are full. At
   * least 8.
   */
  readonly initialWords: number;
  /** This many permutations get a table of images each. The others share a cache. */
  readonly tabledPermutations: number;

  /** A larger lazy set is never listed: the limit of TLC (tlc2.TLCGlobals.setBound). */
  readonly maxSet: number;
  /** The same limit for `SUBSET S`, which TLC counts before it lists it. */
  readonly maxPowerSet: number;
  /**
   * The same limit for intervals, which TLC does not limit. They take four bytes per element here.
   */
  readonly maxInterval: number;
  /** A filter, intersection or difference is listed only if it has at most this many candidates. */
  readonly maxTested: number;
  /** A quantifier gives up after this many elements of a union that is too large to list. */
  readonly maxUnionWalk: number;

  /**
   * A model with more states gets a learned layout. The sample takes at most this many initial
   * states, or successors of one state.
   */
  readonly sampledStates: number;
  /** The walk that samples states for the layout expands this many states. */
  readonly sampledSteps: number;
  /**
   * If the actions and properties have more nodes after inlining, the search does not start before
   * the layout is known.
   */
  readonly smallSpecification: number;
  /**
   * A variable that needs more slots gets only one, because copying them would cost more than
   * interning.
   */
  readonly maxSlots: number;
  /** A set variable with more different samples gets a segment. */
  readonly segmentSamples: number;
  /** A step with more changes to a segment computes its whole value. */
  readonly segmentChanges: number;
  /** A test of messages remembers at most this many results. */
  readonly filterResults: number;
  /** A smaller alternative of an action is never cached apart from the others. */
  readonly splitAlternative: number;

  /** The cache of steps and values starts again at this many edges. With 0, there is no cache. */
  readonly cachedEdges: number;
  /** An evaluation that reads more is not cached. */
  readonly cachedReads: number;
  /** An expression that is estimated to take fewer nanoseconds gets no cache. */
  readonly cachedCost: number;
  /** The same for a loop that is cached by the values of its inputs. */
  readonly valueCost?: number;
  /** Those inputs may take this many nanoseconds, even if the expression is cheap. */
  readonly inputCost?: number;
  /**
   * An action or expression may miss its cache this often before the misses must be paid for by
   * hits.
   */
  readonly cacheMisses: number;

  /** After a loop has created this many candidates, the heap keeps only those that pass. */
  readonly keptCandidates: number;
  /** A larger constant set is not listed during compilation. */
  readonly listedConstant: number;
  /**
   * Generated code has a loop or a search for more slots or elements, and one statement for each
   * below that.
   */
  readonly unrolled: number;
  /** A smaller definition is evaluated at each use instead of once per state. */
  readonly sharedDefinition: number;
  /** An expression with more possible arguments gets no table of results. */
  readonly maxTable: number;
  /** A larger rest of an action becomes a function if several branches lead to it. */
  readonly inlinedRest: number;
  /** `[x \in S |-> e][a]` builds the function if `e` is larger. */
  readonly inlinedFunction: number;
  /**
   * A definition or argument with more nodes after inlining becomes a function that keeps its
   * results.
   */
  readonly inlinedDefinition: number;
  /** Within one action, such a definition is inlined this often before it becomes a function. */
  readonly inlinedAction: number;
  /**
   * More arms of a `CASE` or `ELSE IF` chain, and more guards in a row, become a sequence of tests
   * instead of nested blocks.
   */
  readonly nestedArms: number;
  /** Below more nested rests of an action, branches that set different variables share one rest. */
  readonly separateRests: number;
  /** An `EXCEPT` with more updates stores only its final result. */
  readonly separateUpdates: number;

  /**
   * With more permutations, model values are sorted instead of trying them all. Changing this needs
   * a new checkpoint format.
   */
  readonly summedPermutations: number;
  /**
   * The most words in a cache of the terms that slots and elements add to permuted fingerprints.
   */
  readonly cachedTerms: number;
  /**
   * Under SYMMETRY or VIEW, repeated states are recognised by their plain fingerprints if more
   * states than this are generated per distinct state.
   */
  readonly repeatedStates: number;
  /** Temporal properties are first judged after this many states. */
  readonly firstCycleCheck: number;
  /** A witness of vacuity is compiled again, with caches, after this many evaluations. */
  readonly witnessEvaluations: number;
  /** The words in a block of the shared queue. A larger state takes several blocks. */
  readonly queueBlock: number;
  /**
   * A thread shares its block with an idle thread if this many states are left in it. At least 2.
   */
  readonly splitRows: number;
  /**
   * The number of fingerprints that a thread reserves at once, and the fewest that go to disk at
   * once.
   */
  readonly fingerprintChunk: number;
}

export const THRESHOLDS: Required<Thresholds> = {
  listedInterval: 1024,
  linearSet: 16,
  linearDomain: 12,
  insertionSort: 24,
  flatSequence: 32,
  treeBits: 3,
  initialWords: 2 ** 8,
  tabledPermutations: 720,
  maxSet: 1_000_000,
  maxPowerSet: 2 ** 22,
  maxInterval: 2 ** 24,
  maxTested: 2 ** 25,
  maxUnionWalk: 2 ** 22,
  sampledStates: 200,
  sampledSteps: 100,
  smallSpecification: 500,
  maxSlots: 64,
  segmentSamples: 16,
  segmentChanges: 32,
  filterResults: 2 ** 21,
  splitAlternative: 30,
  cachedEdges: 2 ** 20,
  cachedReads: 1024,
  cachedCost: 120,
  valueCost: 1000,
  inputCost: 16,
  cacheMisses: 160,
  keptCandidates: 2 ** 17,
  listedConstant: 4096,
  unrolled: 8,
  sharedDefinition: 6,
  maxTable: 2 ** 14,
  inlinedRest: 12,
  inlinedFunction: 12,
  inlinedDefinition: 2000,
  inlinedAction: 3,
  nestedArms: 16,
  separateRests: 3,
  separateUpdates: 16,
  summedPermutations: 200,
  cachedTerms: 2 ** 21,
  repeatedStates: 4,
  firstCycleCheck: 100_000,
  witnessEvaluations: 2000,
  queueBlock: 2 ** 13,
  splitRows: 8,
  fingerprintChunk: 1024,
};
