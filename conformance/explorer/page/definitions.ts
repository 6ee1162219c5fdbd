/**
 * Reads the texts of specifications and code: which words have which colour, and what a name stands
 * for, so that definitions can be opened where they are used.
 */
import type { Texts } from '../api/host.ts';
import type { Place } from '../api/types.ts';

/**
 * A token for syntax highlighting. Each line is tokenized separately, which is accurate enough for
 * that.
 */
export interface Token {
  readonly kind: 'comment' | 'string' | 'number' | 'keyword' | 'operator' | 'name' | 'text';
  readonly text: string;
}

export type Language = 'tla' | 'ts';

const TLA =
  /(\\\*.*|\(\*.*?(?:\*\)|$))|("(?:[^"\\]|\\.)*")|\b(\d+)\b|\b(MODULE|EXTENDS|CONSTANTS?|VARIABLES?|ASSUME|LET|IN|IF|THEN|ELSE|CASE|OTHER|CHOOSE|EXCEPT|DOMAIN|SUBSET|UNION|UNCHANGED|ENABLED|INSTANCE|WITH|LOCAL|LAMBDA|TRUE|FALSE|BOOLEAN|STRING)\b|(\/\\|\\\/|\\[A-Za-z]+|==|=>|~|\|->|->|<<|>>|\.\.|#|'|@)|([A-Za-z_]\w*)/g;
const TS =
  /(\/\/.*|\/\*.*?(?:\*\/|$)|^\s*\*.*)|('(?:[^'\\]|\\.)*'|`(?:[^`\\]|\\.)*`|"(?:[^"\\]|\\.)*")|\b(\d[\d_.]*)\b|\b(export|import|from|function|const|let|return|if|else|for|of|in|while|switch|case|default|break|continue|new|throw|undefined|true|false|readonly|type|interface|extends|satisfies|as|typeof|void)\b|(=>|===|!==|&&|\|\||\?\?|\.\.\.|[?!])|([A-Za-z_$][\w$]*)/g;
const KINDS = ['comment', 'string', 'number', 'keyword', 'operator', 'name'] as const;

export function tokens(line: string, language: Language): readonly Token[] {
  const found: Token[] = [];
  let end = 0;
  for (const match of line.matchAll(language === 'tla' ? TLA : TS)) {
    if (match.index > end) found.push({ kind: 'text', text: line.slice(end, match.index) });
    const kind = KINDS.find((_, n) => match[n + 1] !== undefined) ?? 'text';
    found.push({ kind, text: match[0] });
    end = match.index + match[0].length;
  }
  if (end < line.length) found.push({ kind: 'text', text: line.slice(end) });
  return found;
}

export const languageOf = (path: string): Language => (path.endsWith('.tla') ? 'tla' : 'ts');

/** The files that a file imports or extends, in which its names may be defined. */
export function neighbours(path: string, text: string): readonly string[] {
  const folder = path.slice(0, path.lastIndexOf('/') + 1);
  if (languageOf(path) === 'ts')
    return [...text.matchAll(/from '\.\/([\w-]+\.ts)'/g)].map(([, name = '']) => folder + name);
  const names = /^EXTENDS\s+(.*)$/m.exec(text)?.[1]?.split(/\s*,\s*/) ?? [];
  return names.map((name) => `${folder}${name.trim()}.tla`);
}

type Lines = Pick<Place, 'line' | 'endLine'>;

/**
 * What is defined in a text, by its names. Pictures ask for many names at each step, so a text is
 * read once.
 */
const known = new Map<string, ReadonlyMap<string, Lines>>();

function definitionsIn(text: string, language: Language): ReadonlyMap<string, Lines> {
  const before = known.get(text);
  if (before !== undefined) return before;
  const found = new Map<string, Lines>();
  const head =
    language === 'tla' ? /^([A-Za-z_]\w*)(?:\(.*?\))?\s*==/ : /^(?:export )?function ([\w$]+)[(<]/;
  // A definition of TLA+ ends before the next line that begins at the left, or is empty; a function
  // with its brace.
  const isAfter = (line: string): boolean =>
    language === 'tla' ? !/^\s+\S/.test(line) : /^\};?\s*($|\/)/.test(line);
  const lines = text.split('\n');
  lines.forEach((line, first) => {
    const name = head.exec(line)?.[1];
    if (name === undefined || found.has(name)) return;
    let after = first + 1;
    while (after < lines.length && !isAfter(lines[after] ?? '')) after += 1;
    found.set(name, {
      line: first + 1,
      endLine: language === 'tla' ? after : Math.min(after + 1, lines.length),
    });
  });
  known.set(text, found);
  return found;
}

/** The location of a definition, without the comment above it. */
export function definitionOf(texts: Texts, language: Language, name: string): Place | undefined {
  for (const [path, text] of texts) {
    const lines =
      languageOf(path) === language ? definitionsIn(text, language).get(name) : undefined;
    if (lines !== undefined) return { path, ...lines };
  }
  return undefined;
}

export const linesOf = (texts: Texts, { path, line, endLine }: Place): readonly string[] =>
  (texts.get(path) ?? '').split('\n').slice(line - 1, endLine);

const namesIn = (lines: readonly string[]): readonly string[] =>
  lines.join('\n').match(/[A-Za-z_]\w*/g) ?? [];

const MAX_DEPTH = 3;

/**
 * The chain of names to open in order to get from `from` to a definition that satisfies `isThere`,
 * or undefined if there is none.
 */
export function wayTo(
  texts: Texts,
  from: Place,
  isThere: (place: Place) => boolean,
): readonly string[] | undefined {
  let ways: readonly { readonly place: Place; readonly names: readonly string[] }[] = [
    { place: from, names: [] },
  ];
  const seen = new Set<string>();
  for (let depth = 0; depth <= MAX_DEPTH; depth++) {
    const found = ways.find(({ place }) => isThere(place));
    if (found !== undefined) return found.names;
    ways = ways.flatMap(({ place, names }) =>
      namesIn(linesOf(texts, place)).flatMap((name) => {
        if (seen.has(name)) return [];
        seen.add(name);
        const next = definitionOf(texts, languageOf(place.path), name);
        return next === undefined || next.line === place.line
          ? []
          : [{ place: next, names: [...names, name] }];
      }),
    );
  }
  return undefined;
}
