/**
 * Lists the functions and methods in a file of JavaScript, TypeScript, Go, Rust or Python. It uses
 * patterns instead of parsers, because a report needs only a line number and must not depend on the
 * language's tools.
 */

/** A named definition in a source file. */
export interface Definition {
  readonly name: string;
  /** The class, receiver type, object or namespace that contains the definition. */
  readonly owner: string | undefined;
  /** The offset of the line that contains the name. */
  readonly start: number;
  /** The number of that line, counted from 1. */
  readonly line: number;
  /** False for a class, and for a variable that is not plainly a function. */
  readonly isFunction: boolean;
  /** True for an exported definition of JavaScript or TypeScript. */
  readonly isExported: boolean;
}

/**
 * Lists the definitions in source order. The file's extension selects the language; the default is
 * TypeScript.
 */
export function definitionsIn(text: string, file: string): readonly Definition[] {
  const languages = { '.go': inGo, '.rs': inRust, '.py': inPython };
  const list = Object.entries(languages).find(([suffix]) => file.endsWith(suffix))?.[1] ?? inScript;
  const matches = list(text).toSorted((a, b) => a.start - b.start);

  let line = 1;
  return matches.map((match, i) => {
    line += text.slice(matches[i - 1]?.start ?? 0, match.start).split('\n').length - 1;
    return { ...match, line };
  });
}

/** A definition before the lines are counted. */
type Match = Omit<Definition, 'line'>;

/** A range of the text whose definitions belong to `name`. */
interface Block {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

const COMMENT = String.raw`//.*|/\*[\s\S]*?\*/`;
const QUOTED = String.raw`'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"`;

/**
 * Replaces comments with spaces and strings with quotes, so that words and brackets in them do not
 * count.
 */
function blanked(text: string, ...patterns: readonly string[]): string {
  return text.replace(new RegExp(patterns.join('|'), 'g'), (found) =>
    found.replace(/[^\n]/g, /^[/#]/.test(found) ? ' ' : '"'),
  );
}

/** The offset after the bracket that closes the one at `open`. */
export function afterBrackets(code: string, open: number): number {
  let depth = 0;
  for (let i = open; i < code.length; i++) {
    const c = code.charAt(i);
    if ('([{'.includes(c)) depth += 1;
    else if (')]}'.includes(c)) depth -= 1;
    if (depth === 0) return i + 1;
  }
  return code.length;
}

/**
 * @param head matches up to and including a block's opening brace, and captures the block's name
 */
function blocksIn(code: string, head: RegExp): readonly Block[] {
  return [...code.matchAll(head)].map(({ 0: found, 1: name = '', index }) => {
    const from = index + found.length - 1;
    return { name, from, to: afterBrackets(code, from) };
  });
}

function definition(code: string, name: string, at: number, blocks: readonly Block[]): Match {
  const [innermost] = blocks
    .filter(({ from, to }) => from < at && at < to)
    .sort((a, b) => b.from - a.from);
  return {
    name,
    owner: innermost?.name,
    start: code.lastIndexOf('\n', at) + 1,
    isFunction: true,
    isExported: false,
  };
}

function inGo(text: string): readonly Match[] {
  const code = blanked(text, COMMENT, QUOTED, '`[^`]*`');
  const functions = code.matchAll(/^func\s*(?:\(\s*(?:\w+\s+)?\*?\s*(\w+)[^)]*\)\s*)?(\w+)/gm);
  return [
    ...[...functions].map(({ 1: owner, 2: name = '', index }) => ({
      ...definition(code, name, index, []),
      owner,
    })),
    ...typesIn(code, /^type\s+(\w+)/gm),
  ];
}

function inRust(text: string): readonly Match[] {
  // A single quote also starts a lifetime, so only one character may follow it.
  const code = blanked(
    text,
    COMMENT,
    String.raw`\br(#+)"[\s\S]*?"\1|"(?:\\[\s\S]|[^"\\])*"|'(?:\\.[^']*|[^'\\])'`,
  );
  const heads = blocksIn(
    code,
    /^[ \t]*(?:pub(?:\(\w+\))?\s+|unsafe\s+)*(?:impl|trait|mod)\b([^{;]*)\{/gm,
  );
  const blocks = heads.map((block) => ({ ...block, name: implementedType(block.name) }));
  // A semicolon after the parameters marks a trait's method without a body.
  const functions = [...code.matchAll(/\bfn\s+(?:r#)?(\w+)/g)].filter(
    ({ index }) =>
      !/^(?:[^{;[]|\[[^\]]*\])*;/.test(code.slice(afterBrackets(code, code.indexOf('(', index)))),
  );
  return [
    ...functions.map(({ 1: name = '', index }) => definition(code, name, index, blocks)),
    ...typesIn(code, /\b(?:struct|enum)\s+(\w+)/g),
  ];
}

/** Returns `Lock` for the head `<T> Guard<T> for sync::Lock<T> where T: Send`. */
function implementedType(head: string): string {
  let plain = head.replaceAll('->', '');
  while (/<[^<>]*>/.test(plain)) plain = plain.replace(/<[^<>]*>/g, '');
  return /(\w+)\s*(?:\bwhere\b|:(?!:)|$)/.exec(plain)?.[1] ?? '';
}

function inPython(text: string): readonly Match[] {
  const code = blanked(text, String.raw`#.*|"""[\s\S]*?"""|'''[\s\S]*?'''`, QUOTED);
  const blocks = [...code.matchAll(/^([ \t]*)class\s+(\w+)/gm)].map(
    ({ 1: indent = '', 2: name = '', index }) => {
      // The class ends at the next statement that is not indented further.
      const length = code.slice(index).search(new RegExp(`\\n[ \\t]{0,${indent.length}}[\\w@]`));
      return { name, from: index, to: length < 0 ? code.length : index + length };
    },
  );
  const functions = code.matchAll(/^[ \t]*(?:async\s+)?def\s+(\w+)/gm);
  return [
    ...[...functions].map(({ 1: name = '', index }) => definition(code, name, index, blocks)),
    ...typesIn(code, /^[ \t]*class\s+(\w+)/gm),
  ];
}

function typesIn(code: string, pattern: RegExp): readonly Match[] {
  return [...code.matchAll(pattern)].map(({ 1: name = '', index }) => ({
    ...definition(code, name, index, []),
    isFunction: false,
  }));
}

/** Type parameters or arguments, nested up to three deep. */
const GENERICS = '<(?:=>|[^<>]|<(?:=>|[^<>]|<[^<>]*>)*>)*>';
const TEMPLATE = String.raw`\x60(?:\\[\s\S]|[^\x60\\])*\x60`;
const REGEXP = String.raw`(?=/)(?<=(?:[(,=:!?&|[]|=>|return)\s*)/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[])+/`;
const MODIFIERS = String.raw`(?:(?:@[\w$.]+(?:\(.*?\))?|public|private|protected|static|override|readonly|async|get|set)[ \t]+)*`;
const DECLARED =
  /(?<![\w$.])(export\s+(?:default\s+)?)?(?:abstract\s+|async\s+)?(function\b\s*\*?|(?:class|const|let|var)\b)\s*([\w$]+)/g;
const MEMBER = new RegExp(
  String.raw`(?:^|[{};,])[ \t]*${MODIFIERS}(?:\*[ \t]*)?(?:this\.)?(#?[\w$]+)(?=\??\s*[<(:=])`,
  'gm',
);
const OWNER = new RegExp(
  String.raw`\b(?:class(?! extends)|namespace|const|let|var)\s+([\w$]+)(?:(?<=class\s+[\w$]+)(?:${GENERICS}|[^{<])*|\s*|(?::[^=;]*)?\s*=\s*(?:class\b[^{]*)?)\{`,
  'g',
);
const TYPE_BODY = new RegExp(
  String.raw`\b(?:interface\s+([\w$]+)(?:${GENERICS}|[^{<])*|type\s+[\w$]+(?:${GENERICS})?\s*=\s*)\{`,
  'g',
);
const PARAMETERS = new RegExp(String.raw`^\s*(?:${GENERICS})?\s*\(`);
const STATEMENTS: readonly string[] = ['if', 'for', 'while', 'switch', 'catch', 'function'];

export function blankedScript(text: string): string {
  return blanked(text, COMMENT, QUOTED, TEMPLATE, REGEXP);
}

function inScript(text: string): readonly Match[] {
  const code = blankedScript(text);
  const blocks = blocksIn(code, OWNER);
  const types = blocksIn(code, TYPE_BODY);
  const declared = [...code.matchAll(DECLARED)].flatMap(
    ({ 0: found, 1: exported, 2: keyword = '', 3: name = '', index }) => {
      const end = index + found.length;
      const isKeyword = keyword.startsWith('function');
      if (isKeyword && !hasBody(code, end)) return [];
      const isFunction = isKeyword || (keyword !== 'class' && isFunctionValue(code, end));
      return [
        {
          ...definition(code, name, index, blocks),
          isFunction,
          isExported: exported !== undefined,
        },
      ];
    },
  );
  const members = [...code.matchAll(MEMBER)].flatMap(({ 0: found, 1: name = '', index }) => {
    const end = index + found.length;
    if (STATEMENTS.includes(name) || types.some(({ from, to }) => from < end && end < to))
      return [];
    return hasBody(code, end) || isFunctionValue(code, end)
      ? [definition(code, name, end - 1, blocks)]
      : [];
  });
  return [...declared, ...members];
}

/** The offset after the parameter list that starts at `at`, if one does. */
function afterParameters(code: string, at: number): number | undefined {
  const head = PARAMETERS.exec(code.slice(at))?.[0];
  return head === undefined ? undefined : afterBrackets(code, at + head.length - 1);
}

/**
 * True if parameters and a body follow. A call, an overload and an abstract method have no body.
 */
function hasBody(code: string, at: number): boolean {
  const end = afterParameters(code, at);
  return end !== undefined && code.charAt(afterType(code, end)) === '{';
}

/**
 * Skips an optional type annotation, and returns the offset of the next token.
 * @param arrows whether `=>` continues the type
 */
function afterType(code: string, at: number, arrows = true): number {
  let i = at + code.slice(at).search(/\S|$/);
  if (code[i] !== ':') return i;
  // After these tokens a type is incomplete, so a brace starts an object type and a line break does
  // not end the type.
  const isIncomplete = (): boolean => /(?:[:|&<,?]|=>|\bis|\bextends)\s*$/.test(code.slice(at, i));
  let angles = 0;
  while (i < code.length) {
    const c = code.charAt(i);
    if (c === '(' || c === '[' || (c === '{' && isIncomplete())) i = afterBrackets(code, i);
    else if (code.startsWith('=>', i) && (arrows || angles > 0)) i += 2;
    else if ('{};=)'.includes(c) || (c === ',' && angles === 0)) return i;
    else if (c === '\n' && angles === 0 && !isIncomplete() && !/^\s*[|&{]/.test(code.slice(i)))
      return i;
    else {
      angles += c === '<' ? 1 : c === '>' ? -1 : 0;
      i += 1;
    }
  }
  return i;
}

/** True if the name that ends at `at` is given an arrow function or a function expression. */
function isFunctionValue(code: string, at: number): boolean {
  const typed = afterType(code, at);
  const value = code[typed] === '=' ? typed + 1 : code[at] === ':' ? at + 1 : undefined;
  if (value === undefined) return false;
  const from = value + (/^\s*(?:async\b\s*)?/.exec(code.slice(value))?.[0].length ?? 0);
  if (/^(?:function\b|[\w$]+\s*=>)/.test(code.slice(from))) return true;
  const end = afterParameters(code, from);
  return end !== undefined && code.startsWith('=>', afterType(code, end, false));
}
