/**
 * The translation matches pcal.trans byte for byte, including its bugs. This file warns about them
 * at their location in the algorithm.
 */
import {
  allOf,
  formatLoc,
  type Loc,
  orUndefined,
  type Source,
  TlaError,
} from '../common/errors.ts';
import { getOrCompute } from '../common/memo.ts';
import { NATIVE_MODULES, STANDARD_SOURCES } from '../modules/index.ts';
import { loadModule, type ModuleReader } from '../semantics/modules.ts';
import { parseModules } from '../syntax/parser.ts';
import { lostFairness, lostJumps, lostParameters } from './calls.ts';
import { captures } from './captures.ts';
import type { Finding, Place } from './mistake.ts';
import type { Line } from './output.ts';
import { declaredNames, unitsOf } from './parsed.ts';
import { type Analysed, linesOf, linesOfTranslation, locOf, translatable } from './translate.ts';
import { variablesOf } from './tree.ts';
import { missingParentheses, oldValues, sharedChoices } from './values.ts';

export interface AlgorithmWarning {
  readonly loc: Loc;
  readonly message: string;
}

export function warningText({ loc, message }: AlgorithmWarning): string {
  return `${formatLoc(loc)}: ${message}`;
}

/**
 * The places where the algorithm of a translated module and its translation mean different things.
 * @param read if given, also the places whose translation is not valid TLA+
 */
export function algorithmWarnings(
  source: Source,
  read?: ModuleReader,
): readonly AlgorithmWarning[] {
  if (!/--(fair\s+)?algorithm/.test(source.text)) return [];
  if (read !== undefined) return warningsOf(source, read);
  return getOrCompute(known, source, () => warningsOf(source));
}

/** A check asks twice, and each answer takes a translation. */
const known = new WeakMap<Source, readonly AlgorithmWarning[]>();

function warningsOf(source: Source, read?: ModuleReader): readonly AlgorithmWarning[] {
  const lines = linesOf(source.text);
  const analysed = translatable(lines, { label: true });
  // Without a translation in the file, `locate` adds the two lines around one.
  const length = lines.length - (analysed?.file.lines.length ?? 0);
  if (analysed === undefined || length < 0) return [];
  const { translation: begin, line: start } = analysed.file;
  const different = differences(analysed, lines.slice(begin, begin + length + 1).join('\n'));
  const invalid = read === undefined ? [] : invalidParts(analysed, source.path, read);
  const all = [
    ...different,
    ...invalid.filter(({ at }) => !different.some((one) => one.at.line === at.line)),
  ];
  // Places were counted without the translation, which may stand above the algorithm.
  const shift = begin < start ? length : 0;
  const warnings = all.map(({ at, message }) => ({
    loc: locOf(source, { ...at, line: at.line + shift }),
    message,
  }));
  return [...new Map(warnings.map((one) => [warningText(one), one])).values()].sort(
    (a, b) => a.loc.line - b.loc.line,
  );
}

function differences(analysed: Analysed, translation: string): readonly Finding[] {
  const { file, read, actions } = analysed;
  const above = {
    path: 'M.tla',
    text: `${file.lines.slice(0, file.translation).join('\n')}\n====`,
  };
  const definitions = unitsOf('', actions.definitions);
  const declared = declaredNames([
    ...(orUndefined(() => parseModules(above))?.[0]?.units ?? []),
    ...definitions,
  ]);
  return [
    ...captures(read.parsed, declared),
    ...oldValues(actions, definitions),
    ...missingParentheses(actions),
    ...sharedChoices(actions),
    ...lostFairness(analysed, translation),
    ...lostParameters(read.algorithm),
    ...lostJumps(analysed),
  ];
}

/**
 * Translates again, resolves the module, and traces each error in the translation back to the
 * algorithm.
 */
function invalidParts(analysed: Analysed, path: string, read: ModuleReader): readonly Finding[] {
  const { file } = analysed;
  const written = linesOfTranslation(analysed);
  const first = file.translation + 1;
  const source = {
    path,
    text: file.lines.toSpliced(first, 0, ...written.map(({ text }) => text)).join('\n'),
  };
  const { errors, isComplete } = errorsOf(source, read);
  return errors.flatMap(({ loc, message }): readonly Finding[] => {
    const index = loc?.source.path === path ? loc.line - 1 - first : -1;
    if (loc === undefined || index < 0 || index >= written.length) return [];
    const unknown = /^Unknown operator: `(.*)'/.exec(message)?.[1];
    // A module that was not found may define the name.
    if (unknown !== undefined && unknown !== 'self' && !isComplete) return [];
    const at = originOf(analysed, written, index, loc.col);
    if (unknown === 'self')
      return [
        {
          at,
          message:
            'self has no meaning here, because this is not part of a set of processes (process p \\in S)',
        },
      ];
    return [{ at, message: `the translation of this is not valid TLA+: ${message}` }];
  });
}

/** Modules that are not found count as empty, because `pcal` knows no library folders. */
function errorsOf(
  source: Source,
  read: ModuleReader,
): { readonly errors: readonly TlaError[]; readonly isComplete: boolean } {
  let isComplete = true;
  const readOrEmpty: ModuleReader = (name, from) => {
    const found = read(name, from);
    if (found !== undefined || STANDARD_SOURCES.has(name) || NATIVE_MODULES.has(name)) return found;
    isComplete = false;
    return { path: `${name}.tla`, text: `---- MODULE ${name} ----\n====` };
  };
  try {
    loadModule(source, readOrEmpty);
    return { errors: [], isComplete };
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    return {
      errors: allOf(error).filter(
        ({ errorClass, message }) =>
          errorClass === 'parse' && (isComplete || !/^Module \w+ declares no/.test(message)),
      ),
      isComplete,
    };
  }
}

/**
 * The place in the algorithm for a place in the translation: the same word, or else the statement,
 * the declaration or the nearest word above.
 */
function originOf(
  { actions, file }: Analysed,
  written: readonly Line[],
  index: number,
  col: number,
): Place {
  const line = written[index];
  const rest = line?.text.slice(col - 1) ?? '';
  const name = /^\w+/.exec(rest)?.[0];
  const word = line?.words.find(({ text }) =>
    name === undefined ? rest.startsWith(text) : text === name,
  );
  const parts = [...actions.procedures, ...(actions.processes ?? [])];
  const labels = [...parts.flatMap(({ body }) => body), ...actions.body].map(({ label, at }) => ({
    name: label,
    at,
  }));
  const declared = [...variablesOf(actions), ...parts, ...labels].find((one) => one.name === name);
  const near = written
    .slice(0, index + 1)
    .findLast(({ words }) => words.length > 0)
    ?.words.at(-1);
  const start = { line: file.line + 1, col: file.column + 1 };
  if (word !== undefined) return word.at;
  if (declared !== undefined && (col === 1 || line?.statement === undefined)) return declared.at;
  const isOwnDefinition =
    col === 1 && /^(vars|ProcSet|Init|Next|Spec|Terminat\w+)$/.test(name ?? '');
  return line?.statement ?? (isOwnDefinition ? start : (near?.at ?? start));
}
