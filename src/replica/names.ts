/**
 * Explains why a name is invalid, if it is. The rules exist because names are used as object keys,
 * and are joined with commas and semicolons.
 */
export function whyNoName(name: unknown): string | undefined {
  if (typeof name !== 'string' || !/^[^\s,;]{1,200}$/.test(name))
    return `${JSON.stringify(name)} cannot be the name of a member: use 1 to 200 characters, without spaces, commas or semicolons`;
  return name in Object.prototype || name === 'Nil'
    ? `${name} cannot be the name of a member: it is reserved`
    : undefined;
}

/** Checks the name of a replica. @throws TypeError */
export function checkName(name: unknown): void {
  const why = whyNoName(name);
  if (why !== undefined) throw new TypeError(why);
}

/** Explains what is wrong with the option `syncFrom`, or returns `undefined` if it is valid. */
export function whyNoSources(
  names: readonly string[] | undefined,
  protocol: string | undefined,
): string | undefined {
  if (names === undefined) return undefined;
  if (!Array.isArray(names)) return 'syncFrom must be a list of names';
  if (protocol !== 'pull-raft')
    return `${protocol} has no sync sources: choose the protocol pull-raft, or name no sources`;
  return names.map(whyNoName).find((why) => why !== undefined);
}
