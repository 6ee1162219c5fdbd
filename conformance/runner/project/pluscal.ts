/** Translates the PlusCal algorithms in a user's files, and writes the results back. */
import { lstatSync, readFileSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  type AlgorithmWarning,
  algorithmWarnings,
  configurationOf,
  TlaError,
  type Translation,
  translatePlusCal,
  usageError,
} from '../../checker/index.ts';
import { moduleReader } from '../../engines/index-node.ts';
import {
  checkOutput,
  checkReplaceable,
  inTheWay,
  isFile,
  reason,
  writeWhole,
} from '../../support/index-node.ts';

/** A translated file, before it is written. */
export interface TranslatedFile {
  readonly path: string;
  readonly before: string;
  readonly translation: Translation;
  readonly warnings: readonly AlgorithmWarning[];
  readonly config:
    | { readonly path: string; readonly before: string | undefined; readonly text: string }
    | undefined;
}

export function translateFile(
  cwd: string,
  file: string,
  options: readonly string[],
): TranslatedFile {
  const path = file.toLowerCase().endsWith('.tla') ? file : `${file}.tla`;
  const before = read(cwd, path);
  const translation = translateOrRefuse(path, before, options);
  const warnings = algorithmWarnings({ path, text: translation.text }, moduleReader(cwd, []));
  const configPath = path.replace(/\.tla$/i, '.cfg');
  const configBefore = isFile(cwd, configPath) ? read(cwd, configPath) : undefined;
  const config = {
    path: configPath,
    before: configBefore,
    text: configurationOf(translation, configBefore),
  };
  return {
    path,
    before,
    translation,
    warnings,
    config: translation.options.nocfg ? undefined : config,
  };
}

/**
 * Reports input that cannot be translated as a usage error, which sets the exit code.
 * @throws TlaError `usage`
 */
function translateOrRefuse(path: string, text: string, options: readonly string[]): Translation {
  try {
    return translatePlusCal({ path, text }, options);
  } catch (error) {
    throw error instanceof TlaError
      ? new TlaError(
          'usage',
          error.loc === undefined ? `${path}: ${error.message}` : error.message,
          error.loc,
        )
      : error;
  }
}

/** Decodes strictly, because the file is written back and must not lose bytes. */
function read(cwd: string, path: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
      readFileSync(resolve(cwd, path)),
    );
  } catch (error) {
    const why = error instanceof TypeError ? 'it is not UTF-8' : reason(error);
    throw usageError(`The file ${path} cannot be read: ${why}`);
  }
}

export function isChanged({ before, translation }: TranslatedFile): boolean {
  return translation.text !== before;
}

/** A backup is an earlier version of the module, so it contains an algorithm. */
const BACKUP_SIGNATURE = /--(algorithm|fair)/;

/** The lines of a configuration that the translator writes. */
const GENERATED =
  /^(SPECIFICATION Spec|PROPERTY Termination|CONSTANT defaultInitValue = defaultInitValue|)$/;

interface Output {
  readonly path: string;
  readonly text: string;
}

/** Checks all files before it writes the first. @throws TlaError `usage` */
export function writeTranslations(cwd: string, works: readonly TranslatedFile[]): void {
  const outputs = works.flatMap((work) => [
    ...moduleOutputs(cwd, work),
    ...configOutputs(cwd, work),
  ]);
  for (const { path } of outputs) checkOutput(cwd, path);
  for (const { path, text } of outputs) writeWhole(cwd, path, text);
}

function moduleOutputs(cwd: string, work: TranslatedFile): readonly Output[] {
  const { path, before, translation } = work;
  if (!isChanged(work)) return [];
  const module = { path, text: translation.text };
  if (translation.options.noold) return [module];
  const backup = path.replace(/\.tla$/i, '.old');
  checkReplaceable(cwd, backup, BACKUP_SIGNATURE, 'add --noold');
  return [{ path: backup, text: before }, module];
}

function configOutputs(cwd: string, { config }: TranslatedFile): readonly Output[] {
  if (config === undefined || config.text === config.before) return [];
  const { path, before = '', text } = config;
  // pcal.trans drops every line above its marker, and keeps no backup of the configuration.
  const linesOf = (all: string): readonly string[] =>
    all.split(/[\r\n]/).map((line) => line.trim());
  const kept = new Set(linesOf(text));
  const lost = linesOf(before).find((line) => !kept.has(line) && !GENERATED.test(line));
  if (lost !== undefined)
    throw usageError(
      `${path} would lose the line "${lost}". Move it below "Add statements after this line", or add --nocfg`,
    );
  const target = resolve(cwd, path);
  if (lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return [config];
  if (config.before === undefined) throw inTheWay(path, 'add --nocfg');
  // As in pcal.trans, the link stays, and its target is updated.
  return [{ path: realpathSync(target), text }];
}
