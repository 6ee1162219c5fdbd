/** Computes the steps of each state of the specification once, for all states of the code. */
import { type Program, TlaError } from '../../checker/index.ts';
import { evaluate, isSameState, type SpecState, StateCollector } from './collector.ts';

export interface SpecNode extends SpecState {
  /** Undefined until `stepsFrom` is called. */
  steps: readonly SpecEdge[] | undefined;
  /** The results of single labels, for a check that does not need all steps. */
  after: Map<number, readonly SpecState[]> | undefined;
  /** Whether it satisfies the state constraints, once a check has found that out. */
  isWithin?: boolean | undefined;
  /** The next node with the same `fpA`. */
  readonly other: SpecNode | undefined;
}

export interface SpecEdge {
  readonly label: number;
  readonly instance: number;
  readonly to: SpecNode;
}

/** A search mostly revisits the states of its last levels, so the graph forgets all beyond this. */
const MAX_NODES = 1 << 16;

export class SpecGraph {
  private readonly program: Program;
  private readonly labels: readonly number[];
  private readonly nodes: Map<number, SpecNode> = new Map();

  /** @param labels the label of each action instance */
  constructor(program: Program, labels: readonly number[]) {
    this.program = program;
    this.labels = labels;
  }

  private readonly known = (fpA: number, fpB: number): SpecNode | undefined => {
    let node = this.nodes.get(fpA);
    while (node !== undefined && node.fpB !== fpB) node = node.other;
    return node;
  };

  nodeOf(state: SpecState): SpecNode {
    const { fpA, fpB } = state;
    const known = this.known(fpA, fpB);
    if (known !== undefined) return known;

    if (this.nodes.size >= MAX_NODES) this.forget();
    const node = {
      values: state.values,
      fpA,
      fpB,
      steps: undefined,
      after: undefined,
      isWithin: undefined,
      other: this.nodes.get(fpA),
    };
    this.nodes.set(fpA, node);
    return node;
  }

  /** The links would otherwise keep every state alive. */
  private forget(): void {
    for (const first of this.nodes.values())
      for (let node: SpecNode | undefined = first; node !== undefined; node = node.other)
        node.steps = undefined;
    this.nodes.clear();
  }

  /**
   * The order is the same every time, so a position identifies a step.
   * @throws TlaError if the specification cannot be evaluated
   */
  stepsFrom(state: SpecState): readonly SpecEdge[] {
    const { program, labels } = this;
    const node = this.nodeOf(state);
    if (node.steps !== undefined) return node.steps;

    const steps: SpecEdge[] = [];
    program.assign(node.values);
    program.advance(node.fpA, node.fpB);
    const collect = (found: SpecState, instance: number): void => {
      const label = labels[instance] ?? -1;
      const to = this.nodeOf(found);
      if (!steps.some((step) => step.to === to && step.label === label))
        steps.push({ label, instance, to });
    };
    program.setSink(new StateCollector(program, collect, this.known));
    evaluate(program, () => program.next());
    node.steps = steps;
    return steps;
  }

  /**
   * The positions of the steps that a sequence takes. The state after a later step is not one of
   * these results, so such a step counts for all results of its label.
   * @param first the state after the first step, if it is known
   */
  positionsOf(
    from: SpecState,
    labels: readonly number[],
    first: SpecState | undefined,
  ): readonly number[] {
    const isTaken = ({ label, to }: SpecEdge): boolean =>
      labels.includes(label, 1) || (label === labels[0] && isSameState(to, first ?? to));
    return this.stepsFrom(from).flatMap((step, i) => (isTaken(step) ? i : []));
  }

  /** For a state that the code need not reach, in which the specification may be undefined. */
  stepsIfAny(state: SpecState): readonly SpecEdge[] {
    try {
      return this.stepsFrom(state);
    } catch (error) {
      if (error instanceof TlaError) return [];
      throw error;
    }
  }

  /** Lists the steps of the nearest states, breadth-first. */
  *around(start: readonly SpecState[], limit: number): Iterable<readonly [SpecNode, SpecEdge]> {
    const reached = new Set(start.map((state) => this.nodeOf(state)));
    for (const from of reached)
      for (const step of this.stepsIfAny(from)) {
        yield [from, step];
        if (reached.size < limit) reached.add(step.to);
      }
  }
}
