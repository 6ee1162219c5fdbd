/**
 * Prints the files, errors and warnings of the parser in the format of SANY, TLC's parser, so that
 * editors can find the locations.
 */

import { basename, resolve } from 'node:path';
import {
  allOf,
  LIBRARY_ADVICE,
  type Model,
  misleadingFields,
  orUndefined,
  parseModules,
  type Source,
  TlaError,
  tlcLocation,
  translationState,
} from '../../checker/index.ts';
import { shellLine } from '../../support/index-node.ts';
import { CODE } from './codes.ts';

export interface ParserWarning {
  readonly code: number;
  readonly place: string;
  readonly text: string;
}

const OUTDATED = {
  'the algorithm': CODE.algorithmChanged,
  'the translation': CODE.translationChanged,
  'the algorithm and its translation': CODE.bothChanged,
} as const;

const moduleName = ({ path }: Source): string => basename(path, '.tla');

/** @param files the user's modules; the standard modules cause no warnings */
export function parserWarnings(
  files: readonly Source[],
  { module }: Model,
): readonly ParserWarning[] {
  const outdated = files.flatMap((file) => {
    const { changed } = translationState(file.text);
    if (changed === undefined) return [];
    const text = `In ${file.path}, ${changed} changed since the last translation; run ${shellLine(['pcal', file.path])} to update it.`;
    return [{ code: OUTDATED[changed], place: `In module ${moduleName(file)}`, text }];
  });
  const duplicates = (module.duplicates ?? []).map(({ name, loc, statement }) => ({
    code: statement === 'extends' ? CODE.duplicateByExtends : CODE.duplicate,
    place: tlcLocation(loc),
    text: `This introduces ${name} a second time. The first one is used.`,
  }));
  const fields = misleadingFields(module)
    .filter(({ loc }) => files.some(({ path }) => path === loc.source.path))
    .map(({ name, loc }) => ({
      code: CODE.misleadingField,
      place: tlcLocation(loc),
      text: `The field ${name} is the string "${name}". It is unrelated to the ${name} that the module defines or declares.`,
    }));
  return [...outdated, ...duplicates, ...fields];
}

/** @param files the user's modules, the root first */
export function parserLines(
  cwd: string,
  files: readonly Source[],
  warnings: readonly ParserWarning[],
  error?: TlaError,
): readonly string[] {
  const parsing = (file: Source): string => `Parsing file ${resolve(cwd, file.path)}`;
  const broken =
    error === undefined
      ? undefined
      : files.find((file) => orUndefined(() => parseModules(file)) === undefined);
  // Editors attribute a syntax error to the last file that was listed.
  if (error !== undefined && broken !== undefined)
    return [
      ...files.filter((file) => file !== broken).map(parsing),
      parsing(broken),
      ...syntaxError(moduleName(broken), error),
    ];
  // For an untranslated PlusCal algorithm, `cause` holds all the errors, and `error` is the first
  // one with a hint added.
  const [, ...others] =
    error === undefined ? [] : allOf(error.cause instanceof TlaError ? error.cause : error);
  const errors = (error === undefined ? [] : [error, ...others]).map(({ loc, message }) => ({
    place: loc === undefined ? 'Unknown location' : tlcLocation(loc),
    text: message.replace(LIBRARY_ADVICE, 'add -DTLA-Library=FOLDER to JAVA_TOOL_OPTIONS'),
  }));
  return [
    ...files.map(parsing),
    ...files.map((file) => `Semantic processing of module ${moduleName(file)}`).reverse(),
    ...section('Warnings', warnings),
    ...(errors.length === 0 ? [] : ['Semantic errors:', '', ...section('Errors', errors)]),
  ];
}

function section(
  title: string,
  entries: readonly Omit<ParserWarning, 'code'>[],
): readonly string[] {
  return entries.length === 0
    ? []
    : [
        `*** ${title}: ${entries.length}`,
        '',
        ...entries.flatMap(({ place, text }) => [place, '', text, '', '']),
      ];
}

function syntaxError(module: string, { message, loc }: TlaError): readonly string[] {
  return [
    '***Parse Error***',
    message,
    ...(loc === undefined ? [] : [`Encountered at line ${loc.line}, column ${loc.col}`]),
    '',
    `Fatal errors while parsing TLA+ spec in file ${module}`,
    '',
    ...section('Errors', [
      {
        place: `In module ${module}`,
        text: `Could not parse module ${module} from file ${module}.tla`,
      },
    ]),
  ];
}
