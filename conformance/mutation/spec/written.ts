/** Finds where the expressions of a specification are written. */
import { type Arg, codeOf, type Loc } from '../../checker/index.ts';

export function contains(outer: Loc, inner: Loc): boolean {
  const startsInside = (inner.line - outer.line || inner.col - outer.col) >= 0;
  return (
    outer.source.path === inner.source.path &&
    startsInside &&
    (inner.endLine - outer.endLine || inner.endCol - outer.endCol) <= 0
  );
}

/**
 * Returns the places of the operands of a conjunction or comparison. A name that INSTANCE
 * substitutes has the location of its substitute, so its own place is taken from the text between
 * the other operands.
 */
export function operandPlaces({
  loc,
  args,
}: {
  readonly loc: Loc;
  readonly args: readonly Arg[];
}): readonly Loc[] {
  const written = args.map((arg) => arg.loc).filter((place) => contains(loc, place));
  if (written.length === args.length) return written;
  const names = codeOf(loc)
    .split('\n')
    .flatMap((text, n) =>
      [...text.matchAll(/\/\\|\\[a-z]+|\w+\s*::|(\w[\w!]*)/g)].flatMap(
        ({ 1: name, index }): readonly Loc[] => {
          const line = loc.line + n;
          const col = index + (n === 0 ? loc.col : 1);
          return name === undefined
            ? []
            : [{ source: loc.source, line, col, endLine: line, endCol: col + name.length }];
        },
      ),
    )
    .filter((name) => !written.some((place) => contains(place, name)));
  return args.map((arg) => (contains(loc, arg.loc) ? arg.loc : (names.shift() ?? loc)));
}
