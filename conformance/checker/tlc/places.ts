/** Source locations in the form that TLC prints and that editors turn into links. */
import { type Loc, withTabs } from '../common/errors.ts';

export interface Span extends Pick<Loc, 'line' | 'col' | 'endLine' | 'endCol'> {
  readonly module: string;
}

/** Converts a location to TLC's conventions: tabs are expanded, and the end column is inclusive. */
export function spanOf(loc: Loc): Span {
  const { source, line, col, endLine, endCol } = withTabs(loc);
  return {
    line,
    col,
    endLine,
    endCol: endCol - 1,
    module: source.path.replace(/^.*[\\/]|\.tla$/g, ''),
  };
}

/** Formats a location, for example `line 5, col 8 to line 5, col 73 of module Counter`. */
export function tlcLocation(loc: Loc): string {
  const { line, col, endLine, endCol, module } = spanOf(loc);
  return `line ${line}, col ${col} to line ${endLine}, col ${endCol} of module ${module}`;
}
