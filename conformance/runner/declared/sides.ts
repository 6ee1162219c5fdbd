/** The two sides of `anyBinding`, which declares the variables and the steps of pure code. */

import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import type { ActionLabel, Program } from '../../checker/index.ts';
import { truncate } from '../../support/index.ts';
import { callText } from '../compare/action-text.ts';
import { type Binding, titleOf } from '../compare/binding.ts';
import { BindingError, type BindingProblem } from '../compare/binding-problem.ts';
import { type Coroutine, done } from '../compare/coroutine.ts';
import { Departures } from '../compare/departures.ts';
import { Duplicates } from '../compare/duplicates.ts';
import type { Described, PathStep } from '../compare/findings.ts';
import { miscalled, resultProblems } from '../compare/fit.ts';
import { STUTTER } from '../compare/labels.ts';
import { actionOf, type Mismatch } from '../compare/mismatch.ts';
import type { IsKnown, PairCheck } from '../compare/pair.ts';
import type { CodeSuccessor } from '../compare/paired-states.ts';
import type { Dispute, Sides, Traits } from '../compare/sides.ts';
import { Skippable } from '../compare/skippable.ts';
import { ifInputReturned, isOfOneStep, stepReport } from '../compare/step-report.ts';
import { constantReader, createTla } from '../compare/tla.ts';
import { ToldChoices } from '../compare/told-choices.ts';
import { Comparison } from '../mapped/identical.ts';
import { RefinementCheck } from '../mapped/refines.ts';
import { sequenceReport } from '../mapped/reports.ts';
import { MappedSides, type Mapping } from '../mapped/sides.ts';
import type { Caveat } from '../notes/caveats.ts';
import { helperOf } from './helpers.ts';

/** An action's fields are truncated to this many characters. */
const FIELD_LENGTH = 60;

/** @throws BindingError if the binding is malformed */
function mappingOf<S, A extends Tagged>(
  { model }: Program,
  binding: Binding<S, A>,
  replaced: CodeModel<S, A> | undefined,
): Mapping<S, A> {
  const title = titleOf(binding);
  const constant = constantReader(model);
  const code = replaced ?? binding.code(constant);
  const duplicates = new Duplicates<S>();
  const tla = createTla(model.heap, (extra) => duplicates.isFault(extra));
  const refinement = binding.refinement(tla, constant);
  const missing = [...resultProblems('code', code), ...resultProblems('refinement', refinement)];
  if (missing.length > 0) throw new BindingError(title, missing);

  const relation = binding.relation ?? 'identical';
  return { title, relation, code, refinement, duplicates, written: binding.refinement };
}

export class DeclaredSides<S, A extends Tagged> extends MappedSides<S, A> implements Sides<S, A> {
  readonly traits: Traits;
  readonly departures: Departures;
  readonly told: ToldChoices<S, A>;
  readonly choices: undefined = undefined;
  /** Set if the binding lists its required steps. */
  private readonly skippable: Skippable | undefined;
  private readonly binding: Binding<S, A>;

  /**
   * @param code replaces the binding's code
   * @throws BindingError
   */
  constructor(program: Program, binding: Binding<S, A>, code?: CodeModel<S, A>) {
    super(program, mappingOf(program, binding, code));
    const refines = this.relation === 'refines';
    this.traits = {
      hasOpaqueStates: false,
      hasPlainActions: true,
      listsActions: true,
      omitsIdleSteps: false,
      mayHideCounters: false,
      mayChoose: refines,
      mayChooseStart: refines,
      countsActions: refines,
    };
    this.binding = binding;
    this.told = new ToldChoices(this, binding.accept?.unmatched);
    const listsRequired = refines && this.refinement.owed !== undefined;
    this.skippable = listsRequired ? new Skippable('owed') : undefined;
    this.departures = new Departures(this, titleOf(binding), binding.accept);
  }

  prepare(): Coroutine<void> {
    return done();
  }

  isPrepared(): boolean {
    return true;
  }

  pairCheck(isKnown?: IsKnown<S>): PairCheck<S, A> {
    return this.relation === 'identical'
      ? new Comparison(this, isKnown)
      : new RefinementCheck(this, { skippable: this.skippable });
  }

  aliasesOf(label: number): readonly ActionLabel[] {
    const action = this.action(label);
    return action === undefined ? [] : [action];
  }

  callOf({ action }: CodeSuccessor<S, A>): A {
    return action;
  }

  /**
   * Returns the code's actions with this label, enabled or not. It uses a fresh model, because a
   * model that has already run may omit actions that it knows to be disabled.
   */
  actionsOf(label: number, state: S): readonly A[] {
    const code = this.binding.code(constantReader(this.program.model));
    return [...code.actions(state)].filter(
      (action) => this.labelFor(action, state).label === label,
    );
  }

  actionText(action: A): string {
    const fields = Object.entries(action).filter(([name]) => name !== 'type');
    const texts = fields.map(([, value]) => {
      const text =
        typeof value === 'object'
          ? JSON.stringify(value, (_, x) => (typeof x === 'bigint' ? String(x) : x))
          : String(value);
      return truncate(text, FIELD_LENGTH);
    });
    return callText(action.type, texts);
  }

  /** With the relation `refines`: `Vote(n1) = RaiseTerm(n1, 2); Grant(n1)`. */
  describe({ action, label, claim }: CodeSuccessor<S, A>): Pick<PathStep, 'label'> {
    if (this.relation === 'identical')
      return { label: label === STUTTER ? action.type : this.labelText(label) };
    const text = this.actionText(action);
    return { label: label === STUTTER ? text : `${text} = ${claim.text}` };
  }

  explain(dispute: Dispute<S, A>, m: Mismatch<S, A>): Described {
    const { pair } = dispute;
    this.refuseClaims(dispute);
    const helper = helperOf(this, pair, m);
    const notes = ifInputReturned(pair, m);
    return {
      ...(isOfOneStep(m) ? stepReport(this, dispute, m) : sequenceReport(this, pair, m)),
      ...(notes.length > 0 && { notes }),
      ...(helper && { helper }),
    };
  }

  /** @throws BindingError if the binding has caused the mismatches */
  private refuseClaims({ pair: from, mismatches, successors }: Dispute<S, A>): void {
    const { bound, program } = this;
    this.purity.verify(from);
    const actions = [
      ...successors.map((c) => c.action),
      ...mismatches.flatMap((m) => actionOf(m) ?? []),
    ];
    this.throwIfAny([
      ...actions.flatMap((action) => bound.wrong(action, from.state)),
      ...mismatches.flatMap((m) =>
        m.kind === 'spec-only' && m.departure === undefined
          ? bound.unbound(program.instances[m.instance]?.name ?? '')
          : [],
      ),
    ]);
  }

  caveats(): readonly Caveat[] {
    return [
      ...this.told.caveats(),
      ...(this.skippable?.unchecked() ?? []),
      ...this.departures.unchecked(),
    ];
  }

  warnings(): readonly BindingProblem[] {
    try {
      const [state] = this.code.init();
      const actions = state === undefined ? [] : [...this.code.actions(state)];
      return [
        ...this.bound.warnings(state, actions, this.relation === 'refines'),
        ...this.helperWarnings(state, actions),
      ];
    } catch {
      // The check itself reports exceptions in the code.
      return [];
    }
  }

  private helperWarnings(state: S | undefined, actions: readonly A[]): readonly BindingProblem[] {
    if (state === undefined) return [];
    return Object.entries(this.refinement.helpers ?? {}).flatMap(([name, asks]) => {
      const wrong = actions
        .flatMap((action) => asks(state, action))
        .map((call) => miscalled(this.program, name, call));
      const text = wrong.find((found) => found !== undefined);
      return text === undefined
        ? []
        : [{ at: ['refinement', 'helpers', name], text: `helpers.${name}: ${text}` }];
    });
  }
}
