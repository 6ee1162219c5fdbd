/** Loads the specification and its configuration, and prints the parser's output. */
import { basename, dirname, join, resolve } from 'node:path';
import {
  type Config,
  cfgTokens,
  drawConstants,
  endOfModule,
  type Model,
  type ModuleReader,
  orUndefined,
  parseConfig,
  type Source,
  TlaError,
  withoutNext,
  withTlcNames,
  withTlcRules,
} from '../../checker/index.ts';
import type { ModelSources, ReadModel } from '../../engines/index.ts';
import {
  allowEffects,
  makeTlcModel,
  remembering,
  translationFaults,
} from '../../engines/index-node.ts';
import { configWithin, findModule } from '../../runner/index-node.ts';
import { isFile, isFolder, isPipe, readText } from '../../support/index-node.ts';
import { CODE, CONFIG_NOT_FOUND, configSyntaxCode, modelCode } from './codes.ts';
import { located, type Messages, moment, Refused } from './messages.ts';
import type { TlcCommand } from './options.ts';
import { parserLines, parserWarnings } from './parser.ts';

/** @param onPrint receives what constant definitions print @throws Refused */
export async function readForTlc(
  cwd: string,
  command: TlcCommand,
  messages: Messages,
  onPrint: (text: string) => void,
): Promise<ReadModel> {
  const { source, config } = readConfig(cwd, command, messages);
  try {
    const read = await parse(cwd, command, source, messages);
    allowEffects(read.model, cwd);
    read.model.run.properties = command.properties;
    for (const fault of translationFaults(read.model)) messages.warn(CODE.general, `${fault}.`);
    for (const { name } of config.periodic)
      messages.warn(CODE.general, `_PERIODIC ${name} has no effect: it is never evaluated.`);
    drawConstants(read.model, onPrint, 'without chance');
    const checked = withTlcRules(
      read.model,
      config,
      (kind, text) => messages.warn(CODE[kind], `${text}.`),
      onPrint,
    );
    const properties = config.properties.map(({ name }) => name);
    return {
      ...read,
      model: withTlcNames(
        { ...checked, postconditions: postconditionsOf(checked, command) },
        properties,
      ),
    };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    const code = modelCode(
      error.message.endsWith('INIT without NEXT') ? withoutNext(config) : error,
    );
    throw new Refused(
      code ?? (error.errorClass === 'unsupported' ? CODE.parsingFailed : CODE.general),
      located(error),
    );
  }
}

/**
 * Builds the model. The parser's output is printed even if that fails.
 * @throws Refused for an error in a module, TlaError for other errors
 */
async function parse(
  cwd: string,
  command: TlcCommand,
  config: Source,
  messages: Messages,
): Promise<ReadModel> {
  messages.tell(CODE.parsing, 'Starting SANY...');
  let found: ReturnType<typeof filesOf> | undefined;
  let read: ReadModel | TlaError;
  try {
    found = filesOf(cwd, command, config);
    read = await makeTlcModel(cwd, found.spec, found.config, found.read, command.fingerprint);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    read = error;
  }
  const sources = [found?.spec, ...(found?.modules.values() ?? [])];
  const files = [
    ...new Map(
      sources.flatMap((file) => (file === undefined ? [] : [[file.path, file] as const])),
    ).values(),
  ];
  const error =
    read instanceof TlaError && (read.errorClass === 'parse' || read.errorClass === 'usage')
      ? read
      : undefined;
  const warnings =
    read instanceof TlaError
      ? []
      : parserWarnings(files, read.model).filter(({ code }) => !command.hidden.includes(code));
  for (const line of parserLines(cwd, files, warnings, error)) messages.plain(line);
  messages.tell(CODE.parsed, 'SANY finished.');
  messages.say(CODE.starting, `Starting... (${moment()})`);
  if (error !== undefined || warnings.some(({ code }) => command.fatal.includes(code)))
    throw new Refused(CODE.parsingFailed, 'Parsing or semantic analysis failed.');
  if (read instanceof TlaError) throw read;
  read.model.run.followsTlc = true;
  return { ...read, sources: { ...read.sources, followsTlc: true } };
}

/** The prefix of the instances that `-postCondition` adds to the specification. */
const INSTANCE = '__';

/**
 * The postconditions of the command line, followed by those of the configuration.
 * @throws Refused
 */
function postconditionsOf(
  { module: root, postconditions }: Model,
  command: TlcCommand,
): Model['postconditions'] {
  const added = command.postconditions.map(({ module, operator }) => {
    const op = root.lookup(module === root.name ? operator : `${INSTANCE}${module}!${operator}`);
    if (op?.k === 'op')
      return { name: operator, x: { k: 'call', op, args: [], loc: op.loc } as const };
    throw new Refused(
      CODE.general,
      `The postcondition ${operator} is not defined in module ${module}`,
    );
  });
  return [...added, ...postconditions];
}

/** @throws Refused */
function readConfig(
  cwd: string,
  command: TlcCommand,
  messages: Messages,
): { readonly source: Source; readonly config: Config } {
  const { spec, config = basename(spec), usesSymmetry } = command;
  const name = /\.(cfg|tla)$/.test(config) ? config : `${config}.cfg`;
  const found = isPipe(resolve(cwd, config))
    ? config
    : [name, join(dirname(spec), name)].find((one) => isFile(cwd, one));
  const path = name.endsWith('.tla') ? undefined : found;
  const inside = path === undefined ? configWithin(cwd, found ?? `${spec}.tla`) : undefined;
  if (path === undefined && inside === undefined)
    throw new Refused(
      CODE.general,
      messages.within(CONFIG_NOT_FOUND, `The configuration ${name} does not exist`),
    );
  const whole = readable(
    inside ?? { path: path ?? '', text: readText(cwd, path ?? '', 'The configuration') },
    messages,
  );
  const source = usesSymmetry ? whole : withoutSymmetry(whole);
  try {
    return { source, config: parseConfig(source) };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    throw new Refused(CODE.general, messages.within(configSyntaxCode(error), located(error)));
  }
}

/** Replaces `SYMMETRY Name` with spaces, so that all other tokens keep their locations. */
function withoutSymmetry(source: Source): Source {
  const lines = source.text.split('\n');
  const tokens = cfgTokens(source);
  const isKeyword = (i: number): boolean =>
    tokens[i]?.kind === 'word' && tokens[i].text === 'SYMMETRY';
  for (const { text, loc } of tokens.filter((_, i) => isKeyword(i) || isKeyword(i - 1))) {
    const line = lines[loc.line - 1] ?? '';
    lines[loc.line - 1] =
      line.slice(0, loc.col - 1) + ' '.repeat(text.length) + line.slice(loc.col - 1 + text.length);
  }
  return { ...source, text: lines.join('\n') };
}

/**
 * Cuts the configuration off at an illegal character or an unclosed comment, because TLC stops
 * reading there.
 */
function readable(source: Source, messages: Messages): Source {
  try {
    cfgTokens(source);
    return source;
  } catch (error) {
    if (!(error instanceof TlaError) || error.loc === undefined) throw error;
    const { line, col } = error.loc;
    const lines = source.text.split('\n').slice(0, line);
    messages.warn(
      CODE.general,
      `The configuration is read up to line ${line}, column ${col} only: ${error.message}.`,
    );
    return {
      ...source,
      text: lines.map((text, i) => (i === line - 1 ? text.slice(0, col - 1) : text)).join('\n'),
    };
  }
}

/**
 * Finds the specification, and adds the definitions that `-inv` and `-postCondition` need. Building
 * the model fills `modules`.
 * @throws TlaError
 */
function filesOf(
  cwd: string,
  { spec, invariants, libraries, postconditions }: TlcCommand,
  config: Source,
): Omit<ModelSources, 'cwd'> & { readonly read: ModuleReader } {
  const found = findModule(cwd, spec, {
    library: libraries.filter((folder) => isFolder(cwd, folder)),
  });
  // TLC prints these names in its verdict.
  const names = invariants.map((_, n) => `__DebuggerExpr__${Date.now() + n}`);
  const others = new Set(
    postconditions
      .map(({ module }) => module)
      .filter((module) => module !== basename(found.spec.path, '.tla')),
  );
  const definitions = [
    ...names.map((name, n) => `${name} == ${invariants[n]}\n`),
    ...[...others].map((module) => `${INSTANCE}${module} == INSTANCE ${module}\n`),
  ].join('');
  const more = names.map((name) => `\nINVARIANT ${name}`).join('');
  const { sources, read } = remembering(
    { ...found.spec, text: withDefinitions(found.spec, definitions) },
    { ...config, text: config.text + more },
    found.read,
  );
  return { ...sources, read };
}

/**
 * Inserts definitions at the end of the first module in a file, so that its other lines keep their
 * numbers.
 */
function withDefinitions(spec: Source, definitions: string): string {
  const { text } = spec;
  // A syntax error is reported later, when the module is loaded.
  const end = definitions === '' ? undefined : orUndefined(() => endOfModule(spec));
  return end === undefined ? text : text.slice(0, end) + definitions + text.slice(end);
}
