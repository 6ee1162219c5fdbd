/**
 * Disguises that move a term into a definition: in the same module, in a LET, in an extended
 * module, or behind a subexpression name.
 */
import { pick, shuffled } from './chance.ts';
import { mirrored } from './mutants.ts';
import { hasSteps, isStep, matched, partsFor, withOperators } from './parts.ts';
import {
  applied,
  aside,
  asValue,
  bind,
  type Known,
  type Module,
  type Part,
  type Scope,
  take,
  topOf,
} from './scope.ts';
import { partsOf, type Term } from './terms.ts';
import type { Disguise, Site } from './writer.ts';

/**
 * Defines a term with the given parameters.
 * @returns the name to call, or undefined if it cannot
 */
export type Definer = (site: Site, parts: readonly Part[]) => string | undefined;

/** Chooses the parameters for a definition that can use the `visible` names. */
export function chosenParts({ writer, term, scope, tape }: Site, visible: Known): readonly Part[] {
  const canPass = (part: Term, parent: Term): boolean => {
    // SANY misses some level errors that come through an argument.
    if (part.level > 1 && !writer.style.canOverride) return false;
    if (
      isStep(part) ||
      (part.level === 2 && parent.level === 3 && parent.op !== 'WF' && parent.op !== 'SF')
    )
      return false;
    // TLC takes a temporal formula as an operator, but not as a value.
    return (
      part.level < 3 ||
      writer.style.isBeyondTlc ||
      (parent === term && term.binds !== undefined && part.free.includes(term.binds))
    );
  };
  const wanted = tape.of<(part: Term, parent: Term) => boolean>([
    () => false,
    (_, parent) => parent === term,
    (part, parent) => parent === term && (term.binds === undefined || part.type === 'boolean'),
    (part) => part.op === 'variable',
    (part) => part.op === 'variable' || part.level === 0,
    () => tape.rarely(5),
  ]);
  if (term.type === 'tuple' || (term.level === 3 && writer.style.isForOldTlc))
    return partsFor(term, scope, visible);
  // On its way to `[][A]_v`, TLC follows few arguments, and none within an instance.
  if (hasSteps(term) && !writer.style.isBeyondTlc) {
    const isSimple = (part: Term): boolean =>
      part.type !== 'boolean' && part.free.length === 0 && part.level < 2;
    return partsFor(
      term,
      scope,
      visible,
      (part, parent) => !scope.isInInstance && isSimple(part) && wanted(part, parent),
    );
  }
  const parts = partsFor(
    term,
    scope,
    visible,
    (part, parent) => canPass(part, parent) && wanted(part, parent),
  );
  return shuffled(tape, withOperators(parts, scope, tape));
}

/**
 * Makes a disguise that calls a new definition, which later terms of the same shape may call too.
 */
export function calling(
  define: Definer,
  visibleOf: (site: Site) => Known = ({ scope }) => scope.module.declared,
): Disguise {
  return (site) => {
    const { writer, term, scope } = site;
    const parts = chosenParts(site, visibleOf(site));
    if (parts.length > 0 && term.level === 3 && writer.style.isForOldTlc) return undefined;
    if (parts.length > 0 && scope.isInInstance && hasSteps(term) && !writer.style.isBeyondTlc)
      return undefined;
    const { specifics } = writer;
    const name = define(site, parts);
    if (name === undefined) return undefined;
    if (specifics === writer.specifics && term.args.length > 0)
      scope.module.templates.push({ name, term, parts, assigns: scope.assigns });
    return writer.call(name, parts, scope);
  };
}

/**
 * A definition that only quantifies its argument. It fits many terms, and even those within itself.
 */
export const quantifying: Disguise = (site) => {
  const { writer, term, scope, tape } = site;
  const { module } = scope;
  if (term.level < 3 || term.binds === undefined || writer.style.isForOldTlc || scope.isInInstance)
    return undefined;
  const again = calledAgain(site);
  if (again !== undefined) return again;
  const [set, body] = term.args;
  if (tape.rarely(3) || body?.free.includes(term.binds) !== true) return undefined;
  const isSetPassed = tape.rarely(2);
  const parts = partsFor(
    term,
    scope,
    module.declared,
    (part) => part === body || (part === set && isSetPassed),
  );
  const name = addDefinition(site, module, module.fresh('D'), parts, (inner) =>
    writer.plainly([term], inner).join(),
  );
  module.templates.push({ name, term, parts, assigns: true });
  return writer.call(name, parts, scope);
};

/** Calls a definition again, with other arguments. */
export const calledAgain: Disguise = ({ writer, term, scope }) => {
  for (const template of scope.module.templates) {
    const parts = matched(template, term, scope, scope.module.declared);
    if (parts !== undefined) return writer.call(template.name, parts, scope);
  }
  return undefined;
};

/** Adds `name(parts) == body` to a module. */
export function addDefinition(
  site: Site,
  module: Module,
  name: string,
  parts: readonly Part[],
  body?: (scope: Scope) => string,
): string {
  const [parameters, inner] = bind(topOf(module, site.scope), parts);
  const text = body?.(inner) ?? site.writer.body(site.term, inner);
  module.units.push(
    `${name.startsWith('L') ? 'LOCAL ' : ''}${applied(name, parameters)} == ${text}`,
  );
  return name;
}

export const definition: Definer = (site, parts) => {
  const { module } = site.scope;
  return addDefinition(site, module, module.fresh(site.tape.rarely(3) ? 'L' : 'D'), parts);
};

/** Calls the one definition that a module has for an action. */
export const namedAction: Disguise = (site) => {
  const { writer, term, scope } = site;
  const { module } = scope;
  const parts = partsFor(term, scope, module.declared);
  const key = [term, ...parts.map((part) => part.term)].map(({ text }) => text).join();
  const { specifics } = writer;
  const at = { ...site, scope: { ...scope, assigns: true } };
  const name =
    module.actions.get(key) ??
    addDefinition(at, module, module.fresh('D'), parts, (inner) => writer.outermost(term, inner));
  if (specifics === writer.specifics) module.actions.set(key, name);
  return writer.call(name, parts, scope);
};

/** What a new module of the family can use. */
export const extensible = ({ scope }: Site): Known =>
  scope.module.family.base?.declared ?? new Map();

export const inExtendedModule: Definer = (site, parts) => {
  const { writer, scope, tape, term } = site;
  const { family, declared } = scope.module;
  const visible = declared.size === 0 ? declared : extensible(site);
  if (
    partsFor(term, { ...scope, known: bind(topOf(scope.module, scope), parts)[1].known }, visible)
      .length > parts.length
  )
    return undefined;
  const module = writer.module(family, visible);
  const name = addDefinition(site, module, module.fresh('D'), parts);
  // Two modules of a diamond also extend each other.
  for (const other of scope.module.extensions)
    if (other.declared.size === visible.size && tape.rarely(3)) module.extended.add(other.name);
  scope.module.extensions.push(module);
  scope.module.extended.add(module.name);
  if (tape.rarely(3)) {
    // A LOCAL definition of the same name in another extended module must stay hidden.
    const other = writer.module(family, visible);
    const [parameters, inner] = bind(topOf(other, scope), parts);
    other.units.push(`LOCAL ${applied(name, parameters)} == ${writer.decoy(site, inner)}`);
    if (tape.rarely(2)) scope.module.extended.delete(module.name);
    scope.module.extended.add(other.name).add(module.name);
  }
  return name;
};

/**
 * The definition arrives a second time, through an instance that may exchange the variables. The
 * first one counts.
 */
export const arrivingTwice: Definer = (site, parts) => {
  const { writer, scope, tape } = site;
  const visible = extensible(site);
  const variables = [...visible.values()]
    .filter(({ term }) => term.level === 1)
    .map(({ name }) => name);
  if (variables.length < 2 || scope.module.declared.size === 0) return undefined;
  const module = writer.module(scope.module.family, visible);
  const name = addDefinition(site, module, module.fresh('D'), parts, (inner) =>
    writer.plainly([site.term], inner).join(),
  );
  const [a, b] = variables;
  scope.module.extended.add(module.name);
  const substitutions = tape.of([
    '',
    ` WITH ${a} <- ${b}`,
    ` WITH ${b} <- ${a}`,
    ` WITH ${a} <- ${b}, ${b} <- ${a}`,
  ]);
  scope.module.units.push(
    `${tape.rarely(4) ? 'LOCAL ' : ''}INSTANCE ${module.name}${substitutions}`,
  );
  return name;
};

/**
 * The term is written with its variables exchanged, in a module that is both extended and
 * instantiated to exchange them again.
 */
export const exchanged: Disguise = (site) => {
  const { writer, term, scope } = site;
  const { family, declared } = scope.module;
  const isClosed = partsFor(term, scope, declared).length === 0;
  if (
    !family.isRoot ||
    family.base === undefined ||
    declared.size === 0 ||
    !isClosed ||
    term.type === 'tuple'
  )
    return undefined;
  const module = writer.module(family, declared);
  const name = addDefinition(
    { ...site, term: mirrored(term), scope: { ...scope, isInInstance: true } },
    module,
    module.fresh('D'),
    [],
  );
  const instance = scope.module.fresh('I');
  scope.module.extended.add(module.name);
  scope.module.units.push(`${instance} == INSTANCE ${module.name} WITH x <- y, y <- x`);
  return `${instance}!${name}`;
};

export const inLet: Disguise = (site) => {
  const { writer, term, scope, tape } = site;
  const parts = tape.rarely(2) ? [] : chosenParts(site, scope.known);
  const [name, outer] = take(scope);
  const [parameters, inner] = bind(outer, parts);
  const defined = `${applied(name, parameters)} == ${writer.body(term, inner)}`;
  return `(LET ${defined} IN ${writer.call(name, parts, outer)})`;
};

/** Defines some parts of a term in a LET around it. */
export const partsInLet: Disguise = (site) => {
  const { writer, term, scope } = site;
  const parts = chosenParts(site, scope.known).filter(
    (part) => part.term.op !== 'bound' && part.term.op !== 'variable',
  );
  if (parts.length === 0 || parts.some(({ over }) => over.some(({ op }) => op === 'variable')))
    return undefined;
  const [declarations, inner] = bind(scope, parts);
  const definitions = parts.map((part, i) => {
    const [names, within] = bind(
      { ...aside(scope, part.term), taken: inner.taken },
      part.over.map(asValue),
    );
    return `${applied(declarations[i]?.replace(/\(.*/, '') ?? '', names)} == ${writer.write(part.term, within)}`;
  });
  return `(LET ${definitions.join('  ')} IN ${writer.write(term, inner)})`;
};

/** Expressions with two operands, and the name of the right one. */
function operands(
  right: string,
  wrong: string,
  { level }: Term,
): readonly (readonly [text: string, path: string])[] {
  const ofStates = [
    [`[${wrong} = ${wrong}]_<<${right}>>`, '!2!1'],
    [`WF_<<${right}>>(${wrong} = ${wrong})`, '!1!1'],
  ] as const;
  return [
    [`[p |-> ${wrong}, q |-> ${right}]`, '!2'],
    [`[p : {${right}}, q : {${wrong}}]`, '!1!1'],
    [`[p |-> ${right}].p`, '!1!1'],
    [`<<${wrong}>>[${right}]`, '!2'],
    [`[{${wrong}} -> {${right}}]`, '!2!1'],
    [`CASE TRUE -> ${wrong} [] FALSE -> ${right}`, '!2!2'],
    [`CASE TRUE -> ${wrong} [] OTHER -> ${right}`, '!2!2'],
    [`${wrong} + ${right}`, '!>>'],
    [`{${wrong} : p \\in {${right}}}`, '!1!1'],
    [`{p \\in {${right}} : ${wrong}}`, '!1!1'],
    [`CHOOSE p \\in {${right}} : ${wrong}`, '!1!1'],
    ...(level < 2 ? ofStates : []),
  ];
}

/** The term is a part of a definition, beside a wrong one. */
export const subexpression: Disguise = (site) => {
  const { writer, term, scope, tape } = site;
  const { module } = scope;
  if (term.type === 'tuple' || (hasSteps(term) && !writer.style.isBeyondTlc)) return undefined;
  if (term.level === 3 && writer.style.isForOldTlc) return undefined;
  const parts = chosenParts(site, module.declared);
  const bound = tape.rarely(2)
    ? parts.find((part) => part.over.length === 0 && part.term.level === 0)
    : undefined;
  if (term.level === 3) writer.features.add('temporal subexpression');
  const outer = parts.filter((part) => part !== bound);
  const name = module.fresh('D');
  const given = (): string => (bound ? `(${writer.argument(bound, scope)})` : '');
  let selector = (): string => '';
  addDefinition(site, module, name, outer, (around) => {
    const [[boundName], inner] = bind(around, bound ? [bound] : []);
    const [local, inside] = take(inner);
    const right = writer.body(term, inside);
    const wrong = writer.decoy(site, inside);
    const pair = (a: string, b: string): string =>
      term.type === 'boolean' && term.level === 3 ? `${a} /\\ ${b}` : `<<${a}, ${b}>>`;
    const label = (text: string, what: string): string =>
      `(${applied(text, boundName ? [boundName] : [])} :: ${what})`;
    const [text, path] = tape.of<readonly [string, string]>([
      [pair(wrong, right), '!2'],
      [pair(right, wrong), tape.of(['!1', '!<<'])],
      [pair(label('other', wrong), label('this', right)), '!this'],
      [`IF TRUE THEN ${wrong} ELSE ${right}`, '!3'],
      [`LET ${local} == ${wrong} IN ${pair(local, right)}`, '!1!>>'],
      [`LET ${local} == ${wrong} IN ${pair(local, label('this', right))}`, '!this'],
      ...(term.level < 3 ? operands(right, wrong, term) : []),
      [`LET ${local} == ${right} IN ${wrong}`, `${bound ? '' : '!:'}!${local}`],
    ]);
    selector = () =>
      path === '!this' ? `${path}${given()}` : `${bound ? `!${given()}` : ''}${path}`;
    return boundName ? `\\A ${boundName} \\in {} : ${text}` : text;
  });
  return `(${writer.call(name, outer, scope)}${selector()})`;
};

/** The term is reached after a few recursive calls, which may exchange two arguments. */
export const recursive: Disguise = (site) => {
  const { writer, term, scope, tape } = site;
  const parts = chosenParts(site, scope.module.declared);
  const isSimple = ({ term: part, over }: Part): boolean => over.length === 0 && part.level < 2;
  const hasPrime = partsOf(term).some(({ level }) => level > 1);
  if (
    hasPrime ||
    term.type === 'tuple' ||
    !parts.every(isSimple) ||
    (scope.assigns && term.type === 'boolean')
  )
    return undefined;
  const name = scope.module.fresh('D');
  const [counter, outer] = take(topOf(scope.module, scope));
  const [names, inner] = bind(outer, parts);
  const body = `IF ${counter} = 0 THEN ${writer.body(term, inner)} ELSE ${applied(name, [`${counter} - 1`, ...names])}`;
  const blanks = [counter, ...names].map(() => '_');
  scope.module.units.push(
    `RECURSIVE ${applied(name, blanks)}`,
    `${applied(name, [counter, ...names])} == ${body}`,
  );
  return applied(name, [
    pick(tape, ['0', '1', '2']),
    ...parts.map((part) => writer.argument(part, scope)),
  ]);
};
