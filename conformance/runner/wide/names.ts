/** Gives the model values of a configuration the names that a property-based test has chosen. */
import { cfgTokens, type Source, typeOfModelValue, usageError } from '../../checker/index.ts';
import { suggestion } from '../compare/binding-problem.ts';
import { isIdentifier } from '../compare/tla.ts';

type Names = Readonly<Record<string, string>>;

/** A configuration reads these words as booleans. */
const BOOLEANS: readonly string[] = ['TRUE', 'FALSE'];

function modelValues(config: Source): ReturnType<typeof cfgTokens> {
  const tokens = cfgTokens(config);
  return tokens.filter(
    ({ kind, text }, at) =>
      kind === 'word' &&
      !BOOLEANS.includes(text) &&
      ['=', '{', ','].includes(tokens[at - 1]?.text ?? ''),
  );
}

/** A configuration can have this text as a model value, or between quotes. */
export function isName(x: unknown): boolean {
  return typeof x === 'string' && /^([^"\\\r\n]|\\[ntrf\\"])*$/.test(x) && !BOOLEANS.includes(x);
}

/**
 * A misspelled key would silently leave a name tame. But one table may serve models of several
 * sizes, so it may have s9 if the configuration has s1.
 * @throws TlaError `usage`
 */
export function checkRenamedValues(config: Source, names: Names): void {
  const values = modelValues(config).map(({ text }) => text);
  const seriesOf = (value: string): string => value.replace(/\d+$/, '1');
  const known = new Set(values.map(seriesOf));
  const unknown = Object.keys(names).find((key) => !known.has(seriesOf(key)));
  if (unknown === undefined) return;
  throw usageError(
    `A property-based test renames ${unknown}, but ${config.path} has no such model value${suggestion(unknown, values)}`,
  );
}

/** A name that is no identifier becomes a string, which has no type. */
function typeOf(name: string): string | undefined {
  return isIdentifier(name) ? typeOfModelValue(name) : undefined;
}

/**
 * A name that is no identifier becomes a string. The constant in `s1 = s1` keeps its name, so the
 * specification's definitions follow the new value. A configuration has no escapes, so a backslash
 * before a quote stays in the name.
 * @throws TlaError `usage` if two model values would become one, if one would get another type, or
 *   if none is renamed
 */
export function renamed(config: Source, names: Names): Source {
  const values = modelValues(config);
  const newName = (old: string): string => (Object.hasOwn(names, old) ? names[old] : old) ?? old;
  if (!values.some(({ text }) => Object.hasOwn(names, text)))
    throw usageError(
      `A property-based test renames ${Object.keys(names).join(', ') || 'nothing'}, but ${config.path} has none of these model values`,
    );

  const owners = new Map<string, string>();
  for (const { text } of values) {
    const other = owners.get(newName(text)) ?? text;
    if (other !== text)
      throw usageError(
        `A property-based test gives ${other} and ${text} the same name, ${JSON.stringify(newName(text))}`,
      );
    owners.set(newName(text), text);
    const type = typeOf(newName(text));
    if (type !== undefined && type !== typeOf(text))
      throw usageError(
        `A property-based test renames ${text} to ${newName(text)}, which is a model value of the type ${type}. Choose a name whose second character is not an underscore`,
      );
  }

  const lines = config.text.split('\n');
  for (const { text, loc } of values.toReversed()) {
    const name = newName(text);
    const line = lines[loc.line - 1] ?? '';
    const literal = isIdentifier(name) ? name : `"${name}"`;
    lines[loc.line - 1] =
      line.slice(0, loc.col - 1) + literal + line.slice(loc.col - 1 + text.length);
  }
  return { ...config, text: lines.join('\n') };
}
