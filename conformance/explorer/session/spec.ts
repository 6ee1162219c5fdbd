/**
 * Loads a user's specification from the texts in a subject. An untranslated PlusCal algorithm is
 * translated first, as by `lockstep pcal`.
 */
import {
  buildModel,
  type Config,
  configurationOf,
  Heap,
  hasAlgorithm,
  loadModule,
  type Model,
  type ModuleReader,
  parseConfig,
  type Source,
  TlaError,
  translatePlusCal,
  translationIn,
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
