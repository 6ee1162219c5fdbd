/**
 * Applies options such as `--init` and `--constant` to a configuration, and rejects names that the
 * specification does not have.
 */
import {
  type Config,
  cfgTokens,
  levelOfOperator,
  nearest,
  parseConfig,
  type ResolvedModule,
  type Source,
  TlaError,
  usageError,
} from '../../checker/index.ts';
import { suggestion } from '../compare/binding-problem.ts';

/** The options that override parts of a configuration. */
export interface Overrides {
  readonly init?: string;
  readonly next?: string;
  readonly formula?: string | undefined;
  readonly inv?: readonly string[];
  readonly invariant?: readonly string[];
  readonly property?: readonly string[] | undefined;
  /** For example, `N=3` or `C <- Op`. */
  readonly constant?: readonly string[] | undefined;
}

/** The path of a configuration that consists only of options. */
export const COMMAND_LINE = 'the command line';

export function hasOverrides({
  init,
  next,
  formula,
  inv,
  invariant,
  property,
  constant,
}: Overrides): boolean {
  return [init, next, formula, inv, invariant, property, constant].some(
    (part) => part !== undefined,
  );
}

/**
 * Blanks out the overridden parts of a configuration, and appends the overrides. The rest keeps its
 * lines and columns for error messages.
 */
export function withOverrides(config: Source, parts: Overrides, isThere: boolean): Source {
  if (!hasOverrides(parts)) return config;
  const said = parseConfig(config);
  const behaviour = behaviourOf(said, parts, isThere);
  const constants = (parts.constant ?? []).map((given) => constantOf(given));
  const invariants = [...(parts.inv ?? []), ...(parts.invariant ?? [])];
  const lines = [
    ...behaviour,
    ...invariants.map((name) => ['INVARIANT', name] as const),
    ...(parts.property ?? []).map((name) => ['PROPERTY', name] as const),
    ...constants.map(({ text }) => ['CONSTANT', text] as const),
  ];
  const replaced = new Set(lines.map(([keyword]) => keyword));
  const drops = (keyword: string): boolean => {
    if (/^(INIT|NEXT|SPECIFICATION)$/.test(keyword)) return behaviour.length > 0;
    return (
      (/^INVARIANTS?$/.test(keyword) && replaced.has('INVARIANT')) ||
      (/^PROPERT(Y|IES)$/.test(keyword) && replaced.has('PROPERTY'))
    );
  };
  const added = lines
    .map(([keyword, text]) => `${keyword} ${text} \\* on the command line\n`)
    .join('');
  const rest = blankOut(config, said, drops, new Set(constants.map(({ name }) => name)));
  // Errors print this path as their location.
  return isThere
    ? { ...config, text: `${rest.replace(/\n?$/, '\n')}${added}` }
    : { path: COMMAND_LINE, text: added };
}

type Line = readonly [keyword: string, text: string];

/**
 * The INIT, NEXT or SPECIFICATION lines to append. The list is empty if the configuration's own
 * lines stay.
 * @throws TlaError `usage`
 */
function behaviourOf(
  said: Config,
  { init, next, formula }: Overrides,
  isThere: boolean,
): readonly Line[] {
  if (formula !== undefined) {
    if (init !== undefined || next !== undefined)
      throw usageError(
        '--formula names a whole specification, and --init and --next name its parts; use one or the other',
      );
    return [['SPECIFICATION', formula]];
  }
  if (init === undefined && next === undefined && isThere) return [];
  if (said.specification !== undefined && (init === undefined || next === undefined))
    throw usageError(
      `--init and --next are needed together here: the configuration has SPECIFICATION ${said.specification.name}, which has both`,
    );
  return [
    ['INIT', init ?? said.init?.name ?? 'Init'],
    ['NEXT', next ?? said.next?.name ?? 'Next'],
  ];
}

/** Converts a value of `--constant` to the syntax of a configuration. @throws TlaError `usage` */
export function constantOf(
  given: string,
  origin: string = '--constant',
): { readonly name: string; readonly text: string } {
  // The spaces are needed because the lexer would read `=-` as one symbol.
  const text = given.replace(/^([^=<]*)=/, '$1 = ');
  const wrong = (why: string): TlaError =>
    usageError(
      `${origin} needs NAME=VALUE, as in N=3 or 'S={a, b}', not ${JSON.stringify(given)}${why}`,
    );
  let said: Config;
  try {
    said = parseConfig({ path: '--constant', text: `CONSTANT ${text}` });
  } catch (error) {
    throw error instanceof TlaError ? wrong(`: ${error.message}`) : error;
  }
  const [one, ...others] = [...said.assignments, ...said.replacements];
  const sections = cfgTokens({ path: '--constant', text }).filter((token) =>
    KEYWORD.test(token.text),
  );
  if (one === undefined || others.length > 0 || sections.length > 0 || /[\n\r]|\\\*/.test(text))
    throw wrong('');
  return { name: one.name, text };
}

/** The keywords that begin a section of a configuration. */
const KEYWORD =
  /^(INIT|NEXT|SPECIFICATION|VIEW|ALIAS|SYMMETRY|_PERIODIC|CONSTANTS?|INVARIANTS?|PROPERTY|PROPERTIES|(ACTION_)?CONSTRAINTS?|POSTCONDITIONS?|CHECK_DEADLOCK)$/;

/**
 * Overwrites the dropped sections and constants with spaces, so that all other text keeps its
 * position.
 */
function blankOut(
  config: Source,
  said: Config,
  drops: (keyword: string) => boolean,
  constants: ReadonlySet<string>,
): string {
  const lines = config.text.split('\n');
  const starts = lines.map((_, i) =>
    lines.slice(0, i).reduce((sum, line) => sum + line.length + 1, 0),
  );
  const offset = ({ line, col }: { readonly line: number; readonly col: number }): number =>
    (starts[line - 1] ?? 0) + col - 1;
  const sections = cfgTokens(config)
    .filter(({ kind, text }) => kind === 'word' && KEYWORD.test(text))
    .map(({ loc, text }) => ({ at: offset(loc), drop: drops(text) }));
  const entries = [...said.assignments, ...said.replacements].map(({ loc, name, module }) => ({
    at: offset(loc),
    drop: module === undefined && constants.has(name),
  }));
  const all = [...sections, ...entries].sort((a, b) => a.at - b.at);
  return all.reduce((text, { at, drop }, i) => {
    const end = all[i + 1]?.at ?? text.length;
    return drop ? text.slice(0, at) + blanked(text.slice(at, end)) + text.slice(end) : text;
  }, config.text);
}

/** A comment that accepts something stays, because it belongs to the whole model. */
function blanked(section: string): string {
  const acceptance = /(\\\*\s*(?:accept\s|expect\s+vacuous).*)|[^\n]/g;
  return section.replace(acceptance, (_, comment?: string) => comment ?? ' ');
}

/** The definitions to which a configuration can assign a value. */
function constantDefinitions({ allDefinitions }: ResolvedModule): readonly string[] {
  return allDefinitions
    .filter((op) => op.params.length === 0 && levelOfOperator(op) === 0)
    .map(({ name }) => name);
}

/**
 * Rejects `--constant` for a name that does not exist.
 * @param text the result of `constantOf`
 * @throws TlaError `usage`
 */
export function refuseUnknownConstant(module: ResolvedModule, text: string): void {
  const constants = module.constants.map(({ name }) => name);
  for (const { name, module: within = module.name } of parseConfig({
    path: '--constant',
    text: `CONSTANT ${text}`,
  }).assignments) {
    // The engine reports an unknown module.
    if (!module.has(within)) continue;
    const found = within === module.name ? module.lookup(name) : module.definitionIn(within, name);
    if (found !== undefined && found.k !== 'var') continue;
    const near = nearest(name, [...constants, ...constantDefinitions(module)]);
    const hint =
      found === undefined
        ? suggestion(name, near === undefined ? constants : [near])
        : `; ${name} is a variable`;
    throw usageError(`--constant: module ${within} has no constant ${name}${hint}`);
  }
}
