/** Reads a specification and its configuration, and says so as TLC and SANY, its parser, do. */

import { basename, dirname, join, resolve } from 'node:path';
import { type Loc, type ModuleReader, type Source, TlaError } from '../../checker/index.ts';
import { type Config, cfgTokens, drawConstants, parseConfig } from '../../checker/internal.ts';
import { movedConfig } from '../../engines/config-files.ts';
import { allowEffects } from '../../engines/embedded/effects.ts';
import { makeModel, remembering, translationFaults } from '../../engines/embedded/load.ts';
import type { ModelSources, ReadModel } from '../../engines/engine.ts';
import { isFile, isFolder } from '../../engines/files.ts';
import { isPipe, readText } from '../../engines/read.ts';
import { configWithin, findModule } from '../../project/spec-files.ts';
import type { Host } from '../shared/host.ts';
import { type Messages, moment, Refused, SAYS } from './messages.ts';
import { Unreadable } from './modules.ts';
import type { TlcCommand } from './options.ts';
import { addedPostconditions, INSTANCE, refuseValues, warnOfLevels, withoutNext, withTlcNames } from './properties.ts';
import { fatal, parserLines } from './sany.ts';
import { printer } from './search.ts';
import { placeOf, refusalOf, unexpected, unreadable } from './wording.ts';

export interface ForTlc {
  readonly read: ReadModel;
  /** The name of the specification in the configuration. */
  readonly specification: string | undefined;
}

/** @throws Refused, after everything but that is said */
export async function readForTlc(host: Host, command: TlcCommand, messages: Messages): Promise<ForTlc> {
  const { cwd } = host.io;
  const config = readConfig(cwd, command, messages);
  const { properties } = config.said;
  messages.tell(SAYS.parsing, 'Starting SANY...');
  let files: ModelFiles | undefined;
  let read: ReadModel | undefined;
  let error: unknown;
  try {
    files = filesOf(cwd, command, config.source);
    read = await makeModel(cwd, files.spec, files.config, files.read, command.fingerprint);
  } catch (thrown) {
    error = thrown;
  }
  const isWrong = error instanceof TlaError && (error.errorClass === 'parse' || error.errorClass === 'usage');
  const wrong = isWrong && error instanceof TlaError ? error : undefined;
  const name = basename(command.spec);
  const linesWithout = (codes: readonly number[]): readonly string[] =>
    files === undefined
      ? fatal(name, new Unreadable(`Cannot find source file for module ${name}`, undefined))
      : parserLines(cwd, files, command, (code) => codes.includes(code), wrong);
  const lines = linesWithout(command.hidden);
  const hasFatalWarning = command.fatal.length > 0 && linesWithout([...command.hidden, ...command.fatal]).length < lines.length;
  for (const line of lines) messages.plain(line);
  messages.tell(SAYS.parsed, 'SANY finished.');
  messages.say(SAYS.starting, `Starting... (${moment()})`);
  if (isWrong || hasFatalWarning) throw new Refused({ code: SAYS.parsingFailed, text: 'Parsing or semantic analysis failed.' });
  if (read === undefined) throw refused(error, config.said);
  allowEffects(read.model, cwd);
  read.model.run.properties = command.properties;
  for (const fault of translationFaults(read.sources)) messages.warn(SAYS.general, `${fault}.`);
  for (const { name } of config.said.periodic) messages.warn(SAYS.general, `_PERIODIC ${name} has no effect: it is never evaluated.`);
  const onPrint = printer(host, command, messages);
  drawConstants(read.model, onPrint, 'without chance');
  refuseValues(read.model, config.said, messages);
  const namesOf = (parts: readonly { readonly name: string }[]): readonly string[] => parts.map(({ name }) => name);
  const specification = config.said.specification?.name;
  const configured = { specification, invariants: namesOf(config.said.invariants), properties: namesOf(properties) };
  const invariants = warnOfLevels(read.model, configured, messages, onPrint);
  const assumes = read.model.assumes.filter(({ x }) => !isAxiom(x.loc));
  const model = withTlcNames(
    { ...read.model, assumes, invariants, postconditions: addedPostconditions(read.model, command) },
    namesOf(properties),
  );
  return { read: { ...read, model }, specification };
}

/** AXIOM, unlike ASSUME, is not checked by TLC. */
function isAxiom({ source, line, col }: Loc): boolean {
  const lines = source.text.split('\n').slice(0, line);
  const before = lines.map((text, i) => (i === line - 1 ? text.slice(0, col - 1) : text)).join('\n');
  return (before.match(/\b(?:ASSUME|ASSUMPTION|AXIOM)\b/g) ?? []).at(-1) === 'AXIOM';
}

/** What TLC says of an error in a specification or configuration that it has parsed. */
function refused(error: unknown, said?: Config): unknown {
  if (!(error instanceof TlaError)) return error;
  if (said !== undefined && error.message.endsWith('INIT without NEXT')) return new Refused(withoutNext(said));
  const place = error.loc === undefined ? '' : `\n${placeOf(error.loc)}`;
  const code = error.errorClass === 'unsupported' ? SAYS.parsingFailed : SAYS.general;
  return new Refused(refusalOf(error) ?? { code, text: error.message + place });
}

interface ReadConfig {
  readonly source: Source;
  readonly said: Config;
}

/** TLC reads it first. @throws Refused */
function readConfig(cwd: string, { spec, config = basename(spec), usesSymmetry }: TlcCommand, messages: Messages): ReadConfig {
  const name = /\.(cfg|tla)$/.test(config) ? config : `${config}.cfg`;
  const found = isPipe(resolve(cwd, config))
    ? config
    : [name, join(dirname(spec), name)].map((one) => movedConfig(cwd, one)).find((one) => isFile(cwd, one));
  const path = name.endsWith('.tla') ? undefined : found;
  const kind = 'tlc2.tool.ConfigFileException';
  const inside = path === undefined ? configWithin(cwd, found ?? `${spec}.tla`) : undefined;
  if (path === undefined && inside === undefined) {
    const text = `TLC encountered the following error when trying to read the configuration file ${name}:\nFile not found.`;
    throw new Refused({ code: SAYS.general, text: unexpected(messages.within(5001, text), kind) });
  }
  const whole = readable(inside ?? { path: path ?? '', text: readText(cwd, path ?? '', 'The configuration') }, messages);
  const source = usesSymmetry ? whole : withoutSymmetry(whole);
  try {
    return { source, said: parseConfig(source) };
  } catch (error) {
    if (!(error instanceof TlaError) || error.errorClass !== 'config') throw refused(error);
    const { code, text } = unreadable(error);
    throw new Refused({ code: SAYS.general, text: unexpected(messages.within(code, text), kind) });
  }
}

/** The configuration with spaces in place of `SYMMETRY Name`, so that everything else keeps its position. */
function withoutSymmetry(source: Source): Source {
  const lines = source.text.split('\n');
  const tokens = cfgTokens(source);
  const isKeyword = (i: number): boolean => tokens[i]?.kind === 'word' && tokens[i].text === 'SYMMETRY';
  for (const { text, loc } of tokens.filter((_, i) => isKeyword(i) || isKeyword(i - 1))) {
    const line = lines[loc.line - 1] ?? '';
    lines[loc.line - 1] = line.slice(0, loc.col - 1) + ' '.repeat(text.length) + line.slice(loc.col - 1 + text.length);
  }
  return { ...source, text: lines.join('\n') };
}

/** For TLC, a configuration ends before the first character that begins no token, and before a comment without an end. */
function readable(source: Source, messages: Messages): Source {
  try {
    cfgTokens(source);
    return source;
  } catch (error) {
    if (!(error instanceof TlaError) || error.loc === undefined) throw error;
    const { line, col } = error.loc;
    const lines = source.text.split('\n').slice(0, line);
    messages.warn(SAYS.general, `The configuration is read up to line ${line}, column ${col} only: ${error.message}.`);
    return { ...source, text: lines.map((text, i) => (i === line - 1 ? text.slice(0, col - 1) : text)).join('\n') };
  }
}

type ModelFiles = ReturnType<typeof filesOf>;

/** The texts of a model. Those of its other modules are there once it is made. @throws TlaError */
function filesOf(
  cwd: string,
  { spec, invariants, libraries, postconditions }: TlcCommand,
  config: Source,
): Omit<ModelSources, 'cwd'> & { readonly read: ModuleReader } {
  const found = findModule(cwd, spec, { library: libraries.filter((folder) => isFolder(cwd, folder)) });
  // As in TLC, each has a definition of its own that nobody else has.
  const names = invariants.map((_, n) => `__DebuggerExpr__${Date.now() + n}`);
  const others = new Set(postconditions.map(({ module }) => module).filter((module) => module !== basename(found.spec.path, '.tla')));
  const definitions = [
    ...names.map((name, n) => `${name} == ${invariants[n]}\n`),
    ...[...others].map((module) => `${INSTANCE}${module} == INSTANCE ${module}\n`),
  ].join('');
  const more = names.map((name) => `\nINVARIANT ${name}`).join('');
  const { sources, read } = remembering(
    { ...found.spec, text: withDefinitions(found.spec.text, definitions) },
    { ...config, text: config.text + more },
    found.read,
  );
  return { ...sources, read };
}

/** Puts definitions at the end of the first module of a text, so that all others keep their places. */
function withDefinitions(text: string, definitions: string): string {
  let depth = 0;
  for (const { 0: found, index } of text.matchAll(/-{4,}[ \t]*MODULE\b|^[ \t]*={4,}/gm)) {
    depth += found.startsWith('-') ? 1 : -1;
    if (depth === 0) return text.slice(0, index) + definitions + text.slice(index);
  }
  return text;
}
