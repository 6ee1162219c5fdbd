/**
 * An acceptance without a gap would hide the bug that opens this gap later. So it is an error, like
 * an unused suppression of a linter.
 */
import { exitCodeOf } from '../../checker/index.ts';
import { counted } from '../../support/index.ts';
import type { GapKind } from './gaps.ts';
import { fact, type Note, unfinished } from './notes.ts';

/** One name in the `accept` of a binding, or in a comment of a configuration. */
export interface WrittenAcceptance {
  readonly of: GapKind;
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

export interface StaleAcceptance extends WrittenAcceptance {
  /** Why it must go, as a sentence without a full stop. */
  readonly message: string;
}

export function unneeded(
  { of, name, file, line }: WrittenAcceptance,
  reason: string,
): StaleAcceptance {
  return { of, name, file, line, message: `Delete ${name} from \`${of}\`, because ${reason}` };
}

export function staleText({ file, line, message }: StaleAcceptance): string {
  return `${message} (${file}:${line})`;
}

export function staleNotes(all: readonly StaleAcceptance[]): readonly Note[] {
  const texts = all.map(staleText);
  const [first, ...others] = texts;
  if (first === undefined) return [];

  const more = others.length === 0 ? '' : `, and ${counted(others.length, 'more acceptance')}`;
  return [
    unfinished(`${first}${more}.`, exitCodeOf('config')),
    fact('Unused', ...(others.length === 0 ? [] : texts)),
  ];
}
