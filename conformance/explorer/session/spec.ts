/**
 * Loads a user's specification from the texts in a subject. An untranslated PlusCal algorithm is
 * translated first, as by `lockstep pcal`.
 */
import {
  buildModel,
  type Config,
  configurationOf,
  Heap,
  loadModule,
  type Model,
  type ModuleReader,
  orUndefined,
  parseConfig,
  type Source,
  TlaError,
  translatePlusCal,
} from '../../checker/index.ts';
import { withAlgorithmPlaces } from '../../engines/index.ts';
import { folderOf, readerOf, sourceOf, type Texts } from '../api/host.ts';
import type { SpecSubject, Translated } from '../api/types.ts';

export interface SpecTexts {
  /** All files, with the translation if one was made. */
  readonly texts: Texts;
  readonly spec: Source;
  readonly config: Source;
  readonly read: ModuleReader;
  readonly translated: Translated | undefined;
}

/** The line that begins a translation, the translation, and the line that ends it. */
const TRANSLATION = /^(.*BEGIN[ \t]+TRANSLATION.*\r?\n)([\s\S]*?)(^.*END[ \t]+TRANSLATION)/m;
const ALGORITHM = /--(fair\s+)?algorithm\b/;

/** @throws TlaError if an untranslated algorithm has an error */
export function specTexts({ files, module, config }: SpecSubject): SpecTexts {
  // Pasted text may still have a byte order mark, which the command drops when it reads a file.
  const texts = new Map(files.map(({ path, text }) => [path, text.replace(/^\ufeff/, '')]));
  const written = sourceOf(texts, module);
  const isUntranslated = hasAlgorithm(written) && translationIn(written.text) === '';
  const translated = isUntranslated ? translate(written, sourceOf(texts, config)) : undefined;
  if (translated !== undefined) {
    texts.set(module, translated.module);
    texts.set(config, [sourceOf(texts, config).text, ...translated.settings].join('\n'));
  }
  const read = readerOf(texts, [...new Set(files.map(({ path }) => folderOf(path)))]);
  return {
    texts,
    spec: sourceOf(texts, module),
    config: sourceOf(texts, config),
    read,
    translated,
  };
}

/** @throws TlaError */
export function modelOf({ spec, config, read }: SpecTexts): {
  readonly model: Model;
  readonly config: Config;
} {
  try {
    const module = loadModule(spec, read);
    const parsed = parseConfig(config);
    return { model: buildModel(module, parsed, new Heap()), config: parsed };
  } catch (error) {
    throw error instanceof TlaError ? withAlgorithmPlaces(error, [spec], read) : error;
  }
}

/**
 * If the module contains a translation that its algorithm does not produce, this returns the module
 * without that translation.
 */
export function withoutStaleTranslation(spec: Source): string | undefined {
  if (!hasAlgorithm(spec)) return undefined;
  // The checksums are not enough: old translations have none, and that of a fair algorithm ignores
  // the algorithm's text.
  const fresh = orUndefined(() => translatePlusCal(spec).text) ?? '';
  return comparable(translationIn(fresh)) === comparable(translationIn(spec.text))
    ? undefined
    : spec.text.replace(TRANSLATION, '$1$3');
}

/**
 * A line comment that only mentions the keyword does not count, and neither does text after the
 * module.
 */
function hasAlgorithm({ text }: Source): boolean {
  const start = Math.max(0, text.search(/-{4,}\s*MODULE/));
  const [module = ''] = text.slice(start).split(/^\s*={4,}/m, 1);
  return ALGORITHM.test(module.replace(/\\\*.*/g, ''));
}

/** The translation, or '' if there is none. */
function translationIn(text: string): string {
  return TRANSLATION.exec(text)?.[2]?.trim() ?? '';
}

/**
 * Removes harmless differences between versions of the translator, such as layout, line numbers in
 * assertions and the order of variables.
 */
function comparable(translation: string): string {
  return translation
    .replace(/\\\*.*|\(\*.*?\*\)|line \d+, column \d+/g, '')
    .replace(/\b(\w+)' = \1$/gm, 'UNCHANGED $1')
    .replace(/(?<=VARIABLES\s|vars == <<|UNCHANGED <<)\s*\w+(\s*,\s*\w+)*/g, (names) =>
      names
        .trim()
        .split(/[\s,]+/)
        .sort()
        .join(),
    )
    .replace(/\s/g, '');
}

function translate(spec: Source, config: Source): Translated {
  const translation = translatePlusCal(spec);
  const { specification, init, properties } = parseConfig(config);
  const isSet = (line: string): boolean => {
    if (line.startsWith('SPECIFICATION')) return specification !== undefined || init !== undefined;
    if (line.startsWith('PROPERTY')) return properties.some(({ name }) => name === 'Termination');
    return config.text.replace(/\\\*.*/g, '').includes('defaultInitValue');
  };
  const lines = translation.options.nocfg
    ? []
    : configurationOf(translation, undefined).split('\n');
  return {
    module: translation.text,
    settings: lines.filter((line) => /^[A-Z]/.test(line) && !isSet(line)),
  };
}
