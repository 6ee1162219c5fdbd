/**
 * Generates whole projects. It starts from a plain model whose answer is known (meaning.ts), and
 * hides the model's terms behind definitions, modules, instances and overrides. Wrong bodies stand
 * wherever a faulty checker might look, and they are chosen to change the answer.
 */
import { pick, shuffled, tapeOf } from './chance.ts';
import * as definitions from './definitions.ts';
import { featuresOf } from './features.ts';
import { bullets, idiom, twoBounds } from './idioms.ts';
import { inInstance, instantiatedAgain, operatorInInstance } from './instances.ts';
import { type Answer, answerOf, type Meaning } from './meaning.ts';
import { addMistake } from './mistakes.ts';
import { Models } from './models.ts';
import { constant, overridden, standardOperator } from './overrides.ts';
import { partsFor } from './parts.ts';
import { probed } from './probes.ts';
import { asValue, bind, type Scope } from './scope.ts';
import { make, partsOf, type Term, VARIABLES, X, Y } from './terms.ts';
import { type Disguise, type Style, Writer } from './writer.ts';

export interface Project {
  readonly seed: string;
  /** The root module is Main.tla, with Main.cfg. */
  readonly files: Readonly<Record<string, string>>;
  readonly expected: Answer;
  readonly features: ReadonlySet<string>;
  /** What `without` can leave out. */
  readonly optional: readonly string[];
}

const { calling } = definitions;
const REWRITES: Readonly<Record<string, Disguise>> = {
  definition: calling(definitions.definition),
  LET: definitions.inLet,
  'parts in LET': definitions.partsInLet,
  'extended module': calling(definitions.inExtendedModule, definitions.extensible),
  'arrives twice': calling(definitions.arrivingTwice, definitions.extensible),
  subexpression: definitions.subexpression,
  RECURSIVE: definitions.recursive,
  'named instance': inInstance('named'),
  'unnamed instance': inInstance('unnamed'),
  'parameterised instance': inInstance('parameterised'),
  'instance in LET': inInstance('LET'),
  exchanged: definitions.exchanged,
  idiom,
  bullets,
  probe: probed(false),
};
const OVERRIDES: Readonly<Record<string, Disguise>> = {
  override: calling(overridden),
  'override with all parameters': calling(overridden, () => new Map()),
  constant: calling(constant),
  'standard operator': standardOperator,
  'probe of an override': probed(true),
};
/** These seldom apply, so they are tried first. */
const CHANCES: Readonly<Record<string, Disguise>> = {
  'called again': definitions.calledAgain,
  'instantiated again': instantiatedAgain,
  quantifying: definitions.quantifying,
  'two bounds': twoBounds,
};

function styleOf(
  seed: string,
  isBeyondTlc: boolean,
  canOverride: boolean,
  plain: ReadonlySet<string>,
): Style {
  const tape = tapeOf(`${seed} style`, 50);
  const all = Object.entries({ ...REWRITES, ...(canOverride && OVERRIDES) }).filter(
    ([name]) => canOverride || name !== 'instance in LET',
  );
  const usual = all.filter(([name]) => ['definition', 'override', 'named instance'].includes(name));
  const disguises = [
    ...shuffled(tape, all).slice(0, tape.of([2, 4, 8])),
    ...usual.filter(() => !tape.rarely(3)),
  ];
  const definers = [
    definitions.definition,
    operatorInInstance,
    ...(canOverride ? [overridden, overridden, overridden, constant] : []),
  ];
  const nameOperator: Style['nameOperator'] = (site, over) => {
    const parts = over.map(asValue);
    const [, inner] = bind(site.scope, parts);
    const needed = partsFor(site.term, inner, site.scope.module.declared);
    return needed.every(({ term }) => over.includes(term))
      ? pick(site.tape, definers)({ ...site, scope: inner }, parts)
      : undefined;
  };
  return {
    seed,
    disguises,
    chances: Object.entries(CHANCES),
    nameOperator,
    nameAction: definitions.namedAction,
    canOverride,
    isBeyondTlc,
    isForOldTlc: !isBeyondTlc && tape.rarely(4),
    plain,
  };
}

function configure(
  writer: Writer,
  meaning: Meaning,
  usesSpecification: boolean,
  hasView: boolean,
): readonly string[] {
  const { root, overrides } = writer;
  if (hasView) writer.features.add('VIEW');
  const entry = (
    keyword: string,
    term: Term,
    disguises: number,
    assigns = false,
  ): readonly string[] => {
    const path = [keyword];
    const isConstant = keyword === 'ASSUME';
    const module =
      isConstant && term.level === 0 && writer.sites.size % 2 === 1
        ? writer.module(root.family, new Map())
        : root;
    const scope: Scope = {
      module,
      known: module.declared,
      taken: [],
      path,
      assigns,
      isConstant,
      isInInstance: false,
    };
    writer.density = Math.min(0.2, disguises / partsOf(term).length);
    const text = writer.write(term, scope, 0.6);
    if (isConstant) {
      module.units.push(`ASSUME ${text}`);
      if (module !== root) root.extended.add(module.name);
      return [];
    }
    // TLC applies only `Name <- Other` to the names in a configuration.
    const isName =
      /^D\d+$/.test(text) &&
      overrides.every((line) => !line.startsWith(`${text} `) || /<- R/.test(line));
    const name = isName ? text : writer.unique('Top');
    if (!isName) root.units.push(`${name} == ${text}`);
    return [`${keyword} ${name}`];
  };
  const { init, next, fairness } = meaning;
  const specification = make(
    'and',
    init,
    make('always', make('box', next, VARIABLES)),
    ...fairness,
  );
  return [
    ...(usesSpecification
      ? entry('SPECIFICATION', specification, 4, true)
      : [...entry('INIT', init, 1, true), ...entry('NEXT', next, 3, true)]),
    ...meaning.constraints.flatMap((term) => entry('CONSTRAINT', term, 1)),
    ...meaning.actionConstraints.flatMap((term) => entry('ACTION_CONSTRAINT', term, 1)),
    ...meaning.claims.flatMap(({ keyword, formula }) => entry(keyword, formula, 2)),
    ...(hasView ? entry('VIEW', make('tuple', Y, make('sum', X, Y)), 1) : []),
    `CHECK_DEADLOCK ${meaning.checksDeadlock ? 'TRUE' : 'FALSE'}`,
  ];
}

/**
 * @param without some of the project's `optional` parts. With `disguises`, the result is one module
 *   without any.
 */
export function projectOf(seed: string, without: ReadonlySet<string> = new Set()): Project {
  const tape = tapeOf(seed, 12_000);
  const isBeyondTlc = tape.rarely(8);
  const mistake = tape.rarely(12) ? tape.of(['level', 'other']) : undefined;
  const models = new Models(tape, isBeyondTlc, tapeOf(`${seed} strong`, 1).rarely(8));
  const whole = models.model();
  const optional: string[] = [];
  const kept = <T>(what: string, items: readonly T[]): readonly T[] =>
    items.filter((_, i) => optional.push(`${what} ${i}`) && !without.has(`${what} ${i}`));
  const smaller = {
    ...whole,
    claims: kept('claim', whole.claims),
    fairness: kept('fairness', whole.fairness),
  };
  const meaning = answerOf(smaller) === undefined ? whole : smaller;
  const expected: Answer | undefined = mistake ? { verdict: 'refused' } : answerOf(meaning);
  if (expected === undefined) throw new Error(`The model of seed ${seed} has no single answer`);
  const style = styleOf(seed, isBeyondTlc, mistake !== 'level', without);
  const writer = new Writer(
    without.has('disguises') ? { ...style, disguises: [], chances: [] } : style,
    mistake ? undefined : meaning,
  );
  if (!without.has('disguises') && !tape.rarely(3)) {
    const actions = meaning.next.args.flatMap((action) =>
      action.binds ? action.args.slice(1) : [action],
    );
    for (const { text } of [meaning.next, ...actions]) writer.actions.add(text);
  }
  const claims = mistake === 'level' ? [models.wrongClaim()] : meaning.claims;
  const lines = configure(
    writer,
    { ...meaning, claims },
    meaning.fairness.length > 0 || !tape.rarely(3),
    tape.rarely(12),
  );
  if (mistake === 'other') addMistake(writer, tape);
  if (mistake === 'level') writer.features.add('mistake: level');
  for (const feature of featuresOf(meaning)) writer.features.add(feature);
  if (isBeyondTlc) writer.features.add('beyond TLC');
  const config = [...lines, ...writer.overrides.map((line) => `CONSTANT ${line}`), ''].join('\n');
  const files = Object.fromEntries([
    ...writer.modules.map((module) => [`${module.name}.tla`, module.text()]),
    ['Main.cfg', config],
  ]);
  return {
    seed,
    files,
    expected,
    features: writer.features,
    optional: ['disguises', ...optional, ...[...writer.sites].reverse()],
  };
}
