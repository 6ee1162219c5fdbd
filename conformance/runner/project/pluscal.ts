/** Translates the PlusCal algorithms in a user's files, and writes the results back. */
import { readFileSync } from 'node:fs';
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
import { isFile, reason, writeWhole } from '../../support/index-node.ts';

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

export function writeTranslation(cwd: string, work: TranslatedFile): void {
  const { path, before, translation, config } = work;
  if (isChanged(work)) {
    if (!translation.options.noold) writeWhole(cwd, path.replace(/\.tla$/i, '.old'), before);
    writeWhole(cwd, path, translation.text);
  }
  if (config !== undefined && config.text !== config.before)
    writeWhole(cwd, config.path, config.text);
}
