import type { GapKind } from '../../../../conformance/runner/index.ts';

/** In a binding or a test, the printed line replaces this comment. */
export const HERE = '/* the printed line */';

/** A project that has one gap, and is otherwise correct. */
export interface GapExample {
  readonly kind: GapKind;
  readonly title: string;
  readonly files: Readonly<Record<string, string>>;
  /** If given, `files` are committed, and these are written afterwards. */
  readonly edits?: Readonly<Record<string, string>>;
  /** Files that can be run. */
  readonly programs?: Readonly<Record<string, string>>;
  /** Environment variables that hold a path in the project. */
  readonly paths?: Readonly<Record<string, string>>;
  /** Set if a bug would look the same, so that Lockstep first reports a difference. */
  readonly isDifference?: true;
  readonly command: readonly string[];
  /** The text of `test.mjs`, which calls the test assertion. Some commands have none. */
  readonly assertion?: string;
}
