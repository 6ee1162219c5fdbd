/** Writes strings and property names as TypeScript source. */

const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;
/** A longer number may be rounded, and would then name another property. */
const INDEX = /^(0|[1-9]\d{0,8})$/;

export function quoted(text: string): string {
  const escaped = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'");
  return `'${escaped}'`;
}

export function propertyName(name: string): string {
  return IDENTIFIER.test(name) ? name : quoted(name);
}

/** Returns the expression that reads a property of `x`. */
export function member(x: string, name: string): string {
  return IDENTIFIER.test(name) ? `${x}.${name}` : `${x}[${INDEX.test(name) ? name : quoted(name)}]`;
}
