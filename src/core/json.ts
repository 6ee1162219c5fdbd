/** Parses untrusted JSON, and tests its values without copying them. */

/** Returns `undefined` if the JSON is invalid. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function isIndex(x: unknown): x is number {
  return Number.isSafeInteger(x) && Number(x) >= 0;
}
