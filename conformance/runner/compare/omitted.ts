/** The rule for `omit`, which is the same in every kind of binding. */
import { TlaError } from '../../checker/index.ts';

/**
 * Holds `read` to the binding's `omit`.
 * @param absent the variables that `read` has left out
 * @param isJson whether the line to add needs the syntax of JSON
 * @throws TlaError
 */
export function requireOmitted(
  omit: readonly string[],
  absent: readonly string[],
  returned: readonly string[],
  isJson: boolean = false,
): void {
  const lost = absent.filter((name) => !omit.includes(name));
  if (lost.length > 0) {
    const names = [...omit, ...lost].map((name) => (isJson ? `"${name}"` : `'${name}'`));
    throw new TlaError(
      'config',
      `\`read\` leaves out ${lost.join(', ')}, which \`omit\` does not list. If that is intended, add this to the binding:\n  ${isJson ? '"omit"' : 'omit'}: [${names.join(', ')}],`,
    );
  }
  const extra = omit.filter((name) => returned.includes(name));
  if (extra.length > 0)
    throw new TlaError(
      'config',
      `\`omit\` lists ${extra.join(', ')}, but the binding supplies that`,
    );
}
