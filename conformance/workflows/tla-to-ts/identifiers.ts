/** Chooses TypeScript identifiers for the names of a specification. */

/** JavaScript's reserved words, and the globals that generated code uses. */
const RESERVED: readonly string[] =
  `break case catch class const continue debugger default delete do else enum export extends false finally for function if import in instanceof new null return
  super switch this throw true try typeof var void while with yield let static await implements interface package private protected public arguments eval undefined
  Array Map Object Set Error Extract Partial Readonly ReadonlyMap ReadonlySet Record notWritten`.split(
    /\s+/,
  );

/** The identifiers of one scope. */
export class Identifiers {
  private readonly used: Set<string>;

  /**
   * @param taken the names that the generated code already uses in this scope
   * @param reserved the names that JavaScript does not allow in this scope
   */
  constructor(taken: readonly string[], reserved: readonly string[] = RESERVED) {
    this.used = new Set([...reserved, ...taken]);
  }

  /** Returns a valid identifier that resembles `wanted` and is not yet in use. */
  add(wanted: string): string {
    let name = wanted.replace(/[^\w$]+/g, '_').replace(/^(?=\d)/, '_');
    while (this.used.has(name)) name += '_';
    this.used.add(name);
    return name;
  }
}

/** Converts "fair-lock" to "fairLock". */
export function camel(name: string): string {
  return name.replace(/[^A-Za-z0-9]+(\w)/g, (_, letter: string) => letter.toUpperCase());
}
