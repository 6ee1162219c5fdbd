/** Finds the line of the function that a binding's `source` names. */
import { suggestion } from '../compare/binding-problem.ts';
import { type Definition, definitionsIn } from './definitions.ts';

/**
 * Reads a source file by the path given in a binding. Returns undefined if the file does not exist.
 */
export type SourceReader = (file: string) => string | undefined;

interface Source {
  readonly file: string;
  /** A function, a class, `Class.method` or `Type::method`. */
  readonly name: string;
}

/**
 * Returns a function's location, such as `src/paxos/actions.ts:42`, or only the file name if the
 * function is not found.
 * @param action the action that the function implements
 */
export function codePlace(source: Source, read: SourceReader, action?: string): string {
  const text = read(source.file) ?? '';
  const found = findDefinition(text, source, action);
  return found === undefined ? source.file : `${source.file}:${found.line}`;
}

/**
 * Explains why `codePlace` has no line. A name that is just the action's name may be a default, so
 * it need not exist.
 */
export function sourceProblem(
  source: Source,
  read: SourceReader,
  action: string,
): string | undefined {
  const { file, name } = source;
  if (file === '') return undefined;
  const text = read(file);
  if (text === undefined)
    return `the binding's source names the file ${file}, which does not exist`;
  if (!name || name === action || findDefinition(text, source) !== undefined) return undefined;
  const names = definitionsIn(text, file)
    .filter(({ isFunction }) => isFunction)
    .map((found) =>
      found.owner === undefined || partsOf(name).length < 2
        ? found.name
        : `${found.owner}.${found.name}`,
    );
  return `the binding's source names ${name}, which was not found in ${file}${suggestion(name, [...new Set(names)])}`;
}

/** Returns the offset of the line that defines a function or method of JavaScript or TypeScript. */
export function functionStart(text: string, name: string): number | undefined {
  return findDefinition(text, { file: '', name })?.start;
}

/**
 * Looks for the exact name, and then for other spellings: `TryAcquire` also finds `tryAcquire`,
 * `#tryAcquire` and `try_acquire`.
 */
export function findDefinition(
  text: string,
  { file, name = '' }: Source,
  action?: string,
): Definition | undefined {
  const [own = '', owner] = partsOf(name).toReversed();
  const all = definitionsIn(text, file).filter(
    (found) => owner === undefined || found.owner === owner,
  );
  const exact = all.filter((found) => found.name === own).sort(byPreference);
  const similar = all
    .filter((found) => found.isFunction && letters(found.name) === letters(own))
    .sort(byPreference);
  // The action Lock is implemented by the method `lock`, not by the class `Lock`.
  const first = name === action ? exact.filter(({ isFunction }) => isFunction) : exact;
  return first[0] ?? similar[0] ?? exact[0];
}

function partsOf(name: string): readonly string[] {
  return name.split(/\.|::/);
}

function letters(name: string): string {
  return name.replace(/[#_]/g, '').toLowerCase();
}

/** Exported definitions come first, then functions, and public names come before private ones. */
function byPreference(a: Definition, b: Definition): number {
  const rank = ({ isExported, isFunction, name }: Definition): number =>
    (isExported ? 0 : 4) + (isFunction ? 0 : 2) + (/^[#_]/.test(name) ? 1 : 0);
  return rank(a) - rank(b);
}
