/**
 * Checks the properties that a change has removed or edited, as they were, against the new
 * specification. Otherwise a change could delete the invariant that it breaks.
 *
 * Tests: test/conformance/workflows/review/former-properties.slow.test.ts.
 */
import {
  type CheckResult,
  checkModel,
  type Expr,
  type Model,
  type Named,
  Rewriter,
  simulateModel,
  withoutProperties,
} from '../../checker/index.ts';
import { attempt, groupBy, messageOf } from '../../support/index.ts';
import { type Bindings, modelIn, newModel, ownModelOf, withBoundsOf } from './bounds.ts';
import { stateLimit } from './graphs.ts';
import { type FormerProperty, type ModelJob, type OnProgress, TIME_IS_UP, TimeUp } from './job.ts';
import { violationIn } from './violation.ts';

type Outcome = Pick<FormerProperty, 'violated' | 'unchecked' | 'isTested'>;

/** @param states the size of the model, as far as the review has explored it */
export async function checkFormerProperties(
  job: ModelJob,
  { before, after }: Bindings,
  states: number,
  goOn: OnProgress,
): Promise<readonly FormerProperty[]> {
  const results: FormerProperty[] = [];
  for (const [model, properties] of groupBy(job.former, (one) => one.model)) {
    const ofModel = { ...job, model };
    const own = await newModel(job, after);
    const binding = await before();
    const check = (names: readonly string[]): Outcome => {
      try {
        const selected = modelIn([binding], ofModel);
        if (selected === undefined) throw new Error('the earlier version lacks its model');
        const old = ownModelOf(job.before.home, selected, own);
        // The property of a removed model may hold only for that model's constants.
        const inOldBounds = (): Model => withBoundsOf(job.before.home, selected, own);
        const now = model === job.model ? own : (attempt(inOldBounds) ?? own);
        const { walks } = modelIn([after], ofModel)?.model ?? selected.model;
        const limit = Math.min(job.maxStates, stateLimit(states));
        return outcomeOf(withFormer(now, old, names), walks, limit, goOn);
      } catch (error) {
        return { unchecked: error instanceof TimeUp ? TIME_IS_UP.message : messageOf(error) };
      }
    };

    // One search is enough if all of them hold.
    const together = check(properties.map(({ name }) => name));
    const isDecided = properties.length === 1 || !(together.violated ?? together.unchecked);
    for (const one of properties)
      results.push({ ...one, ...(isDecided ? together : check([one.name])) });
  }
  return results;
}

/** The new specification with some old properties in place of its own. */
function withFormer(now: Model, old: Model, names: readonly string[]): Model {
  const rewriter = new Rewriter((x) => counterpartOf(x, old, now));
  const isWanted = ({ name }: { readonly name: string }): boolean => names.includes(name);
  const moved = (all: readonly Named[]): readonly Named[] =>
    all.filter(isWanted).map((one) => ({ ...one, x: rewriter.expression(one.x) }));
  const liveness = moved(old.liveness);
  return {
    ...withoutProperties(now),
    values: new Map([...old.values, ...now.values]),
    postconditions: [],
    invariants: moved(old.invariants),
    impliedInits: moved(old.impliedInits),
    impliedActions: old.impliedActions.filter(isWanted).map(({ name, action, sub }) => ({
      name,
      action: rewriter.expression(action),
      sub: rewriter.expression(sub),
    })),
    liveness,
    // A symmetry or a view may merge states that an old property tells apart.
    symmetry: old.symmetry && liveness.length === 0 ? now.symmetry : undefined,
    view: old.view && now.view,
  };
}

/**
 * An old formula keeps its own definitions, but reads the variables and the declared constants of
 * the new model.
 * @throws Error if a variable is gone
 */
function counterpartOf(x: Expr, old: Model, now: Model): Expr | undefined {
  const { loc } = x;
  if (x.k === 'ref' && x.sym.k === 'var' && old.module.variables.includes(x.sym)) {
    const { name } = x.sym;
    const sym = now.module.variables.find((one) => one.name === name);
    if (sym === undefined) throw new Error(`the variable ${name} is gone`);
    return { k: 'ref', sym, loc };
  }

  const used = x.replaces ?? (x.k === 'ref' ? x.sym : undefined);
  const isDeclared = used?.k === 'const' && used.arity === 0 && old.module.constants.includes(used);
  const sym = isDeclared ? now.module.lookup(used.name) : undefined;
  if (sym?.k === 'const') return { k: 'ref', sym, loc };
  return sym?.k === 'op' && sym.params.length === 0
    ? { k: 'call', op: sym, args: [], loc }
    : undefined;
}

/** @throws TimeUp, TlaError */
function outcomeOf(
  model: Model,
  walks: { readonly count: number; readonly depth: number } | undefined,
  maxStates: number,
  goOn: OnProgress,
): Outcome {
  const options = {
    checkDeadlock: false,
    onProgress({ distinct }: { readonly distinct: number }): void {
      if (!goOn(distinct)) throw new TimeUp();
    },
  };
  const searched = checkModel(model, { ...options, maxStates });
  const needsWalks = searched.verdict === 'incomplete' && model.liveness.length === 0;
  if (walks === undefined || !needsWalks) return judged(model, searched);

  const { count: runs, depth } = walks;
  return {
    isTested: true,
    ...judged(model, simulateModel(model, { ...options, runs, depth, seed: 1 })),
  };
}

function judged(model: Model, result: CheckResult): Outcome {
  const { verdict, message } = result;
  if (verdict === 'ok') return {};
  if (verdict === 'safety' || verdict === 'liveness')
    return { violated: violationIn(model, result) };
  return { unchecked: message ?? `its check ended with the verdict "${verdict}"` };
}
