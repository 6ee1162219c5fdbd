/**
 * A label is a number for a step of the specification: an action's name with the values of its
 * parameters.
 */
import { type ActionLabel, labelsOfInstance, type Program } from '../../checker/index.ts';
import { getOrCompute, groupBy, oneLine } from '../../support/index.ts';
import { actionText, callText } from './action-text.ts';
import { Recent } from './recent.ts';
import type { SpecStep } from './refinement.ts';

/**
 * The label of a stuttering step: a step of the code that is bound to no step of the specification.
 */
export const STUTTER = -1;
/** The label of a step that does not exist in the specification. */
export const NO_SUCH_STEP = -2;
/** The label of a step of the code that is bound to several steps of the specification. */
const COMPOSITE = -3;

/** The steps of the specification that an action of the code is bound to. */
export interface Label {
  readonly label: number;
  /** The steps as text, separated by semicolons. */
  readonly text: string;
  readonly steps: readonly StepLabel[];
}

/** One of the steps that an action of the code is bound to. */
export interface StepLabel {
  /** A label of the spec, or NO_SUCH_STEP. */
  readonly label: number;
  readonly name: string;
  readonly text: string;
}

/** The number of step lists and parameter lists whose labels are cached. */
export const CACHED_LISTS: number = 1 << 14;

/** The labels of one model. */
export class Labels {
  readonly program: Program;
  /**
   * The label of each action instance of the specification. Instances with the same name and
   * parameters share a label.
   */
  readonly labelOfInstance: readonly number[];
  /** The first instance with each label. */
  readonly instanceOfLabel: readonly number[];
  private readonly instancesOfLabel: readonly (readonly number[])[];
  private readonly labels: ReadonlyMap<string, number>;
  private readonly sequences: Map<string, Label> = new Map();
  /**
   * Caches labels by the identity of the step list, because a binding may return the same list many
   * times.
   */
  private readonly labelOfList: Recent<Label> = new Recent(CACHED_LISTS);

  /**
   * The name and parameters of each action instance. A stateful binding may name an instance after
   * one of its callers.
   */
  readonly named: readonly ActionLabel[];

  constructor(program: Program, named: readonly ActionLabel[] = program.instances) {
    this.named = named;
    const keys = named.map(({ name, parameters }) =>
      stepKey({ name, parameters: parameters.map((p) => p.value) }),
    );
    const groups = groupBy(keys.keys(), (instance) => keys[instance] ?? '');
    this.program = program;
    this.labels = new Map([...groups.keys()].map((key, label) => [key, label]));
    this.labelOfInstance = keys.map((key) => this.labels.get(key) ?? NO_SUCH_STEP);
    this.instancesOfLabel = [...groups.values()];
    this.instanceOfLabel = [...groups.values()].map(([first]) => first);
  }

  /** Returns the specification's action instances with this label. */
  instancesOf(label: number): readonly number[] {
    return this.instancesOfLabel[label] ?? [];
  }

  /** Returns the name and parameters of the step with this label. */
  action(label: number): ActionLabel | undefined {
    const inst = this.named[this.instanceOfLabel[label] ?? -1];
    return inst === undefined ? undefined : { name: inst.name, parameters: inst.parameters };
  }

  /** The names of the step with this label, after each of the definitions that lead to it. */
  callersOf(label: number): readonly ActionLabel[] {
    return this.instancesOf(label)
      .flatMap((i) => this.program.instances[i] ?? [])
      .flatMap(labelsOfInstance);
  }

  nameOf(label: number): string {
    return this.named[this.instanceOfLabel[label] ?? -1]?.name ?? '';
  }

  /** Formats the step with this label. */
  labelText(label: number): string {
    const action = this.action(label);
    return action === undefined
      ? 'no step of the specification'
      : oneLine(actionText(this.program.model.heap, action));
  }

  protected labelOfStep(step: SpecStep): StepLabel {
    const parameters = step.parameters.map((p) => this.program.model.heap.toText(p));
    return {
      label: this.labels.get(stepKey(step)) ?? NO_SUCH_STEP,
      name: step.name,
      text: callText(step.name, parameters),
    };
  }

  /** Returns the label of a sequence of steps. Equal sequences get the same object. */
  protected labelOfSteps(list: readonly SpecStep[]): Label {
    const known = this.labelOfList.get(list);
    if (known !== undefined) return known;
    const found = getOrCompute(this.sequences, list.map(stepKey).join(' '), () => {
      const steps = list.map((step) => this.labelOfStep(step));
      // An unknown step within a sequence is detected later, when the sequence is checked.
      const label = steps.length > 1 ? COMPOSITE : (steps[0]?.label ?? STUTTER);
      return { label, text: steps.map((s) => s.text).join('; '), steps };
    });
    this.labelOfList.set(list, found);
    return found;
  }
}

export function stepKey(step: {
  readonly name: string;
  readonly parameters: readonly number[];
}): string {
  return `${step.name}(${step.parameters.join(',')})`;
}
