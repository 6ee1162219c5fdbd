/**
 * Reads a rule in plain words from the comment above its definition in a built-in specification.
 */
import type { Model } from '../../checker/index.ts';
import type { Failure, Guard } from '../api/types.ts';

/** A leading reference, such as `Section 5.4.2: `. */
const REFERENCE = /^(Sections?|Thesis|Figure)\b[^:]{0,40}: /;

/** The comment that ends above a line, without references and its last full stop. */
function commentAbove(text: string, line: number): string | undefined {
  const above = text.split('\n').slice(0, line - 1);
  const comment = above
    .slice(above.findLastIndex((one) => !/^\s*\\\*/.test(one)) + 1)
    .map((one) => one.replace(/^\s*\\\*\s*/, ''))
    .filter((one) => !one.startsWith('@'))
    .join(' ');
  const rule = comment
    .replace(REFERENCE, '')
    .replace(/ \((Section|Thesis|Figure)\b[^)]*\)/gi, '')
    .replace(/\.$/, '');
  return rule === ''
    ? undefined
    : rule.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
}

/** The rule that a property or an operator states. */
export function ruleOf({ module }: Model, name: string): string | undefined {
  const symbol = module.lookup(name);
  return symbol?.k === 'op' ? commentAbove(symbol.loc.source.text, symbol.loc.line) : undefined;
}

/**
 * Shows the guard that forbids a step, and quotes the comment of the first operator that the guard
 * calls.
 */
export function forbiddenBy(
  model: Model,
  guards: readonly Guard[],
): Pick<Failure, 'detail' | 'excerpt'> {
  const guard = guards.findLast(({ result }) => result === 'fails');
  if (guard === undefined) return {};
  const [rule] = (guard.text.match(/\w+(?=\()/g) ?? []).flatMap(
    (name) => ruleOf(model, name) ?? [],
  );
  const { path, line } = guard.place;
  return {
    ...(rule === undefined ? {} : { detail: `The rule: ${rule}.` }),
    excerpt: { path, line, lines: [['', guard.text, '']], caption: 'This guard is false' },
  };
}
