/**
 * Applies the edits of a mutant to a source file. Code is matched by tokens inside one named
 * declaration, so formatting, comments and changes to other functions do not affect a mutant. The
 * explorer runs this in the browser, so it does not use the compiler.
 */

interface NamedEdit {
  /** The source file, relative to the root of the package. */
  readonly file: string;
  /** The name of a top-level function, constant or class. */
  readonly in: string;
  /** Names that the new code needs, by module. A name that the file already imports is skipped. */
  readonly imports?: Readonly<Record<string, readonly string[]>>;
}

/**
 * Deletes a guard, which is a statement of the form `if (CONDITION) return ...;`, or replaces its
 * condition.
 */
interface GuardEdit extends NamedEdit {
  /** The whole condition, or a part of it that no other guard of the function contains. */
  readonly guard: string;
  /** The new condition. Without it, the guard is deleted. */
  readonly condition?: string;
}

/** Replaces code that occurs exactly once in the function. */
interface CodeEdit extends NamedEdit {
  readonly find: string;
  readonly replace: string;
}

/**
 * Replaces the text at an offset. Generated mutants use this form, because they are made from the
 * current file.
 */
export interface TextEdit {
  readonly file: string;
  readonly at: number;
  readonly find: string;
  readonly replace: string;
}

/** One change to a source file. */
export type Edit = GuardEdit | CodeEdit | TextEdit;

/** The parts of a mutant that editing needs. */
export type Edits = Edit & {
  readonly id: string;
  readonly title: string;
  readonly also?: readonly Edit[];
};

/** A mutant no longer matches the source, so its bug is not tested. */
export class StaleMutant extends Error {
  constructor(mutant: Edits, file: string, reason: string) {
    super(`The mutant ${mutant.id} (${mutant.title}) does not fit ${file}: ${reason}`);
    this.name = 'StaleMutant';
  }
}

function editsOf(mutant: Edits): readonly Edit[] {
  return [mutant, ...(mutant.also ?? [])];
}

/** Returns the files that a mutant changes. */
export function filesOf(mutant: Edits): readonly string[] {
  return [...new Set(editsOf(mutant).map((edit) => edit.file))];
}

/** Applies all of the mutant's edits to one file. @throws StaleMutant */
export function mutate(mutant: Edits, file: string, text: string): string {
  const edits = editsOf(mutant).filter((edit) => edit.file === file);
  return edits.reduce((current, edit) => {
    const { start, end, replace } = locate(mutant, edit, current);
    const edited = `${current.slice(0, start)}${replace}${current.slice(end)}`;
    return 'in' in edit ? withImports(edited, edit.imports ?? {}) : edited;
  }, text);
}

/** A range of offsets in a file. The end is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

interface Replacement extends Span {
  readonly replace: string;
}

/** Finds the text that an edit replaces. @throws StaleMutant */
export function locate(mutant: Edits, edit: Edit, text: string): Replacement {
  const found = replacementFor(edit, text);
  if (typeof found === 'string') throw new StaleMutant(mutant, edit.file, found);
  return found;
}

/** Returns the replacement, or the reason why the edit does not apply. */
function replacementFor(edit: Edit, text: string): Replacement | string {
  if ('at' in edit) {
    const { at, find, replace } = edit;
    return text.startsWith(find, at)
      ? { start: at, end: at + find.length, replace }
      : `the text that it replaces is no longer at ${at}`;
  }
  const body = declarationTokens(text, edit.in);
  if (body.length === 0) return `the file does not declare ${edit.in}`;
  const found = 'guard' in edit ? replaceGuard(edit, body, text) : replaceCode(edit, body);
  if (typeof found === 'string') return found;
  return isSameCode(text.slice(found.start, found.end), found.replace)
    ? `it changes nothing in ${edit.in}`
    : found;
}

function replaceCode(
  { in: name, find, replace }: CodeEdit,
  body: readonly Token[],
): Replacement | string {
  const [only, ...others] = occurrences(body, find);
  if (only !== undefined && others.length === 0) return { ...only, replace };
  return `\`${find}\` must occur once in ${name}, but occurs ${only === undefined ? 0 : others.length + 1} times`;
}

function replaceGuard(
  { in: name, guard, condition }: GuardEdit,
  body: readonly Token[],
  text: string,
): Replacement | string {
  const guards = guardsIn(body);
  const conditionOf = ({ condition: { start, end } }: Guard): string =>
    text.slice(start, end).replace(/\s+/g, ' ');
  const exact = guards.filter((g) => isSameCode(conditionOf(g), guard));
  const matches =
    exact.length > 0 ? exact : guards.filter((g) => occurrences(g.tokens, guard).length > 0);
  const [only] = matches;
  if (only === undefined || matches.length > 1) {
    const present =
      guards.length === 0
        ? 'It has no guards.'
        : `Its guards are:${guards.map((g) => `\n  ${conditionOf(g)}`).join('')}`;
    return `\`${guard}\` must match one guard of ${name}, but matches ${matches.length}. ${present}`;
  }
  if (condition !== undefined) return { ...only.condition, replace: condition };
  // The space after the guard is deleted too, so that no empty line is left.
  return {
    start: only.start,
    end: text.length - text.slice(only.end).trimStart().length,
    replace: '',
  };
}

interface Guard extends Span {
  readonly condition: Span;
  /** The tokens of the condition. */
  readonly tokens: readonly Token[];
}

function guardsIn(body: readonly Token[]): readonly Guard[] {
  return body.flatMap((token, i) => {
    if (token.text !== 'if' || body[i - 1]?.text === 'else') return [];
    const close = nextUnnested(body, i + 2, ')');
    const end = nextUnnested(body, close + 1, ';');
    if (body[close + 1]?.text !== 'return' || body[end + 1]?.text === 'else') return [];
    const tokens = body.slice(i + 2, close);
    return [{ ...spanOf(body.slice(i, end + 1)), condition: spanOf(tokens), tokens }];
  });
}

/**
 * Returns the index of the next `wanted` token that is outside all brackets opened since `from`.
 */
function nextUnnested(tokens: readonly Token[], from: number, wanted: string): number {
  let depth = 0;
  for (const [n, { text }] of tokens.slice(from).entries()) {
    if (depth === 0 && text === wanted) return from + n;
    if ('([{'.includes(text)) depth += 1;
    if (')]}'.includes(text)) depth -= 1;
  }
  return tokens.length;
}

function withImports(text: string, imports: Readonly<Record<string, readonly string[]>>): string {
  const present = tokenize((text.match(/^import [^;]*;/gm) ?? []).join('')).map(
    (token) => token.text,
  );
  const lines = Object.entries(imports).flatMap(([from, names]) => {
    const missing = names.filter((name) => !present.includes(name));
    return missing.length === 0 ? [] : [`import { ${missing.join(', ')} } from '${from}';\n`];
  });
  const at = Math.max(0, text.search(/^import /m));
  return `${text.slice(0, at)}${lines.join('')}${text.slice(at)}`;
}

interface Token extends Span {
  readonly text: string;
}

/** Matches a comment, a string, a word, an operator or any other single character. */
const TOKEN =
  /\/\/.*|\/\*[\s\S]*?\*\/|'(?:\\.|[^'\n])*'|"(?:\\.|[^"\n])*"|`(?:\\.|[^`])*`|[\w$]+|\.\.\.|[=!]==|[-+<>]=|=>|&&|\|\||\?[?.]|\S/g;

/**
 * Splits code into tokens. Comments and trailing commas are dropped, because they do not change the
 * meaning.
 */
function tokenize(code: string, offset: number = 0): readonly Token[] {
  return [...code.matchAll(TOKEN)]
    .filter(([text]) => !/^\/[/*]/.test(text))
    .map(({ 0: text, index }) => ({
      text,
      start: offset + index,
      end: offset + index + text.length,
    }))
    .filter(({ text }, i, all) => text !== ',' || !/^[)\]}]$/.test(all[i + 1]?.text ?? ''));
}

/**
 * Returns the tokens of a top-level declaration. In formatted code, it ends before the next line
 * that starts with a word or a comment.
 */
function declarationTokens(text: string, name: string): readonly Token[] {
  const heads = [
    ...text.matchAll(
      /^(?:export )?(?:async )?(?:function\*?|const|class) ([\w$]+)[\s\S]*?(?=\n[\w/]|(?![\s\S]))/gm,
    ),
  ];
  // An overloaded function has several declarations with one name.
  return heads.filter((head) => head[1] === name).flatMap((head) => tokenize(head[0], head.index));
}

function occurrences(tokens: readonly Token[], code: string): readonly Span[] {
  const wanted = tokenize(code);
  if (wanted.length === 0) return [];
  return tokens.flatMap((_, i) =>
    wanted.every(({ text }, n) => tokens[i + n]?.text === text)
      ? [spanOf(tokens.slice(i, i + wanted.length))]
      : [],
  );
}

function isSameCode(a: string, b: string): boolean {
  const left = tokenize(a);
  const right = tokenize(b);
  return left.length === right.length && left.every(({ text }, i) => right[i]?.text === text);
}

function spanOf(tokens: readonly Token[]): Span {
  return { start: tokens[0]?.start ?? 0, end: tokens.at(-1)?.end ?? 0 };
}
