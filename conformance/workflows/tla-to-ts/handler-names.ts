/**
 * Chooses the definitions that get a handler. A binding may handle any definition on the way from
 * Next to a step. This takes the outermost one that is not a mere list of other actions, because
 * that is the operation that a caller of the code knows.
 */
import type { ActionInstance, Expr, Program } from '../../checker/index.ts';
import { isOverEmptySet, possibleLabels } from '../../runner/index.ts';
import { alternatives, callee } from './choices.ts';

/** The action instances, with the names and parameters that their handlers get. */
export function handledInstances({ instances, model }: Program): readonly ActionInstance[] {
  const paths = possibleLabels(instances);
  const groups = groupsIn(model.next?.x);
  // A definition with an unnamed part needs a handler, which then gets its other parts too.
  for (const path of paths) groups.delete(path.at(-1)?.name ?? '');
  const named = instances.map((instance, i) => {
    const { name, parameters } = paths[i]?.find((label) => !groups.has(label.name)) ?? instance;
    return { ...instance, name, parameters };
  });
  return withKnownParameters(named);
}

/** Leaves out an instance over an empty set if another instance shows the action's parameters. */
export function withKnownParameters(all: readonly ActionInstance[]): readonly ActionInstance[] {
  const withSteps = new Set(
    all.filter((instance) => !isOverEmptySet(instance)).map(({ name }) => name),
  );
  return all.filter((instance) => !isOverEmptySet(instance) || !withSteps.has(instance.name));
}

/**
 * The definitions below `next` that list alternatives. This reads the text, so that the size of a
 * constant set cannot change a name.
 */
function groupsIn(next: Expr | undefined): Set<string> {
  const calledBy = (body: Expr | undefined) =>
    body === undefined ? [] : alternatives(body, []).flatMap(({ x }) => callee(x) ?? []);
  const definitions = new Set(calledBy(next));
  for (const { body } of definitions) for (const op of calledBy(body)) definitions.add(op);
  return new Set([...definitions].filter(({ body }) => isGroup(body)).map(({ name }) => name));
}

/** True for a disjunction or an \E, and for a call that only passes its parameters on to one. */
function isGroup(body: Expr | undefined): boolean {
  if (body === undefined) return false;
  if (alternatives(body, [])[0]?.x !== body) return true;
  const op = callee(body);
  return (
    body.k === 'call' &&
    !op?.recursive &&
    body.args.every((a) => a.k === 'ref' && a.sym.k === 'param') &&
    isGroup(op?.body)
  );
}
