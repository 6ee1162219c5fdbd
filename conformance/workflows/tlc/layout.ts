/** Breaks long values into lines at the same points as TLC. */

const WIDTH = 80;

interface Form {
  readonly open: string;
  readonly close: string;
  readonly separator: string;
  /** Separates a key from its value in functions and records. */
  readonly arrow?: string;
}

const SET: Form = { open: '{', close: '}', separator: ',' };
const SEQUENCE: Form = { open: '<<', close: '>>', separator: ',' };
const FUNCTION: Form = { open: '(', close: ')', separator: ' @@', arrow: ' :>' };
const RECORD: Form = { open: '[', close: ']', separator: ',', arrow: ' |->' };
const FORMS: readonly Form[] = [SET, SEQUENCE, FUNCTION, RECORD];

/** The indentation of a value that is printed below its key. */
const INDENT = '    ';

/** Finds the offsets of a word outside brackets and strings. */
function placesOf(text: string, word: string): readonly number[] {
  const places: number[] = [];
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const c = text.charAt(at);
    if (c === '"') {
      for (at += 1; text.charAt(at) !== '"' && at < text.length; at++)
        if (text.charAt(at) === '\\') at += 1;
    } else if (depth === 0 && text.startsWith(word, at)) places.push(at);
    else if ('{(['.includes(c)) depth += 1;
    else if ('})]'.includes(c)) depth -= 1;
    else if (text.startsWith('<<', at) || text.startsWith('>>', at)) {
      depth += c === '<' ? 1 : -1;
      at += 1;
    }
  }
  return places;
}

function split(text: string, word: string): readonly string[] {
  const ends = [...placesOf(text, word), text.length];
  return ends.map((end, n) =>
    text.slice(n === 0 ? 0 : (ends[n - 1] ?? 0) + word.length, end).trim(),
  );
}

/**
 * @param width the columns that are left on the line
 * @param trailer the columns to reserve on the last line for closing brackets
 * @param margin the indentation of continuation lines
 */
function laidOut(text: string, width: number, trailer: number, margin: string): string {
  if (text.length <= width - trailer) return text;
  const form = FORMS.find(({ open, close }) => text.startsWith(open) && text.endsWith(close));
  const elements = form && split(text.slice(form.open.length, -form.close.length), form.separator);
  const { arrow } = form ?? {};
  // Other expressions in brackets, such as [S -> T], are not broken.
  if (
    form === undefined ||
    elements === undefined ||
    (arrow !== undefined && elements.some((e) => placesOf(e, arrow).length === 0))
  )
    return text;
  const inner = margin + ' '.repeat(form.open.length + 1);
  const room = width - form.open.length - 1;
  const lines = elements.map((element, n) => {
    const isLast = n === elements.length - 1;
    const after = isLast ? trailer + form.close.length + 1 : form.separator.length;
    const shown =
      arrow === undefined
        ? laidOut(element, room, after, inner)
        : pair(element, arrow, room, after, inner);
    return isLast ? shown : shown + form.separator;
  });
  return `${form.open} ${lines.join(`\n${inner}`)} ${form.close}`;
}

function pair(
  element: string,
  arrow: string,
  width: number,
  after: number,
  margin: string,
): string {
  const [argument = '', ...rest] = split(element, arrow);
  const value = rest.join(`${arrow} `);
  if (argument.length + arrow.length + 1 + value.length + after <= width)
    return `${argument}${arrow} ${value}`;
  const above =
    argument.length + arrow.length <= width
      ? argument
      : laidOut(argument, width, after + arrow.length, margin);
  return `${above}${arrow}\n${margin}${INDENT}${laidOut(value, width - INDENT.length, after, margin + INDENT)}`;
}

const STRING = /"(?:[^"\\]|\\.)*"/g;

/**
 * TLC does not break a value that contains a name with an underscore, or a string with a quotation
 * mark.
 */
function staysOnOneLine(value: string): boolean {
  return (
    value.replace(STRING, '').includes('_') ||
    (value.match(STRING) ?? []).some((text) => text.slice(1, -1).includes('"'))
  );
}

export function layout(value: string): string {
  return staysOnOneLine(value) ? value : laidOut(value, WIDTH, 0, '');
}
