/** Learns the layout of states from a sample of them. */
import { TlaError } from '../common/errors.ts';
import { analysisOf, hasEffects } from '../compile/analysis/analysis.ts';
import { weightsOf } from '../compile/analysis/weights.ts';
import { compileProgram, type Program, type ProgramOptions } from '../compile/program/program.ts';
import { type Layout, layoutOf, learnShape, plainLayout } from '../compile/runtime/layout.ts';
import type { Expr } from '../semantics/ir.ts';
import { type Model, withoutProperties } from '../semantics/model.ts';
import { Heap } from '../values/heap.ts';
import { NewName } from '../values/scalars.ts';
import { Search, type SearchOptions } from './bfs.ts';
import { Expander, type Waiting } from './expand.ts';
import { Frontier, Visited } from './visited.ts';

const UNLIMITED = {
  maxStates: Infinity,
  maxDepth: Infinity,
  checkDeadlock: false,
  permutations: [],
  onProgress: undefined,
} as const;

/**
 * A walk may go deeper than the search, where values can grow exponentially. These limit its loop
 * iterations and its heap growth.
 */
const MAX_WALK_ROUNDS = 2 ** 19;
const MAX_WALK_BYTES = 2 ** 22;

/** How a walk ended: it used all its steps, it expanded every state, or it gave up. */
type WalkEnd = 'enough' | 'exhausted' | 'stopped';

class TooMuchWork extends Error {}

/** The values of each variable in some states of a model. */
export class Samples {
  readonly plain: Layout;
  /** For a search that collects samples: it stops, without a message, when there are enough. */
  readonly options: Pick<SearchOptions, 'enough' | 'onState'>;
  /** For the program that `walk` gets. */
  readonly compiled: ProgramOptions = {
    cached: false,
    budget: {
      spend: () => {
        if (--this.rounds < 0) throw new TooMuchWork();
      },
    },
  };
  private rounds = Infinity;
  private readonly model: Model;
  private readonly values: readonly Set<number>[];

  constructor(model: Model) {
    this.model = model;
    const { variables } = model.module;
    this.plain = plainLayout({ variables });
    this.values = variables.map(() => new Set());
    this.options = {
      enough: Heap.thresholdsOf(model.heap).sampledStates,
      onState: (values) => this.add(values),
    };
  }

  private add(values: readonly number[]): void {
    for (let v = 0; v < values.length; v++) this.values[v]?.add(values[v] as number);
  }

  /**
   * Adds the states along a deep walk. It evaluates no properties, and leaves no trace in the run.
   */
  walk(program: Program): WalkEnd {
    const { heap, run } = this.model;
    const warnings = [...run.warnings];
    const steps: Program = {
      ...program,
      invariants: [],
      impliedInits: [],
      impliedActions: [],
      view: undefined,
    };
    run.restore();
    this.rounds = MAX_WALK_ROUNDS;
    try {
      // Strings sort in the order of their creation, which only the search may decide.
      return Heap.withoutNewNames(heap, () => new Walk(steps, (values) => this.add(values)).run());
    } catch (error) {
      // The search reports the error if it gets there.
      if ([NewName, TooMuchWork, TlaError, RangeError].some((kind) => error instanceof kind))
        return 'stopped';
      throw error;
    } finally {
      this.rounds = Infinity;
      run.restore();
      run.warnings.clear();
      for (const [about, text] of warnings) run.warn(about, text);
    }
  }

  layout(): Layout {
    return layoutOf(this.values.map((values) => learnShape(this.model.heap, [...values])));
  }
}

/** The unexpanded states that one action has led to, and how many of its states were expanded. */
interface Branch {
  readonly states: { readonly n: number; readonly offset: number; readonly level: number }[];
  expanded: number;
}

/** Thrown out of generated code when one state has enough successors. */
class EnoughSuccessors extends Error {}

/**
 * A search that always expands the newest state of the action that it has followed least. Rare
 * actions, which give variables their late shapes, thus occur within a few steps.
 */
class Walk implements Waiting {
  private readonly program: Program;
  private readonly expander: Expander;
  private readonly visited = new Visited();
  private readonly frontier = new Frontier();
  private readonly branches = new Map<string | undefined, Branch>();
  private level = 0;
  private room = 0;
  private isPartial = false;

  constructor(program: Program, onState: (values: readonly number[]) => void) {
    this.program = program;
    this.expander = new Expander(program, { ...UNLIMITED, onState }, this.visited, this);
  }

  run(): WalkEnd {
    const { program, expander, visited, frontier } = this;
    const { heap } = program.model;
    const maxBytes = 2 * heap.bytes() + MAX_WALK_BYTES;
    program.setSink(expander);
    if (this.fails(() => expander.init())) return 'stopped';
    for (let step = 0; step < Heap.thresholdsOf(heap).sampledSteps; step++) {
      const state = this.next();
      if (state === undefined) return this.isPartial ? 'enough' : 'exhausted';
      const { n, offset, level } = state;
      this.level = level;
      const fails = this.fails(() =>
        expander.expand(
          frontier.rows,
          offset,
          n,
          visited.fingerprintA(n),
          visited.fingerprintB(n),
          level,
        ),
      );
      if (fails || heap.bytes() > maxBytes) return 'stopped';
    }
    return 'enough';
  }

  private fails(generate: () => unknown): boolean {
    this.room = Heap.thresholdsOf(this.program.model.heap).sampledStates;
    try {
      return generate() !== undefined;
    } catch (error) {
      if (!(error instanceof EnoughSuccessors)) throw error;
      this.isPartial = true;
      return false;
    }
  }

  push(program: Program, n: number): void {
    const name = program.instances[this.expander.action]?.name;
    const branch = this.branches.get(name) ?? { states: [], expanded: 0 };
    this.branches.set(name, branch);
    branch.states.push({ n, offset: this.frontier.top, level: this.level + 1 });
    this.frontier.push(program);
    this.room -= 1;
    if (this.room <= 0) throw new EnoughSuccessors();
  }

  private next(): Branch['states'][number] | undefined {
    let rarest: Branch | undefined;
    for (const branch of this.branches.values())
      if (branch.states.length > 0 && branch.expanded < (rarest?.expanded ?? Infinity))
        rarest = branch;
    if (rarest !== undefined) rarest.expanded += 1;
    return rarest?.states.pop();
  }
}

/**
 * Learns a layout from some states. A model with side effects gets the plain layout, so that its
 * effects do not happen twice.
 */
export function learnLayout(model: Model): Layout {
  if (hasEffects(model)) return plainLayout(model.module);
  const samples = new Samples(model);
  const program = compileProgram(withoutProperties(model), samples.plain, samples.compiled);
  if (samples.walk(program) === 'stopped') {
    new Search(program, { ...UNLIMITED, ...samples.options }).run();
    model.run.restore();
  }
  return samples.layout();
}

/**
 * Learns a layout without compiling the properties. Returns undefined for a small specification, or
 * if the model may have few states.
 */
export function layoutWithoutProperties(model: Model): Layout | undefined {
  const weights = weightsOf(analysisOf(model));
  const formulas: readonly Expr[] = [
    ...[
      ...(model.next === undefined ? [] : [model.next]),
      ...model.invariants,
      ...model.liveness,
    ].map(({ x }) => x),
    ...model.impliedActions.map(({ action }) => action),
    ...(model.liveness.length > 0 ? model.fairness : []),
  ];
  if (
    formulas.reduce((sum, x) => sum + weights.of(x), 0) <=
    Heap.thresholdsOf(model.heap).smallSpecification
  )
    return undefined;
  const samples = new Samples(model);
  return samples.walk(compileProgram(withoutProperties(model), samples.plain, samples.compiled)) ===
    'enough'
    ? samples.layout()
    : undefined;
}
