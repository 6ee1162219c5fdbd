/**
 * Matches the calls of pure code with the choices of the specification.
 *
 * In `Cancel == \E job \in queued : ...`, all calls are bound to one step, and the comparison of a
 * pair only shows that both sides have the same set of results. Code that cancels the wrong job has
 * that set too. So a field of a call that has the name of a choice must give that choice's result.
 * If the fields do not tell the results apart, the action is the gap `unmatched`.
 *
 * Matching evaluates the action a second time. If the binding accepts the gap, that work ends with
 * the first example, which shows that the acceptance is needed.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { attempt, getOrCompute, listOf } from '../../support/index.ts';
import type { Caveat, Limit } from '../notes/caveats.ts';
import type { Unchecked } from '../notes/notes.ts';
import { isSameState, type SpecState } from './collector.ts';
import { type Label, type Labels, STUTTER } from './labels.ts';
import { fits } from './matcher.ts';
import type { CodeSuccessor, Pair } from './paired-states.ts';
import { toJson } from './to-json.ts';
import { fieldName, type Witnessed, type Witnesses } from './witnesses.ts';

/** The results that the specification has for the fields of one call. */
export interface ToldChoice {
  readonly fields: readonly string[];
  readonly results: readonly (readonly number[])[];
  /** False if the results come only from branches of the action that lack some of the choices. */
  readonly hasAllFields: boolean;
}

/** What is known about the calls that are bound to one step, or to one sequence of steps. */
interface Calls {
  /** Whether each field has the name of a choice. */
  readonly isChoice: Map<string, boolean>;
  /** The last list of successors that had such a call, and the different results of the calls. */
  successors: object | undefined;
  results: SpecState[];
  /** The last such list in which a call has matched its choice. */
  matchedIn?: object;
}

type Told<S, A> = {
  readonly kind: 'code-only';
  readonly successor: CodeSuccessor<S, A>;
  readonly told: ToldChoice;
};

interface Calling<S, A> extends Labels {
  readonly traits: { readonly listsActions: boolean };
  witnesses(): Witnesses;
  callOf(successor: CodeSuccessor<S, A>): A | undefined;
}

/** With `isSample`, one in this many pairs is matched. */
const SAMPLE = 32;

const SAMPLED: Limit = {
  kind: 'weakness',
  id: 'sampledChoices',
  text: 'each call was matched with its own choice only in a sample of the states',
};

export class ToldChoices<S, A extends Tagged> {
  /** Set for Lockstep's own protocols, whose many models would take a quarter longer. */
  private isSample = false;
  /** True once a call has named a choice. */
  private hasMatched = false;
  private readonly labels: Calling<S, A>;
  private readonly accepted: ReadonlySet<string>;
  /** For each type of action whose results could not be told apart, the reason. */
  private readonly unmatched: Map<string, string> = new Map();
  private readonly calls: Map<Label, Calls> = new Map();

  constructor(labels: Calling<S, A>, accepted: readonly string[] = []) {
    this.labels = labels;
    this.accepted = new Set(accepted);
  }

  /** From now on, matches the choices in only a sample of the states. */
  sample(): void {
    this.isSample = true;
  }

  caveats(): readonly Caveat[] {
    const gaps = [...this.unmatched].map(
      ([name, reason]): Unchecked => ({
        of: 'unmatched',
        name,
        text: `that each call of ${name} gives the result of its own choice${this.accepted.has(name) ? '' : reason}`,
      }),
    );
    return this.isSample && this.hasMatched ? [...gaps, SAMPLED] : gaps;
  }

  /**
   * @param successors the code's steps from a pair, all of which the specification allows
   * @returns the first call that has the result of another choice
   */
  mismatchIn(from: Pair<S>, all: readonly CodeSuccessor<S, A>[]): Told<S, A> | undefined {
    if (this.isSample && from.fpA % SAMPLE !== 0) return undefined;

    const successors = all.filter((successor) => this.labels.callOf(successor) !== undefined);
    this.collectResults(successors);

    const strays: Told<S, A>[] = [];
    for (const successor of successors) {
      const { claim, label } = successor;
      const action = this.callIn(successor);
      const calls = this.callsOf(claim);
      if (this.accepted.has(action.type) && this.unmatched.has(action.type)) continue;

      const told = label === STUTTER ? undefined : this.toldBy(from, successor);
      if (told !== undefined && !allows(told, successor)) {
        const mismatch = { kind: 'code-only', successor, told } as const;
        if (!told.hasAllFields) strays.push(mismatch);
        else if (!this.excuses(action)) return mismatch;
        continue;
      }

      if (told?.hasAllFields) calls.matchedIn = successors;
      const possible = told ? calls.results.filter((one) => allows(told, one)) : calls.results;
      if (possible.length > 1) this.unmatched.set(action.type, unnamed(claim));
    }
    return strays.find(
      (stray) => this.isWrong(stray, successors) && !this.excuses(this.callIn(stray.successor)),
    );
  }

  /** A field may have the name of a choice by accident, so an acceptance covers a wrong result. */
  private excuses({ type }: A): boolean {
    if (this.accepted.has(type)) this.unmatched.set(type, '');
    return this.accepted.has(type);
  }

  private collectResults(successors: readonly CodeSuccessor<S, A>[]): void {
    for (const successor of successors) {
      const calls = this.callsOf(successor.claim);
      if (calls.successors !== successors) calls.results = [];
      calls.successors = successors;
      if (!calls.results.some((one) => isSameState(one, successor))) calls.results.push(successor);
    }
  }

  /**
   * Judges a call whose fields fit no choice. They may only have another form, as when a message
   * has a further field. That cannot be so for a name or a number if other calls have matched.
   */
  private isWrong({ successor, told }: Told<S, A>, successors: object): boolean {
    const { claim } = successor;
    const action = this.callIn(successor);
    const { matchedIn, results } = this.callsOf(claim);
    const isScalar = told.fields.every((name) => typeof Reflect.get(action, name) !== 'object');
    if (isScalar && matchedIn === successors) return true;

    // A step with a single result has nothing to swap, but its event may still be the wrong one.
    if (
      results.length > 1 ||
      matchedIn !== undefined ||
      (isScalar && !this.labels.traits.listsActions)
    )
      this.unmatched.set(action.type, otherForm(told));
    return false;
  }

  private callIn(successor: CodeSuccessor<S, A>): A {
    return this.labels.callOf(successor) ?? successor.action;
  }

  private callsOf(claim: Label): Calls {
    return getOrCompute(this.calls, claim, noCalls);
  }

  /** Undefined if no field of the call has the name of a choice. */
  private toldBy(from: Pair<S>, successor: CodeSuccessor<S, A>): ToldChoice | undefined {
    const { claim } = successor;
    const action = this.callIn(successor);
    const fields = Object.keys(action).filter((name) => this.namesChoice(claim, name));
    const step = fields.length === 0 ? undefined : this.labels.action(claim.label);
    if (step === undefined) return undefined;

    this.hasMatched = true;
    const { heap } = this.labels.program.model;
    const given = fields.map((name) => attempt(() => toJson(Reflect.get(action, name), name)));
    const agrees = ({ values }: Witnessed): boolean =>
      values.every(
        (value, i) =>
          value === undefined ||
          (i < fields.length
            ? fits(heap, given[i], value)
            : value === step.parameters[i - fields.length]?.value),
      );
    const names = [...fields, ...step.parameters.map(({ name }) => fieldName(name))];
    const all = this.labels.witnesses().of(from.values, step.name, names);
    if (all === undefined) return undefined;
    const fitting = all.filter(agrees);
    return {
      fields,
      results: fitting.map(({ state }) => state),
      hasAllFields: fitting.some(({ values }) => fields.every((_, i) => values[i] !== undefined)),
    };
  }

  /** The label of a step already has its parameters, and a sequence of steps is not matched. */
  private namesChoice(claim: Label, field: string): boolean {
    return getOrCompute(this.callsOf(claim).isChoice, field, () => {
      const step = this.labels.action(claim.label);
      return (
        step?.parameters.every(({ name }) => fieldName(name) !== field) === true &&
        this.labels.witnesses().binds(step.name, field)
      );
    });
  }
}

function noCalls(): Calls {
  return { isChoice: new Map([['type', false]]), successors: undefined, results: [] };
}

function unnamed({ steps }: Label): string {
  return steps.length > 1
    ? ', because calls with different results are bound to the same sequence of steps'
    : ', because no field tells the calls apart. Give the field the name that \\E has in the specification';
}

function otherForm({ fields }: ToldChoice): string {
  return `, because the specification has no choice with the call's ${listOf(fields)}. Give the field the same form as there`;
}

function allows({ results }: ToldChoice, { values }: SpecState): boolean {
  return results.some((result) => result.every((value, i) => value === values[i]));
}
