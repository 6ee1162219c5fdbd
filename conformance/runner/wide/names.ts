/** Gives the model values of a configuration the names that a wide model has chosen. */
import { cfgTokens, type Source, usageError } from '../../checker/index.ts';
import { isIdentifier } from '../compare/tla.ts';

/**
 * A name that is no identifier becomes a string. The constant in `s1 = s1` keeps its name, so the
 * specification's definitions follow the new value. A configuration has no escapes, so a backslash
 * before a quote stays in the name.
 * @throws TlaError `usage` if two model values would become one, or if none is renamed
 */
export function renamed(config: Source, names: Readonly<Record<string, string>>): Source {
  const tokens = cfgTokens(config);
  const values = tokens.filter(
    ({ kind }, at) => kind === 'word' && ['=', '{', ','].includes(tokens[at - 1]?.text ?? ''),
  );
  const newName = (old: string): string => (Object.hasOwn(names, old) ? names[old] : old) ?? old;

  // One table may serve models of several sizes, so single names need not occur.
  if (!values.some(({ text }) => Object.hasOwn(names, text)))
    throw usageError(`${config.path} has none of the model values that a wide model renames`);

  const owners = new Map<string, string>();
  for (const { text } of values) {
    const other = owners.get(newName(text)) ?? text;
    if (other !== text)
      throw usageError(
        `A wide model gives ${other} and ${text} the same name, ${JSON.stringify(newName(text))}`,
      );
    owners.set(newName(text), text);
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
