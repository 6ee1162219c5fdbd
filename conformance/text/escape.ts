/**
 * Keeps users' text (names, strings, paths, messages) from acting in our output. There is one function for each format.
 * A character that would act is written as `\uXXXX`, which means the same character inside a JSON string.
 */

/** Control characters but tab and LF, the separators of Unicode, and the controls that reverse the direction of text. */
const ACTIVE = /[^\P{Cc}\t\n]|[\u2028-\u202e\u2066-\u2069\ufffe\uffff]/gu;

/** The runner of GitHub Actions reads `::command::` after any white space at the start of a line, and `##[command]` anywhere. */
const COMMAND = /^([^\S\n]*:)(:)|(##)(\[)/gm;

function code(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function visible(text: string): string {
  return text.replaceAll('\r\n', '\n').replace(ACTIVE, code);
}

function withoutCommands(text: string, escaped: (character: string) => string): string {
  return text.replace(COMMAND, (found) => found.slice(0, -1) + escaped(found.slice(-1)));
}

/** A name that must stay on its line, in any format. */
export function oneLine(text: string): string {
  return text.replace(/[\n\r]/g, (end) => (end === '\n' ? '\\n' : '\\r'));
}

/** Text or JSON for a terminal or the log of a CI job. @param own matches, in one group, the control sequences that the program writes itself */
export function terminalText(text: string, own?: RegExp): string {
  const parts = own === undefined ? [text] : text.split(own);
  return withoutCommands(parts.map((part, i) => (i % 2 === 0 ? visible(part) : part)).join(''), code);
}

/** The message of a workflow command of GitHub Actions. */
export function annotationText(text: string): string {
  return text
    .replace(/[%\r\n]/g, encodeURIComponent)
    .replace(ACTIVE, code)
    .replaceAll('##[', `##${code('[')}`);
}

/** The value of a property of a workflow command. */
export function annotationProperty(text: string): string {
  return annotationText(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

function reference(character: string): string {
  return `&#${character.charCodeAt(0)};`;
}

/** XML 1.0 has no form for most control characters, nor for half of a surrogate pair, so they are left out. */
const NOT_XML = /[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu;

export function xmlText(text: string): string {
  const escaped = text.replace(NOT_XML, '').replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return withoutCommands(escaped.replace(ACTIVE, reference), reference);
}

export function xmlAttribute(text: string): string {
  return xmlText(text)
    .replaceAll('"', '&quot;')
    .replace(/[\n\t]/g, reference);
}

/** The content of an element. */
export function htmlText(text: string): string {
  return xmlText(visible(text));
}

/** The same within Markdown, where an empty line would end the HTML. */
export function htmlLine(text: string): string {
  return htmlText(oneLine(text));
}

/** One line of Markdown: a paragraph, a heading, an item or a cell. GitHub would also make links of bare addresses. */
export function markdownText(text: string): string {
  return visible(text)
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/[\\`*_[\]|~#$]|:(?=\/\/)|(?<=www)\.|^[-+=:]|(?<=^\d+)[.)](?= |$)/gi, '\\$&')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
}

/** A fence of this character that is longer than any run of it in the text. */
function fenceFor(text: string, character: '`' | '~', least: number): string {
  const runs = text.match(new RegExp(`${character}+`, 'g')) ?? [];
  return character.repeat(runs.reduce((longest, run) => Math.max(longest, run.length + 1), least));
}

export function markdownCode(text: string): string {
  const shown = terminalText(oneLine(text));
  const fence = fenceFor(shown, '`', 1);
  return fence.length === 1 ? `${fence}${shown}${fence}` : `${fence} ${shown} ${fence}`;
}

export function markdownBlock(text: string): string {
  const fence = fenceFor(text, '~', 3);
  return `${fence}text\n${terminalText(text)}\n${fence}`;
}

export function markdownLink(label: string, url: string): string {
  const target = url.replace(/[^!-~]|[()<>[\\]/gu, (c) =>
    [...new TextEncoder().encode(c)].map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join(''),
  );
  return `[${markdownText(label)}](${target})`;
}

/** A `lockstep` command line, quoted for a shell. */
export function shellLine(argv: readonly string[]): string {
  return ['lockstep', ...argv].map(shellWord).join(' ');
}

function shellWord(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (terminalText(oneLine(word)) === word) return `'${word.replaceAll("'", "'\\''")}'`;
  // Printing would change this word, so its bytes are written as escapes.
  const escaped = (text: string): string =>
    Array.from(new TextEncoder().encode(text), (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
  return `$'${word.replace(/[^\w ./=-]+/g, escaped)}'`;
}
