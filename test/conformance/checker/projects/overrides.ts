/**
 * Disguises that leave the right term to the configuration. The module has a wrong one, or only a
 * constant.
 */
import { pick } from './chance.ts';
import { addDefinition, type Definer } from './definitions.ts';
import { elementsOf, evaluate } from './evaluate.ts';
import { enablings, partsFor } from './parts.ts';
import { applied, type Part } from './scope.ts';
import { literal, make, SIZE, type Term, X } from './terms.ts';
import type { Disguise, Site } from './writer.ts';

/**
 * Defines the replacement in the root module. There it can use the variables, but nothing else that
 * the site can.
 */
export function replacement(site: Site, parts: readonly Part[]): string | undefined {
  const { writer, term, scope } = site;
  const passed = new Set(parts.map((part) => part.term.text));
  const hidden = partsFor(term, scope, writer.root.declared, ({ text }) => passed.has(text)).filter(
    (part) => !passed.has(part.term.text),
  );
  if (hidden.some((part) => part.term.free.length > 0)) return undefined;
  if (hidden.some((part) => part.term.level > 0) && (scope.assigns || enablings(term).length > 0)) {
    if (scope.assigns && !site.tape.rarely(4)) return undefined;
    writer.features.add('argument under ENABLED in an instance');
  }
  if (hidden.length > 0) writer.specifics += 1;
  return addDefinition(site, writer.root, writer.unique('R'), parts);
}

/** The lines that give an operator its values, if it is constant and has at most one parameter. */
function values(
  { term, scope }: Site,
  parts: readonly Part[],
  name: string,
  where: string,
): readonly string[] | undefined {
  const needed = partsFor(term, scope, new Map());
  const [part] = parts;
  if (term.level > 0 || term.type === 'tuple' || parts.length > 1 || needed.length !== parts.length)
    return undefined;
  const text = (bound: Record<string, number>): string => {
    const value = evaluate(term, 0, 0, bound);
    return term.type === 'set'
      ? `{${elementsOf(value).join(', ')}}`
      : literal(term.type === 'number' ? value : value === 1).text;
  };
  if (part === undefined) return [`${name} = ${where}${text({})}`];
  if (part.term.op !== 'bound' || where !== '') return undefined;
  return Array.from({ length: SIZE }, (_, i) => `${name}(${i}) = ${text({ [part.term.text]: i })}`);
}

function configure(site: Site, parts: readonly Part[], name: string, where: string): boolean {
  const given = site.tape.rarely(3) ? undefined : values(site, parts, name, where);
  const by = given === undefined ? replacement(site, parts) : undefined;
  const lines = by === undefined ? given : [`${name} <- ${where}${by}`];
  site.writer.overrides.push(...(lines ?? []));
  return lines !== undefined;
}

/** Bodies of another level than the term. */
function otherLevels({ writer, term, scope, tape }: Site): readonly Term[] {
  if (!tape.rarely(3) || writer.style.isForOldTlc || term.type === 'set' || term.type === 'tuple')
    return [];
  if (term.level > 0) {
    writer.features.add('override raises a level');
    return term.type === 'number' ? [literal(tape.below(SIZE))] : [literal(true), literal(false)];
  }
  if (scope.isConstant) return [];
  writer.specifics += 1;
  writer.features.add('override lowers a level');
  return term.type === 'number'
    ? [X]
    : [make('WF', make('becomes', X, literal(tape.below(SIZE))), X)];
}

export const overridden: Definer = (site, parts) => {
  const { writer, scope, tape } = site;
  const { module } = scope;
  const name = module.fresh(tape.rarely(6) ? 'L' : 'D');
  const isVisible = module === writer.root || (module.family.isRoot && name.startsWith('D'));
  const seer = isVisible && tape.rarely(3) ? writer.root : module;
  const where = isVisible && (module === writer.root || !tape.rarely(3)) ? '' : `[${seer.name}] `;
  if (!configure(site, parts, name, where)) return undefined;
  if (where !== '') writer.features.add('override in one module');
  const others = otherLevels(site);
  return addDefinition(site, module, name, parts, (inner) => writer.decoy(site, inner, others));
};

export const constant: Definer = (site, parts) => {
  const { writer, term, scope, tape } = site;
  if (!scope.module.family.isRoot || parts.some(({ over }) => over.length > 0)) return undefined;
  if (term.level > 0 && (parts.length === 0 || writer.style.isForOldTlc || !tape.rarely(3)))
    return undefined;
  // A constant has the level of its arguments.
  if (term.level !== 2 && parts.some((part) => part.term.level === 2)) return undefined;
  const name = writer.unique('C');
  if (!configure(site, parts, name, '')) return undefined;
  if (term.level > 0) writer.features.add('override raises a level');
  const blanks = parts.map(() => '_');
  scope.module.units.push(`CONSTANT ${applied(name, blanks)}`);
  return name;
};

/** A formula about a standard operator that is false unless the operator is replaced. */
const PROBES = [
  { module: 'Naturals', name: 'Nat', test: '9 \\notin @', by: ' == 0..3' },
  { module: 'Integers', name: 'Int', test: '9 \\notin @', by: ' == 0..3' },
  { module: 'Sequences', name: 'Seq', test: '<<1>> \\notin @({1})', by: '(s) == {<<>>}' },
  { module: 'Sequences', name: 'Len', test: '@(<<2>>) = 2', by: '(s) == s[1]' },
  { module: 'FiniteSets', name: 'Cardinality', test: '@({}) = 1', by: '(s) == 1' },
] as const;

/**
 * Chooses between the term and a wrong one by a standard operator, which the project may replace.
 */
export const standardOperator: Disguise = (site) => {
  const { writer, term, scope, tape } = site;
  const { module } = scope;
  if (term.level > 2 || term.type === 'tuple') return undefined;
  const probe = pick(tape, PROBES);
  const used = `uses ${probe.name}`;
  const line = `${probe.name} <- Other${probe.name}`;
  const imported = `INSTANCE ${probe.module}`;
  if (!writer.features.has(used) && !tape.rarely(3)) {
    writer.overrides.push(line);
    if (tape.rarely(2)) writer.root.extended.add(probe.module);
    writer.root.units.push(
      ...(writer.root.extended.has(probe.module) && tape.rarely(2) ? [] : [imported]),
      `Other${probe.name}${probe.by}`,
    );
  }
  writer.features.add(used);
  const isReplaced = writer.overrides.includes(line);
  let name: string = probe.name;
  if (isReplaced || tape.rarely(3)) module.extended.add(probe.module);
  else if (tape.rarely(2)) module.units.push(`${tape.of(['', 'LOCAL '])}${imported}`);
  else {
    name = `${module.fresh('I')}!${name}`;
    module.units.push(`${name.replace(/!.*/, '')} == ${imported}`);
  }
  const branches = [writer.body(term, scope), writer.decoy(site, scope)];
  return `(IF ${probe.test.replace('@', name)} THEN ${(isReplaced ? branches : branches.reverse()).join(' ELSE ')})`;
};
