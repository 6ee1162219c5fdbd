/** What SANY, TLC's parser, does in an order of its own: it reads modules, says which, and keeps their names in tables. */
import { basename } from 'node:path';
import { allOf, orUndefined, TlaError } from '../../checker/common/errors.ts';
import type { Loc, Source } from '../../checker/index.ts';
import { LevelError, operatorOfSymbol, type parseModule, parseModules, Redefinition, type Token } from '../../checker/internal.ts';
import type { ModelSources } from '../../engines/engine.ts';
import { Duplicates, extendedOf, Reader, tokensIn, translatorLines, type Unit, Unreadable, warnings } from './modules.ts';
import { addedModules, type TlcCommand } from './options.ts';
import { placeInStandard, placeOf } from './wording.ts';

/** Modules that are not linted. */
const UNLINTED: ReadonlySet<string> = new Set('FiniteSets Sequences Bags Naturals Integers Reals RealTime Randomization TLC'.split(' '));

/**
 * What SANY says of the modules that it reads.
 * @param isHidden is a warning with this number not to be said? @param error what is wrong with the specification
 */
export function parserLines(
  cwd: string,
  sources: Pick<ModelSources, 'spec' | 'modules'>,
  command: TlcCommand,
  isHidden: (code: number) => boolean,
  error?: TlaError,
): readonly string[] {
  const reader = new Reader(cwd, sources, addedModules(command));
  const parsing = (): readonly string[] => {
    const extended = extendedOf(reader.units());
    return reader.units().flatMap((unit) => [`Parsing file ${unit.path}`, ...(extended.has(unit) ? translatorLines(unit) : [])]);
  };
  let root: Unit;
  try {
    root = reader.root();
  } catch (thrown) {
    if (!(thrown instanceof Unreadable)) throw thrown;
    return [...parsing(), ...fatal(basename(sources.spec.path, '.tla'), thrown)];
  }
  const done = new Set<Unit>();
  const process = (unit: Unit): void => {
    if (done.has(unit)) return;
    for (const one of [...unit.extends, ...unit.instances]) process(one);
    done.add(unit);
  };
  process(root);
  const before = [...parsing(), ...warnings(root.module.name, reader.units(), isHidden)];
  const processed = (unit: Unit): string => `Semantic processing of module ${unit.module.name}`;
  // What follows from an algorithm that was never translated is no matter of SANY's.
  const errors = error === undefined ? [] : allOf(error.cause instanceof TlaError ? error.cause : error);
  const duplicates = new Duplicates(isHidden);
  const warned: string[] = [];
  const said: Said[] = [];
  // From the first module with a warning or an error on, each is followed by all up to there.
  const lines = [...done].flatMap((unit) => {
    const own = errors.filter(({ loc }) => loc === undefined || loc.source.path === unit.source?.path);
    if (own.length > 0) said.push(...new Explained(unit).all(own));
    warned.push(...duplicates.warnings(unit));
    const warnings = warned.length === 0 ? [] : [`*** Warnings: ${warned.length}\n`, ...warned];
    return [processed(unit), ...warnings, ...(said.length === 0 ? [] : errorLines(said))];
  });
  return [...before, ...lines, ...(error === undefined ? linted([...done], isHidden) : [])];
}

function linted(units: readonly Unit[], isHidden: (code: number) => boolean): readonly string[] {
  const others = units.filter(({ module }) => !UNLINTED.has(module.name));
  return [...others.map(({ module }) => `Linting of module ${module.name}`), ...(isHidden(CLASH) ? [] : new Linter(others).warnings())];
}

/** What SANY says where it reads no further. */
export function fatal(name: string, { message, module, slip }: Unreadable): readonly string[] {
  const what = ['', module === undefined ? 'Unknown location' : `In module ${module}`, '', message];
  return [
    ...(slip === undefined ? [] : [slip]),
    '',
    `Fatal errors while parsing TLA+ spec in file ${name}`,
    ...what,
    '*** Errors: 1',
    ...what,
    '',
    '',
    '',
  ];
}

/** An error as SANY has it. */
interface Said {
  readonly loc: Loc | undefined;
  readonly text: string;
}

function errorLines(said: readonly Said[]): readonly string[] {
  const texts = said.flatMap(({ loc, text }) => [loc === undefined ? 'Unknown location' : placeOf(loc), '', text, '', '']);
  return ['Semantic errors:', '', `*** Errors: ${said.length}`, '', ...texts];
}

/** The errors of a module, each in SANY's words and at its place. */
class Explained {
  private readonly unit: Unit;
  private readonly tokens: readonly Token[];
  private readonly said: Said[] = [];

  constructor(unit: Unit) {
    this.unit = unit;
    this.tokens = unit.source === undefined ? [] : tokensIn(unit.source, unit.module.name);
  }

  all(errors: readonly TlaError[]): readonly Said[] {
    for (const error of errors) this.explain(error);
    // SANY looks at the parts of an expression first, and then at their levels.
    return errors.every((error) => error instanceof LevelError) ? this.said.sort(byEnd) : this.said;
  }

  private say(loc: Loc | undefined, text: string): void {
    this.said.push({ loc, text });
  }

  private explain(error: TlaError): void {
    const { message, loc } = error;
    if (loc === undefined) return this.say(loc, message);
    if (error instanceof Redefinition) return this.redefinition(error, loc);
    const unknown = /^Unknown operator: `(.*)'$/.exec(message)?.[1];
    if (unknown !== undefined) return /\w$/.test(unknown) ? this.unknownName(loc) : this.unknownSymbol(unknown, loc);
    const [, count, given] = /^The operator .* requires (\d+) arguments?, but (\d+)/.exec(message) ?? [];
    if (count !== undefined) {
      const { name, from, args } = this.nameAt(loc);
      // In WF_v(A), the parentheses are not of v.
      return this.say(given === '0' ? from : args, `The operator ${name} requires ${count} arguments.`);
    }
    if (message.startsWith('The field ')) {
      // Before the value there is an arrow or a colon.
      const at = this.indexOf(loc.line, loc.col);
      return this.say(this.placeOf(this.tokens[at - 2]) ?? loc, 'Non-unique fields in constructor.');
    }
    const argument = /^(?:Level error in applying operator|The subscript of) (\S+?):?(?= )/.exec(message)?.[1];
    if (argument !== undefined) {
      const first = this.tokens[this.indexOf(loc.line, loc.col)]?.text ?? '';
      const [operator, n] = SUBSCRIPTED.get(/^[WS]F_/.test(argument) ? first : argument) ?? [
        message.includes('its argument') ? argument : this.nameAt(loc).name,
        /argument (\d+)/.exec(message)?.[1] ?? 1,
      ];
      return this.say(
        loc,
        `Level error in applying operator ${operator}:\nThe level of argument ${n} exceeds the maximum level allowed by the operator.`,
      );
    }
    if (this.substitution(message, loc)) return;
    const mixed = /^(\S+) joins an action/.exec(message)?.[1];
    if (mixed !== undefined) {
      const isList = this.tokens[this.indexOf(loc.line, loc.col)]?.text === mixed;
      const list = mixed === '/\\' ? 'Conjunction list' : 'Disjunction list';
      return this.say(loc, `${isList ? list : calledBySany(mixed)} has both temporal formula and action as arguments.`);
    }
    const about = ['constants', 'states', 'steps', 'behaviours'].indexOf(/^An assumption is .* is about (\w+)$/.exec(message)?.[1] ?? '');
    if (about > 0) {
      const text = `Level error: assumptions must be level 0 (Constant), \nbut this one has level ${about}.`;
      return this.say(this.unitAt(loc), text);
    }
    const declared = /^Operator (.+) was declared RECURSIVE with/.exec(message)?.[1];
    if (declared !== undefined)
      return this.say(
        definitionAt(this.unit.source, loc)?.loc,
        `Definition of ${declared} has different arity than its RECURSIVE declaration.`,
      );
    const module = /^(.+) is a module, not an operator/.exec(message)?.[1];
    if (module !== undefined) return this.say(loc, `Operator name ${module} is incomplete.`);
    const recursive = /^(.+) is declared RECURSIVE but/.exec(message)?.[1];
    if (recursive !== undefined) return this.say(loc, `Symbol ${recursive} declared in RECURSIVE statement but not defined.`);
    if (message.startsWith('Level error in instantiating')) return this.say(this.unitAt(loc), `${message}.`);
    const known = LEVELS.find(([pattern]) => pattern.test(message))?.[1];
    const text = known ?? message;
    this.say(loc, /[.!?]$/.test(text) ? text : `${text}.`);
  }

  /** The place of a whole unit of the module, by that of a part. */
  private unitAt(loc: Loc): Loc {
    return unitsOf(this.unit.source).find((unit) => isWithin(loc, unit.loc))?.loc ?? loc;
  }

  /** An INSTANCE with too few names, or with too many. */
  private substitution(message: string, loc: Loc): boolean {
    const [, module, name] = /^INSTANCE (\w+): no value is given for (\S+)/.exec(message) ?? [];
    if (module !== undefined) {
      const declared = this.unit.instances
        .filter((unit) => unit.module.name === module)
        .flatMap((unit) => unitsOf(unit.source))
        .flatMap((unit) => (unit.k === 'constants' || unit.k === 'variables' ? [...unit.decls] : []))
        .find((one) => one.name === name);
      const where = declared === undefined ? '' : placeOf(declared.loc);
      const text = `Substitution missing for symbol ${name} declared at ${where} \nand instantiated in module ${this.unit.module.name}.`;
      this.say(this.unitAt(loc), text);
      return true;
    }
    const unknown = /^Module \w+ declares no constant or variable (\S+)$/.exec(message)?.[1];
    if (unknown === undefined) return false;
    const lines = [
      `Identifier '${unknown}' is not a legal target of a substitution. `,
      'A legal target must be a declared CONSTANT or VARIABLE in the module being instantiated. ',
      '(Also, check for warnings about multiple declarations of this same identifier.)',
    ];
    this.say(this.placeOf(this.tokens[this.indexOf(loc.line, loc.col)]), lines.join('\n'));
    return true;
  }

  private unknownName(loc: Loc): void {
    const { last } = this.nameAt(loc);
    this.say(this.placeOf(last) ?? loc, `Unknown operator: \`${last?.text ?? ''}'.`);
  }

  /** An operator that no module defines. */
  private unknownSymbol(symbol: string, loc: Loc): void {
    const { fixity } = operatorOfSymbol.get(symbol) ?? {};
    const written = this.tokens.filter((token) => isWithin(token, loc));
    let depth = 0;
    const found = written.findLast(({ text }) => {
      if (/^(\)|\]|\}|>>|\]_|>>_)$/.test(text)) depth += 1;
      else if (/^(\(|\[|\{|<<)$/.test(text)) depth -= 1;
      return depth === 0 && (text === symbol || (symbol === '-.' && text === '-'));
    });
    const place = this.placeOf(fixity === 'prefix' ? written[0] : found);
    const image = symbol === '-.' ? symbol : found === undefined ? symbol : this.imageOf(found);
    this.say(place, `Could not find declaration or definition of symbol '${image}'.`);
    this.say(loc, `Couldn't resolve ${fixity} operator symbol \`${image}'.`);
  }

  private redefinition({ message, symbol, other, module, isDefinition, isAlike }: Redefinition, loc: Loc): void {
    const { source } = this.unit;
    const unit = definitionAt(source, loc);
    const text = `Multiply-defined symbol '${symbol}': this definition or declaration conflicts \nwith the one at `;
    if (isDefinition) {
      const what = unit?.k === 'fcnDef' ? `Function name \`${symbol}'` : `Operator ${calledBySany(symbol)}`;
      // SANY says so before it reads the definition.
      const before = this.said.findIndex((one) => unit !== undefined && one.loc !== undefined && isWithin(one.loc, unit.body.loc));
      this.said.splice(before < 0 ? this.said.length : before, 0, { loc: unit?.loc ?? loc, text: `${what} already defined or declared.` });
    }
    const place = unit?.loc ?? loc;
    if (message.endsWith('cannot be defined'))
      return this.say(place, `Symbol ${calledBySany(symbol)} is a built-in operator, and cannot be redefined.`);
    const isParameter = other !== undefined && unit !== undefined && isWithin(other, unit.loc);
    if (isAlike || isParameter) return;
    const first = other === undefined ? placeInStandard(module ?? '', symbol) : placeOf(definitionAt(other.source, other)?.loc ?? other);
    this.say(place, `${text}${first}.`);
  }

  private indexOf(line: number, col: number): number {
    return this.tokens.findIndex((token) => token.line === line && token.col === col);
  }

  private imageOf({ start, length }: Token): string {
    return this.unit.source?.text.slice(start, start + length) ?? '';
  }

  private placeOf(token: Token | undefined, last: Token | undefined = token): Loc | undefined {
    const { source } = this.unit;
    if (token === undefined || last === undefined || source === undefined) return undefined;
    return { source, line: token.line, col: token.col, endLine: last.line, endCol: last.col + last.length };
  }

  /** `F(a)` and `I(a)!F(b)`: the name, its last word, and the arguments of that. */
  private nameAt({ line, col }: Loc): Named {
    let at = this.indexOf(line, col);
    const first = this.tokens[at];
    for (let name = ''; ; at += 2) {
      const last = this.tokens[at];
      name += last?.text ?? '';
      const open = this.tokens[at + 1];
      if (open?.text === '(') at = this.endOf(at + 1) - 1;
      const end = this.tokens[at + 1];
      if (this.tokens[at + 1 + (open?.text === '(' ? 1 : 0)]?.text !== '!')
        return { name, last, from: this.placeOf(first, last), args: open?.text === '(' ? this.placeOf(open, end) : undefined };
      name += '!';
      if (open?.text === '(') at += 1;
    }
  }

  /** The number of the token that closes a parenthesis. */
  private endOf(open: number): number {
    let depth = 0;
    for (let at = open; at < this.tokens.length; at++) {
      const text = this.tokens[at]?.text;
      if (text === '(') depth += 1;
      else if (text === ')') depth -= 1;
      if (depth === 0) return at;
    }
    return open;
  }
}

interface Named {
  readonly name: string;
  readonly last: Token | undefined;
  readonly from: Loc | undefined;
  readonly args: Loc | undefined;
}

/** What SANY calls formulas with a subscript, and which of their arguments that is. */
const SUBSCRIPTED: ReadonlyMap<string, readonly [string, number]> = new Map([
  ['[A]_v', ['$SquareAct', 2]],
  ['<<A>>_v', ['$AngleAct', 2]],
  ['WF_', ['$WF', 1]],
  ['SF_', ['$SF', 1]],
]);

/** What SANY says for the engine's own words. */
const LEVELS: readonly (readonly [RegExp, string])[] = [
  [/^\[\] stands/, '[] followed by action not of form [A]_v.'],
  [/^<> stands/, '<> followed by action not of form <<A>>_v.'],
  [/^(~>|-\+->) takes/, 'Action used where only temporal formula or state predicate allowed.'],
  [/^The set of a quantified temporal/, 'Action-level bound of quantified temporal formula.'],
  [/^@ used/, '@ used where its meaning is not defined.'],
];

function byEnd({ loc: a }: Said, { loc: b }: Said): number {
  if (a === undefined || b === undefined) return 0;
  return a.endLine - b.endLine || a.endCol - b.endCol || b.line - a.line || b.col - a.col;
}

/** What stands in the modules of a text, but not within others. */
function unitsOf(source: Source | undefined): ReturnType<typeof parseModule>['units'] {
  return source === undefined ? [] : (orUndefined(() => parseModules(source)) ?? []).flatMap(({ units }) => units);
}

function isWithin(at: Pick<Loc, 'line' | 'col'>, { line, col, endLine, endCol }: Loc): boolean {
  return (at.line > line || (at.line === line && at.col >= col)) && (at.line < endLine || (at.line === endLine && at.col < endCol));
}

type Definition = Extract<ReturnType<typeof parseModule>['units'][number], { readonly k: 'opDef' | 'fcnDef' }>;

/** The definition of the name that stands at a place. */
function definitionAt(source: Source | undefined, { line, col }: Loc): Definition | undefined {
  const find = (value: unknown): Definition | undefined => {
    if (typeof value !== 'object' || value === null) return undefined;
    if (isDefinition(value) && value.nameLoc.line === line && value.nameLoc.col === col) return value;
    for (const [key, part] of Object.entries(value)) {
      const found = key === 'loc' || key === 'source' ? undefined : find(part);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return source === undefined ? undefined : find(orUndefined(() => parseModules(source)));
}

function isDefinition(value: object): value is Definition {
  return 'k' in value && (value.k === 'opDef' || value.k === 'fcnDef');
}

/** The number of what the linter warns of. */
const CLASH = 4802;

/** SANY's linter: a field that has the name of a definition does not have its value, which somebody may have meant. */
class Linter {
  private readonly units: readonly Unit[];
  private readonly tokens: Map<Unit, readonly Token[]> = new Map();

  constructor(units: readonly Unit[]) {
    this.units = units;
  }

  warnings(): readonly string[] {
    return this.units.flatMap((unit) => {
      const records = this.records(unit);
      const extended = [...this.extended(unit)];
      const all = [...records, ...extended.flatMap((one) => this.records(one))];
      // TLC's own module of that name constructs a record of a parameter, too.
      const hasTlc = extended.some(({ module }) => module.name === 'TLC');
      const isKnown = (keys: string): boolean => (hasTlc && keys === 'a,b') || all.some((record) => record.keys === keys && record.isMeant);
      const names = this.names(unit);
      return records
        .filter(({ keys }) => !isKnown(keys))
        .flatMap(({ fields }) => fields.flatMap((field) => clash(field, names.get(field.text), unit)));
    });
  }

  /** What a module extends, and what that extends. */
  private extended(unit: Unit, into: Set<Unit> = new Set()): ReadonlySet<Unit> {
    for (const one of unit.extends) {
      into.add(one);
      this.extended(one, into);
    }
    return into;
  }

  private tokensOf(unit: Unit): readonly Token[] {
    const known = this.tokens.get(unit);
    if (known !== undefined) return known;
    const tokens = unit.source === undefined ? [] : tokensIn(unit.source, unit.module.name);
    this.tokens.set(unit, tokens);
    return tokens;
  }

  /** What definitions and declarations a module has, its own and those of what it extends. */
  private names(unit: Unit): ReadonlyMap<string, Declared> {
    const { source } = unit;
    const modules = source === undefined ? undefined : orUndefined(() => parseModules(source));
    const module = modules?.find(({ name }) => name === unit.module.name);
    const own = (module?.units ?? []).flatMap((one): readonly Declared[] => {
      if (one.k === 'constants' || one.k === 'variables') return one.decls.map(({ name, loc }) => ({ name, loc, isGiven: true }));
      if (one.k === 'opDef') return [{ name: one.name, loc: one.loc, isGiven: one.params.length > 0, body: one.body.loc }];
      return one.k === 'fcnDef' ? [{ name: one.name, loc: one.loc, isGiven: true }] : [];
    });
    const others = unit.extends.flatMap((one) => [...this.names(one).values()]);
    return new Map([...others, ...own].map((one) => [one.name, one]));
  }

  /** The records that a module constructs, each after those within it. */
  private records(unit: Unit): readonly Constructed[] {
    const tokens = this.tokensOf(unit);
    const names = this.names(unit);
    const found = tokens.flatMap(({ text }, i) => {
      const separator = tokens[i + 2]?.text ?? '';
      // A set of records has fields, too.
      if (text !== '[' || tokens[i + 1]?.kind !== 'word' || !['|->', ':'].includes(separator)) return [];
      const fields: Token[] = [];
      const values: Token[] = [];
      let depth = 0;
      let at = i + 1;
      for (; depth >= 0; at++) {
        const token = tokens[at];
        if (token === undefined) break;
        if (/^(\(|\[|\{|<<)$/.test(token.text)) depth += 1;
        else if (/^(\)|\]|\}|>>|\]_|>>_)$/.test(token.text)) depth -= 1;
        if (depth === 0 && tokens[at + 1]?.text === separator) fields.push(token);
        else if (depth > 0 || token.text !== separator) values.push(token);
      }
      const keys = fields.map((field) => field.text).sort();
      return [{ at, record: { keys: keys.join(), fields, isMeant: this.isGiven(values, tokens, names, new Set()) } }];
    });
    return found.sort((a, b) => a.at - b.at).map(({ record }) => record);
  }

  /** Does a value depend on anything that is declared, or on a parameter? Who writes such a value knows what fields are. */
  private isGiven(value: readonly Token[], tokens: readonly Token[], names: ReadonlyMap<string, Declared>, seen: Set<string>): boolean {
    return value.some(({ kind, text }, i) => {
      if (kind === 'symbol') return GIVEN_SYMBOLS.test(text);
      if (kind !== 'word' || value[i + 1]?.text === '|->' || value[i - 1]?.text === '.' || seen.has(text) || RESERVED.test(text))
        return false;
      const found = names.get(text);
      if (found === undefined || found.isGiven || found.body === undefined) return true;
      seen.add(text);
      const { line, col, endLine, endCol } = found.body;
      const isWithin = (token: Token): boolean =>
        (token.line > line || (token.line === line && token.col >= col)) &&
        (token.line < endLine || (token.line === endLine && token.col < endCol));
      return this.isGiven(tokens.filter(isWithin), tokens, names, seen);
    });
  }
}

interface Constructed {
  readonly keys: string;
  readonly fields: readonly Token[];
  readonly isMeant: boolean;
}

interface Declared {
  readonly name: string;
  readonly loc: Loc;
  readonly isGiven: boolean;
  readonly body?: Loc;
}

/** Operators that standard modules define by their parameters. */
const GIVEN_SYMBOLS = /^([-+*/%^<>]|<=|>=|\.\.|-\.|\\(div|o|leq|geq|circ)|@@|:>)$/;
const RESERVED = /^(TRUE|FALSE|IF|THEN|ELSE|CASE|OTHER|LET|IN|SUBSET|UNION|DOMAIN|EXCEPT|CHOOSE|STRING|ENABLED|UNCHANGED)$/;

function clash({ text, line, col, length }: Token, of: Declared | undefined, { source }: Unit): readonly string[] {
  if (of === undefined || source === undefined) return [];
  const place = placeOf({ source, line, col, endLine: line, endCol: col + length });
  const lines = [
    `The field name "${text}" in the record constructor is identical to the existing definition or declaration`,
    `named ${text}, located at ${placeOf(of.loc)}.`,
    `The field in the record will not take the value of the ${text} definition or declaration.`,
    'In TLA+, field names in records are strings, regardless of any similarly named declarations or definitions.',
    `Therefore, DOMAIN [${text} |-> ...] = {"${text}"} holds true.`,
  ];
  return [`${place}\n\n${lines.join('\n')}\n\n\n`];
}

/** What SANY calls the operators that have several names. */
const CALLED: ReadonlyMap<string, string> = new Map(
  String.raw`/\ \land \/ \lor ~ \lnot <=> \equiv <= \leq >= \geq \X \times \cap \intersect \cup \union (+) \oplus (-) \ominus (.) \odot (/) \oslash (\X) \otimes`
    .split(' ')
    .flatMap((name, i, all) => (i % 2 === 0 ? [[name, all[i + 1] ?? ''] as const] : [])),
);

/** The name of an operator in SANY's sentences. */
function calledBySany(symbol: string): string {
  return CALLED.get(symbol) ?? symbol;
}
