/**
 * Says which actions of the code may take a recorded step. The binding's `actionOf` decides first,
 * and then the name in the trace. A step that is still open may be any fitting action that the
 * binding or the specification lists.
 */
import { TlaError, usageError } from '../../checker/index.ts';
import type { TraceInFile } from '../../engines/index-node.ts';
import { messageWithLine } from '../../support/index-node.ts';
import type { ItfRecord, PlainState, PlainTrace } from '../../traces/index.ts';
import { fromJson, requireActions, requireFields, toJson } from '../compare/to-json.ts';
import { fieldName } from '../compare/witnesses.ts';
import type { LiveBinding } from '../stateful/binding/binding.ts';
import { isTraceBinding, type TraceBinding } from '../stateful/binding/trace-binding.ts';
import type { Action, Fields } from '../stateful/contract/contract.ts';
import { differences, isSequence } from './plain-values.ts';

/** What a model tells without computing a state. */
export interface Declared {
  readonly constants: Fields;
  readonly actions: readonly Action[];
  /** The trace, with the names that the specification gives to its steps. */
  readonly followed: PlainTrace | undefined;
}

/** What is known of one step. */
interface Known {
  readonly action: Action;
  /** False if the action has parameters that the trace does not record. */
  readonly isComplete: boolean;
}

export class RecordedActions {
  /** The positions of the steps that were left to any listed action with the right result. */
  readonly inferred: Set<number> = new Set();
  private readonly binding: LiveBinding;
  private readonly own: TraceBinding | undefined;
  private readonly file: TraceInFile;
  private readonly targets: readonly PlainState[];
  private readonly declared: Declared | undefined;
  /** By the position of the state that the step leads to. */
  private readonly known: readonly (Known | undefined)[];

  /** @throws TlaError */
  constructor(
    binding: LiveBinding,
    file: TraceInFile,
    targets: readonly PlainState[],
    declared: Declared | undefined,
  ) {
    this.binding = binding;
    this.own = isTraceBinding(binding) ? binding : undefined;
    this.file = file;
    this.targets = targets;
    this.declared = declared;
    this.known = targets.map((target, i) => {
      const previous = targets[i - 1];
      return previous && (this.fromBinding(target, previous, i) ?? this.fromTrace(target, i));
    });
  }

  /** The actions that the specification has, or else those that the trace takes. */
  get all(): readonly Action[] {
    const taken = this.known.flatMap((step) => (step?.isComplete ? step.action : []));
    return this.declared?.actions ?? (this.binding.live.handlers === undefined ? [] : taken);
  }

  isNamed(i: number): boolean {
    return this.known[i] !== undefined;
  }

  /**
   * The actions that may lead to state `i`.
   * @param offered the actions that the binding lists in the state before
   * @throws TlaError
   */
  leadingTo(i: number, offered: readonly Action[] | undefined): readonly Action[] {
    const { declared } = this;
    const known = this.known[i];
    const { picks = {} } = this.targets[i] ?? {};
    if (known?.isComplete === true && declared === undefined) return [known.action];
    // The specification has named every step but those that repeat a state.
    if (known === undefined && declared?.followed?.states[i] !== undefined) return [];
    const listed = offered ?? declared?.actions;
    if (listed === undefined) throw this.unnamed(i, known);

    const instances = known === undefined ? listed : this.instancesOf(known.action, picks, listed);
    if (known === undefined || instances.length !== 1) this.inferred.add(i);
    if (declared === undefined) return instances.map((action) => withPicks(action, picks));
    if (instances.length > 0) return instances;
    // An action that the specification does not list may take any step.
    return listed.filter(({ type }) => !declared.actions.some((step) => step.type === type));
  }

  private fromBinding(target: PlainState, previous: PlainState, i: number): Known | undefined {
    const actionOf = this.own?.actionOf;
    if (actionOf === undefined) return undefined;
    const { action: name, variables, picks } = target;
    const copyOf = (record: ItfRecord): Fields => fromJson(fieldsOf(record));
    try {
      const given = actionOf(copyOf(variables), copyOf(previous.variables), copyOf(picks), name);
      const [action] =
        given === undefined ? [] : requireActions(toJson([given], 'The action'), 'The actions');
      if (action === undefined) return undefined;
      const recorded = action.type === name ? this.namedArguments(name, picks) : {};
      return { action: withPicks(withPicks(action, recorded), picks), isComplete: true };
    } catch (error) {
      const advice =
        name === undefined ? '' : `. To use the trace's name ${name}, return undefined instead`;
      throw new TlaError(
        'config',
        `${this.file.name}: \`actionOf\` fails for state ${i + 1}: ${messageWithLine(error)}${advice}`,
      );
    }
  }

  private fromTrace({ action: type, picks }: PlainState, i: number): Known | undefined {
    if (type === undefined) return undefined;
    const action = withPicks({ type }, picks);
    if (this.own === undefined) return { action, isComplete: true };

    const { handlers } = this.binding.live;
    // A name such as Next or step says only that some step was taken.
    if (handlers?.names.includes(type) === false && /^(Next|step)$/.test(type)) return undefined;
    const names = this.parametersOf(type);
    const values = Array.isArray(action.parameters) ? action.parameters : [];
    if (names === undefined && (handlers === undefined || values.length === 0))
      return { action, isComplete: true };
    if (values.length > 0 && values.length !== names?.length)
      throw usageError(
        `${this.file.name} gives ${type} ${values.length} arguments without names in state ${i + 1}, but the binding's \`parameters\` has ${names?.length ?? 'no'} names for it`,
      );
    // A parameter may itself be called `parameters`, so the names come first.
    const named = withPicks(withPicks({ type }, this.namedArguments(type, picks)), picks);
    return { action: named, isComplete: (names ?? []).every((name) => fieldName(name) in named) };
  }

  private parametersOf(type: string): readonly string[] | undefined {
    const { parameters = {} } = this.own ?? {};
    return Object.hasOwn(parameters, type) ? parameters[type] : undefined;
  }

  /** The arguments that a trace records as a list, by the names that the binding gives them. */
  private namedArguments(type: string, { parameters: values = [] }: ItfRecord): ItfRecord {
    const names = this.parametersOf(type) ?? [];
    if (!isSequence(values) || values.length !== names.length) return {};
    return Object.fromEntries(values.map((value, n) => [names[n], value]));
  }

  /** The listed actions with the name and the parameters that a state records. */
  private instancesOf(
    { type }: Action,
    picks: ItfRecord,
    listed: readonly Action[],
  ): readonly Action[] {
    const { parameters = [], ...named } = picks;
    const [, ...names] = Object.keys(this.declared?.actions.find((one) => one.type === type) ?? {});
    const recorded = [
      ...(isSequence(parameters) ? parameters : []).map(
        (value, i) => [names[i] ?? '', value] as const,
      ),
      ...Object.entries(named).map(([name, value]) => [fieldName(name), value] as const),
    ];
    const agrees = (one: Action): boolean =>
      recorded.every(
        ([name, value]) =>
          one[name] === undefined || differences(value, one[name], name).length === 0,
      );
    return listed.filter((one) => one.type === type && agrees(one));
  }

  private unnamed(i: number, known: Known | undefined): TlaError {
    const { name, trace } = this.file;
    const what = known === undefined ? 'name' : `record the arguments of ${known.action.type},`;
    const advice = trace.vars.includes('mbt::actionTaken')
      ? ", or use a named action in each branch of Quint's step"
      : '';
    return usageError(
      `${name} does not ${what} the step to state ${i + 1}. Add \`actionOf\` or \`actions\` to the binding${advice}`,
    );
  }
}

/** Adds the picks for which an action has no field of its own. */
function withPicks(action: Action, picks: ItfRecord): Action {
  const fields = Object.entries(fieldsOf(picks)).map(
    ([name, value]) => [fieldName(name), value] as const,
  );
  return {
    ...action,
    ...Object.fromEntries(fields.filter(([name]) => !Object.hasOwn(action, name))),
  };
}

export function fieldsOf(record: ItfRecord): Fields {
  return requireFields(toJson(record, 'The trace'), 'The trace');
}
