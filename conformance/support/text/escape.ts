/**
 * Escapes the user's text (names, strings, paths, messages) for each output format, so that it
 * cannot inject markup or commands. Unsafe characters are written as `\uXXXX`, which is also valid
 * inside a JSON string.
 */

/**
 * Matches control characters except tab and LF, Unicode's line and paragraph separators, and text
 * direction controls.
 */
const UNSAFE = /[^\P{Cc}\t\n]|[\u2028-\u202e\u2066-\u2069\ufffe\uffff]/gu;

/**
 * GitHub Actions interprets `::command::` at the start of a line, even after white space, and
 * `##[command]` anywhere.
 */
const COMMAND = /^([^\S\n]*:)(:)|(##)(\[)/gm;

function code(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function visible(text: string): string {
  return text.replaceAll('\r\n', '\n').replace(UNSAFE, code);
}

function withoutCommands(text: string, escaped: (character: string) => string): string {
  return text.replace(COMMAND, (found) => found.slice(0, -1) + escaped(found.slice(-1)));
}

/** Escapes line breaks, so that a name stays on one line. */
export function oneLine(text: string): string {
  return text.replace(/[\n\r]/g, (end) => (end === '\n' ? '\\n' : '\\r'));
}

/**
 * Escapes text or JSON for a terminal or a CI log.
 * @param own matches the program's own control sequences, which are kept. It must have exactly one
 *   capture group.
 */
export function terminalText(text: string, own?: RegExp): string {
  const parts = own === undefined ? [text] : text.split(own);
  return withoutCommands(
    parts.map((part, i) => (i % 2 === 0 ? visible(part) : part)).join(''),
    code,
  );
}

/** Escapes the message of a GitHub Actions workflow command. */
export function annotationText(text: string): string {
  return text
    .replace(/[%\r\n]/g, encodeURIComponent)
    .replace(UNSAFE, code)
    .replaceAll('##[', `##${code('[')}`);
}

/** Escapes a property value of a workflow command. */
export function annotationProperty(text: string): string {
  return annotationText(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

function reference(character: string): string {
  return `&#${character.charCodeAt(0)};`;
}

/** XML 1.0 cannot represent most control characters or lone surrogates, so they are dropped. */
const NOT_XML = /[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu;

export function xmlText(text: string): string {
  const escaped = text
    .replace(NOT_XML, '')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
  return withoutCommands(escaped.replace(UNSAFE, reference), reference);
}

export function xmlAttribute(text: string): string {
  return xmlText(text)
    .replaceAll('"', '&quot;')
    .replace(/[\n\t]/g, reference);
}

/** Escapes the content of an HTML element. */
export function htmlText(text: string): string {
  return xmlText(visible(text));
}

/**
 * Escapes the content of an HTML element inside Markdown, where an empty line would end the HTML
 * block.
 */
export function htmlLine(text: string): string {
  return htmlText(oneLine(text));
}

/**
 * Escapes one line of Markdown, such as a heading or a table cell. Bare URLs are escaped too,
 * because GitHub would link them.
 */
export function markdownText(text: string): string {
  return visible(text)
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/[\\`*_[\]|~#$]|:(?=\/\/)|(?<=www)\.|^[-+=:]|(?<=^\d+)[.)](?= |$)/gi, '\\$&')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
}

/** Returns a code fence that is longer than any run of its character in the text. */
function fenceFor(text: string, character: '`' | '~', least: number): string {
  const runs = text.match(new RegExp(`${character}+`, 'g')) ?? [];
  return character.repeat(runs.reduce((longest, run) => Math.max(longest, run.length + 1), least));
}

export function markdownCode(text: string): string {
  const shown = terminalText(oneLine(text));
  const fence = fenceFor(shown, '`', 1);
  return fence.length === 1 ? `${fence}${shown}${fence}` : `${fence} ${shown} ${fence}`;
}

export function markdownBlock(text: string, language: 'text' | 'diff' = 'text'): string {
  const fence = fenceFor(text, '~', 3);
  return `${fence}${language}\n${terminalText(text)}\n${fence}`;
}

export function markdownLink(label: string, url: string): string {
  const target = url.replace(/[^!-~]|[()<>[\\]/gu, (character) => escapedBytes(character, '%'));
  return `[${markdownText(label)}](${target})`;
}

/** Quotes words for a shell. */
export function shellWords(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

function shellWord(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (terminalText(oneLine(word)) === word) return `'${word.replaceAll("'", "'\\''")}'`;
  // Printing would change this word, so its bytes are written as escapes.
  return `$'${word.replace(/[^\w ./=-]+/g, (text) => escapedBytes(text, '\\x'))}'`;
}

function escapedBytes(text: string, prefix: string): string {
  return Array.from(
    new TextEncoder().encode(text),
    (byte) => prefix + byte.toString(16).padStart(2, '0'),
  ).join('');
}
