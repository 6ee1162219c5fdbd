/** Writes strings and property names as TypeScript source. */

export function quoted(text: string): string {
  const escaped = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'");
  return `'${escaped}'`;
}

export function propertyName(name: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : quoted(name);
}

/** Returns the expression that reads a property of `x`. */
export function member(x: string, name: string): string {
  return propertyName(name) === name ? `${x}.${name}` : `${x}[${quoted(name)}]`;
}
