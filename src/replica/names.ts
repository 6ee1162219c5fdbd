/** Explains why a name is invalid, if it is. The rules exist because names are used as object keys, and are joined with commas and semicolons. */
export function whyNoName(name: unknown): string | undefined {
  if (typeof name !== 'string' || !/^[^\s,;]{1,200}$/.test(name))
    return `${JSON.stringify(name)} cannot be the name of a member: use 1 to 200 characters, without spaces, commas or semicolons`;
  return name in Object.prototype || name === 'Nil' ? `${name} cannot be the name of a member: it is reserved` : undefined;
}

/** Checks the name of a replica. @throws TypeError */
export function checkName(name: unknown): void {
  const why = whyNoName(name);
  if (why !== undefined) throw new TypeError(why);
}
