/** The colours and the width of a command's output. */
import { type Colors, colorsFor } from '../../runner/index-node.ts';
import type { Io } from './host.ts';

export interface PageStyle {
  readonly colors: Colors;
  /** The width of the terminal. */
  readonly columns: number;
  /** The width at which paragraphs wrap. Output that does not go to a terminal is not wrapped. */
  readonly reading?: number | undefined;
}

export function pageStyle({ colors, columns, isRead }: Io): PageStyle {
  return { colors: colorsFor(colors), columns, reading: isRead === true ? columns : undefined };
}
