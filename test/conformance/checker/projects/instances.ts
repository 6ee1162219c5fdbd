/**
 * Disguises that move a term into a module of its own, with its variables and constants
 * substituted.
 */
import { pick, shuffled } from './chance.ts';
import { addDefinition, chosenParts, type Definer } from './definitions.ts';
import { mirrored, successor } from './mutants.ts';
import { replacement } from './overrides.ts';
import { enablings, hasSteps, matched, partsFor } from './parts.ts';
import {
  applied,
  type Binding,
  bind,
  declaration,
  type Module,
  type Part,
  type Scope,
  topOf,
} from './scope.ts';
import { partsOf, type Term } from './terms.ts';
import type { Disguise, Site, Writer } from './writer.ts';

/** `line` is an override that lacks only the name of the instance. */
type Instantiable = Writer['instantiable'][number] & { readonly line?: string | undefined };
type Kind = 'named' | 'unnamed' | 'parameterised' | 'LET';

/** Whether a part can be written at the top of the module. */
function isGlobal({ term, over }: Part, scope: Scope): boolean {
  return partsFor(term, scope, scope.module.declared).every((needed) => over.includes(needed.term));
}

/**
 * Whether the part depends on the state and stands under ENABLED. As an argument, it makes the
 * meaning of an instance doubtful.
 */
function isUnderEnabled({ term }: Part, whole: Term): boolean {
  return (
    term.level > 0 &&
    enablings(whole).some((one) => partsOf(one).some(({ text }) => text === term.text))
  );
}

/**
 * Writes the module. Its first parts are variables and constants, and the others are parameters of
 * its definition.
 */
function newModule(site: Site, kind: Kind, given?: readonly Part[]): Instantiable {
  const { writer, term, scope, tape } = site;
  const chosen = chosenParts(site, new Map());
  const isClear = enablings(term).length > 0 && !tape.rarely(5);
  const isDoubtful = (part: Part): boolean =>
    part.term.op !== 'variable' && isUnderEnabled(part, term);
  const all =
    given !== undefined || (isClear && chosen.some(isDoubtful))
      ? partsFor(term, scope, new Map())
      : chosen;
  const operands = new Set(all.flatMap(({ over }) => over));
  const canDeclare = (part: Part): boolean =>
    (part.term.level === 0 ||
      (part.term.level === 1 &&
        part.over.length === 0 &&
        (part.term.op === 'variable' || isOnlyRead(site)))) &&
    (kind === 'LET' || kind === 'parameterised' || isGlobal(part, scope));
  const isStrict =
    isClear ||
    (term.level === 3 && writer.style.isForOldTlc) ||
    given !== undefined ||
    (hasSteps(term) && !writer.style.isBeyondTlc);
  const isGiven = (part: Part): boolean =>
    given?.some((one) => one.term.text === part.term.text) === true;
  const substituted = all.filter(
    (part) =>
      !isGiven(part) &&
      canDeclare(part) &&
      (isStrict || !tape.rarely(operands.has(part.term) ? 3 : 8)),
  );
  const names = new Set<string>();
  const bindings = substituted.map((part): Binding => {
    // With the name that it has outside, a parameter needs no substitution. With another one's
    // name, it must not be confused.
    const same = scope.known.get(part.term.text)?.name;
    const wishes = [
      ...(same !== undefined && !tape.rarely(3) ? [same] : []),
      ...(part.term.level === 1 ? shuffled(tape, ['x', 'y', 'v']) : []),
    ];
    const name = wishes.find((wish) => !names.has(wish)) ?? writer.unique('K');
    names.add(name);
    return { ...part, name };
  });
  const family = {
    isRoot: false,
    names: kind === 'unnamed' ? scope.module.family.names : { count: 0 },
    base: undefined,
  };
  const declarations = bindings.map(
    (one) => `${one.term.level === 0 ? 'CONSTANT' : 'VARIABLE'} ${declaration(one)}`,
  );
  const module = writer.family(
    family,
    new Map(bindings.map((one) => [one.term.text, one])),
    declarations,
  );
  const own = given ?? all.filter((part) => !substituted.includes(part));
  const { specifics } = writer;
  const inside = { ...site, scope: { ...scope, isInInstance: true } };
  const isSeen =
    scope.module === writer.root &&
    writer.style.canOverride &&
    (kind === 'unnamed' || kind === 'named');
  const line =
    isSeen && !hasSteps(term) && tape.rarely(3) ? overriddenCopy(inside, module, own) : undefined;
  const name = line?.name ?? addDefinition(inside, module, module.fresh('D'), own);
  const made = {
    module: module.name,
    name,
    term,
    parts: [...substituted, ...own],
    parameters: [...names],
    assigns: scope.assigns,
    line: line?.text,
  };
  if (specifics === writer.specifics && line === undefined) writer.instantiable.push(made);
  return made;
}

/**
 * `Name <- Other` replaces the copy that the root module sees, but not the original that the
 * instance's own definitions call.
 */
function overriddenCopy(
  site: Site,
  module: Module,
  own: readonly Part[],
): { readonly name: string; readonly text: string } | undefined {
  const { writer, tape } = site;
  const wrong = (scope: Scope): string => writer.decoy(site, scope);
  if (module.declared.size === 0) return undefined;
  writer.features.add('override of a copy');
  if (tape.rarely(2)) {
    const by = replacement(site, own);
    if (by === undefined) return undefined;
    const name = addDefinition(site, module, module.fresh('D'), own, wrong);
    return { name, text: `${name} <- ${by}` };
  }
  const inner = addDefinition(site, module, module.fresh('D'), own);
  const name = addDefinition(site, module, module.fresh('D'), own, (scope) => {
    const passed = own.map(({ term }) => scope.known.get(term.text)?.name ?? '');
    return applied(inner, passed);
  });
  return {
    name,
    text: `${inner} <- ${addDefinition(site, writer.root, writer.unique('R'), own, wrong)}`,
  };
}

/** Whether expressions may be substituted for the variables of the term. */
function isOnlyRead({ term, scope }: Site): boolean {
  return !scope.assigns && enablings(term).length === 0;
}

/** @param isOperator whether to leave out the arguments */
function instantiate(
  site: Site,
  kind: Kind,
  made: Instantiable,
  parts: readonly Part[],
  isOperator = false,
): string {
  const { writer, scope, tape } = site;
  const { module } = scope;
  const substituted = parts.slice(0, made.parameters.length);
  const own = parts.slice(made.parameters.length);
  if (own.some((part) => isUnderEnabled(part, site.term)))
    writer.features.add('argument under ENABLED in an instance');
  const instance = (
    at: Scope,
    given: readonly Part[],
    write: (part: Part, at: Scope) => string,
  ): string => {
    const all = given.map((part, i) => [made.parameters[i], write(part, at)]);
    const explicit = all
      .filter(([name, text]) => name !== text || tape.rarely(4))
      .map((pair) => pair.join(' <- '));
    if (explicit.length < all.length) writer.features.add('implicit substitution');
    return `INSTANCE ${made.module}${explicit.length > 0 ? ` WITH ${explicit.join(', ')}` : ''}`;
  };
  const substitute = (part: Part, at: Scope): string => {
    const text = writer.argument(part, at);
    if (part.term.op !== 'variable' || scope.assigns || !tape.rarely(3)) return text;
    writer.features.add(
      isOnlyRead(site) ? 'expression for a variable' : 'expression for a variable in ENABLED',
    );
    writer.specifics += 1;
    return `(${text} + 0)`;
  };
  if (kind === 'LET') {
    const name = writer.unique('J');
    return `(LET ${name} == ${instance(scope, substituted, substitute)} IN ${writer.call(`${name}!${made.name}`, own, scope)})`;
  }
  const local = tape.rarely(4) ? 'LOCAL ' : '';
  const passed = substituted.filter(
    (part) => !isGlobal(part, scope) || (kind === 'parameterised' && tape.rarely(2)),
  );
  const [parameters, inner] = bind(topOf(module, scope), passed);
  const text = instance(inner, substituted, substitute);
  if (kind === 'unnamed') {
    module.units.push(`${local}${text}`);
    if (made.line !== undefined) writer.overrides.push(made.line);
    return writer.call(made.name, own, scope);
  }
  const name = module.fresh('I');
  const units = [`${local}${applied(name, parameters)} == ${text}`];
  if (tape.rarely(2)) {
    // Another instance of the same module, which must not be confused with this one.
    const wrong = ({ term, over }: Part, at: Scope): string => {
      if (over.length > 0 || term.type !== 'number')
        return writer.argument({ term, over }, { ...at, path: [...at.path, 'other'] });
      return writer
        .plainly(
          [
            term.op === 'variable' && at.known.has(mirrored(term).text)
              ? mirrored(term)
              : successor(term),
          ],
          at,
        )
        .join();
    };
    units.splice(
      tape.below(2),
      0,
      `${applied(module.fresh('I'), parameters)} == ${instance(inner, substituted, wrong)}`,
    );
  }
  module.units.push(...units);
  if (made.line !== undefined) writer.overrides.push(`${name}!${made.line}`);
  return writer.call(
    `${writer.call(name, passed, scope)}!${made.name}`,
    isOperator ? [] : own,
    scope,
  );
}

/** Defines an operator in an instance, to be passed as `I!Op`. */
export const operatorInInstance: Definer = (site, parts) => {
  if (site.term.type === 'tuple' || enablings(site.term).length > 0) return undefined;
  const made = newModule(site, 'named', parts);
  return instantiate(site, 'named', made, made.parts, true);
};

export function inInstance(kind: Kind): Disguise {
  return (site) => {
    if (
      site.term.type === 'tuple' ||
      (kind === 'parameterised' && site.term.level === 3 && site.writer.style.isForOldTlc)
    )
      return undefined;
    const isLocal = !isGlobal({ term: site.term, over: [] }, site.scope);
    if (isLocal && kind !== 'LET' && kind !== 'parameterised' && !site.tape.rarely(3))
      return undefined;
    const made = newModule(site, kind);
    return instantiate(site, kind, made, made.parts);
  };
}

/** Instantiates a module again, with other substitutions. */
export const instantiatedAgain: Disguise = (site) => {
  const { writer, term, scope, tape } = site;
  for (const made of writer.instantiable) {
    const parts = matched(made, term, scope, new Map());
    const isExpression = (part: Part): boolean =>
      part.term.level === 1 && part.term.op !== 'variable';
    if (
      parts === undefined ||
      (!isOnlyRead(site) && parts.slice(0, made.parameters.length).some(isExpression))
    )
      continue;
    return instantiate(site, pick(tape, ['named', 'parameterised', 'LET']), made, parts);
  }
  return undefined;
};
