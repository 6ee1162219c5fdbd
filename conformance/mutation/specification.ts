/** Mutates a specification by deleting the guards of its actions, one at a time. One of its properties should then be violated. */
import type { Loc, Model } from '../checker/index.ts';
import { compileProgram, plainLayout, type X } from '../checker/internal.ts';
import { GuardEditor, type Limits, NO_VALUE, OriginalStates, type WithoutGuard } from './forbidden-steps.ts';
import { fingerprint } from './generate.ts';
import type { MutantReport } from './verdict.ts';

/** A guard that can be deleted. */
export interface DeletedGuard {
  /** The name of the definition and a hash of the guard. The id stays the same until the guard changes. */
  readonly id: string;
  readonly title: string;
  /** The text of the guard on one line. */
  readonly guard: string;
  /** `file:line:col`. */
  readonly at: string;
  readonly file: string;
  readonly line: number;
  readonly lastLine: number;
  /** The guard only tests a constant, such as the set of servers that may crash. Deleting it is the same as enlarging the constant. */
  readonly isBound: boolean;
  /** Other guards imply this one, for the reason in `why`. Deleting it must not add any step. */
  readonly control?: boolean;
  readonly why?: string;
  /** Explains why no property is violated although deleting the guard adds steps. */
  readonly reason?: string;
}

/** A model of the specification. It is loaded only when it is needed. */
export interface GuardedModel {
  readonly name: string;
  load(): Promise<Model>;
}

export interface DeletionOptions {
  /** Each guard is deleted in these models, in order, until a property is violated. */
  readonly models: readonly GuardedModel[];
  /** The number of new states to explore per guard, summed over all models. The quick first pass does not count. */
  readonly maxStates: number;
  onProgress(text: string, states: number): void;
  /** Polled during the search. */
  interrupted(): boolean;
  onReport(report: MutantReport): void;
}

/** Returns the guards that a model's actions have in one module, in source order. */
export function deletedGuards(model: Model, module: string): readonly DeletedGuard[] {
  const { next } = model;
  if (next === undefined) return [];
  const plain = plainLayout(model.module);
  const actions = compileProgram(model, plain, { coverage: true }).coverage() ?? [];
  const texts = new Map(actions.flatMap((a) => a.guards).flatMap((g) => (g.kind === 'guard' ? [[g.at, g.text]] : [])));
  const found = [...texts].flatMap(([at, text]) => {
    const editor = new GuardEditor(model, { at, instead: (x) => x, alone: true });
    editor.edit(next.x, next.name);
    const { found } = editor;
    if (found === undefined || !isOf(found.x.loc, module)) return [];
    return [{ at, text, within: found.within, loc: found.x.loc, isBound: isBound(found.x) }];
  });
  const seen = new Map<string, number>();
  return found
    .sort((a, b) => a.loc.line - b.loc.line || a.loc.col - b.loc.col)
    .map(({ at, text, within, loc, isBound }) => {
      const what = `${module}\n${within}\n${text}`;
      const nth = seen.get(what) ?? 0;
      seen.set(what, nth + 1);
      const id = `${within}-${fingerprint(`${what}\n${nth}`)}`;
      const place = { file: loc.source.path, line: loc.line, lastLine: loc.endLine };
      return { id, title: `${within} without ${text}`, guard: text, at, isBound, ...place };
    });
}

/** Returns whether a guard has the form `Constant`, `x \in Constant` or `x \in Constant[y]`. */
function isBound(guard: X): boolean {
  const isConstant = (x: X): boolean => (x.k === 'fcnApply' ? isConstant(x.fn) : x.k === 'ref' && x.sym.k === 'const');
  const set = guard.k === 'prim' && guard.op === '\\in' ? guard.args[1] : guard;
  return set !== undefined && isConstant(set);
}

function isOf({ source }: Loc, module: string): boolean {
  return source.path.split(/[/\\]/).at(-1) === `${module}.tla`;
}

/** Aborts a search after an interruption. */
class Interrupted extends Error {}

/** The number of new states per model in the first pass. Most deletions violate a property early, so a quick pass saves time. */
const FIRST_PASS_STATES = 200;

/** The fraction of `maxStates` for a guard whose result is already known and only needs confirming. */
const CONFIRMATION_FRACTION = 0.1;

function maxStatesOf({ guard: { control, reason, isBound } }: GuardResults, { maxStates }: DeletionOptions): number {
  return control === true || reason !== undefined || isBound ? maxStates * CONFIRMATION_FRACTION : maxStates;
}

/** Deletes each guard in one model after another. An interruption leaves the remaining guards undecided. @throws NotOriginal, TlaError */
export async function judgeDeletions(guards: readonly DeletedGuard[], options: DeletionOptions): Promise<readonly MutantReport[]> {
  const judged = guards.map((guard) => new GuardResults(guard));
  try {
    for (const model of options.models) await judgeIn(model, judged, () => Math.min(FIRST_PASS_STATES, options.maxStates), options);
    for (const mutant of judged) mutant.startSecondPass();
    for (const model of options.models) await judgeIn(model, judged, (mutant) => maxStatesOf(mutant, options) - mutant.spent, options);
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    return judged.map((mutant) => (mutant.isDecided ? mutant.report() : mutant.undecided()));
  }
  for (const mutant of judged) if (!mutant.isViolated) options.onReport(mutant.report());
  return judged.map((mutant) => mutant.report());
}

async function judgeIn(
  { name, load }: GuardedModel,
  judged: readonly GuardResults[],
  left: (mutant: GuardResults) => number,
  options: DeletionOptions,
): Promise<void> {
  const open = judged.filter((mutant) => mutant.isOpen(name) && left(mutant) > 0);
  if (open.length === 0) return;
  const mutants = new Map(open.map((mutant) => [mutant.guard.at, mutant]));
  const watch: Limits['watch'] = (states, at) => {
    if (options.interrupted()) throw new Interrupted();
    options.onProgress(`${mutants.get(at ?? '')?.guard.id ?? 'all guards'} in ${name}`, states);
  };
  const original = new OriginalStates(await load(), [...mutants.keys()], watch);
  const maxStates = (at: string): number => {
    const mutant = mutants.get(at);
    return mutant === undefined ? 0 : left(mutant);
  };
  for (const [at, find] of original.without({ maxStates, watch })) {
    const started = performance.now();
    const mutant = mutants.get(at);
    mutant?.add(name, find(), (performance.now() - started) / 1000);
    if (mutant?.isViolated === true) options.onReport(mutant.report());
  }
}

/** Collects the results of the models for one guard. */
class GuardResults {
  readonly guard: DeletedGuard;
  private readonly found: Map<string, WithoutGuard> = new Map();
  /** The number of new states in searches that reached their limit. */
  spent = 0;
  private isSettled = false;
  private seconds = 0;

  constructor(guard: DeletedGuard) {
    this.guard = guard;
  }

  get isViolated(): boolean {
    return this.worst()[1].k === 'violated';
  }

  get isDecided(): boolean {
    return this.isViolated || this.isSettled;
  }

  /** Returns whether the guard still needs to be checked in a model. */
  isOpen(model: string): boolean {
    const k = this.found.get(model)?.k;
    return !this.isViolated && !this.isSettled && (k === undefined || k === 'limit');
  }

  /** Starts the second pass. An evaluation error settles the guard if the first pass found no violated property. */
  startSecondPass(): void {
    this.spent = 0;
    this.isSettled = this.worst()[1].k === 'error';
  }

  add(model: string, found: WithoutGuard, seconds: number): void {
    this.seconds += seconds;
    this.found.set(model, found);
    if (found.k === 'limit') this.spent += found.states;
  }

  /** Returns the most significant result and its model. */
  private worst(): readonly [model: string, found: WithoutGuard] {
    const rank = ([, { k }]: readonly [string, WithoutGuard]): number => BY_SIGNIFICANCE.indexOf(k);
    return [...this.found].reduce((a, b) => (rank(b) > rank(a) ? b : a), ['', { k: 'absent' }]);
  }

  report(): MutantReport {
    const { id, title, reason, control = false, isBound } = this.guard;
    const { seconds } = this;
    const [model, found] = this.worst();
    const models = found.k === 'violated' ? [model] : [...this.found].flatMap(([name, { k }]) => (k === 'absent' ? [] : [name]));
    const states = [...this.found.values()].reduce((sum, one) => sum + ('states' in one ? one.states : 0), 0);
    const common = { id, title, control, models, states, seconds, violation: undefined, message: undefined };
    const known = reason === undefined ? common : { ...common, reason };
    if (found.k === 'violated') {
      const violation = { property: found.by, depth: found.depth };
      return { ...known, verdict: 'killed', by: found.by, depth: found.depth, violation };
    }
    if (found.k === 'error') return { ...known, verdict: 'killed', by: NO_VALUE, depth: found.depth, message: found.by };
    if (isBound) return { ...common, verdict: 'equivalent', by: 'it only tests a constant', depth: undefined };
    const isSame = found.k === 'idle' || found.k === 'same';
    return { ...known, verdict: control && isSame ? 'equivalent' : 'survived', by: BY[found.k], depth: undefined };
  }

  undecided(): MutantReport {
    const report = this.report();
    return { ...report, verdict: 'incomplete', by: undefined, depth: undefined, message: `interrupted; so far: ${report.by}` };
  }
}

const BY_SIGNIFICANCE: readonly WithoutGuard['k'][] = ['absent', 'idle', 'same', 'unnoticed', 'limit', 'error', 'violated'];

const BY: Readonly<Record<'absent' | 'idle' | 'same' | 'unnoticed' | 'limit', string>> = {
  absent: 'no model uses it',
  idle: 'it is never the only false guard in any model',
  same: 'deleting it adds no new step',
  unnoticed: 'deleting it adds steps, but they violate no property',
  limit: 'deleting it adds steps, but they violate no property in the explored states',
};
