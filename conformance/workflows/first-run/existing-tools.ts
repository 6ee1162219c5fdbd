/**
 * Finds the lines of a repository that mention TLC or SANY. It only searches for words, and
 * interprets no script.
 */
import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { attempt } from '../../support/index.ts';
import { readTextFile } from '../../support/index-node.ts';

export interface Mention {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

export interface ExistingTools {
  readonly tlc: readonly Mention[];
  readonly sany: readonly Mention[];
  /**
   * Whether a script for TLC contains `-deadlock` or `-simulate`. They only decide which proposal
   * comes first.
   */
  readonly mentionsDeadlock: boolean;
  readonly mentionsSimulate: boolean;
}

const SCRIPT =
  /^[^.]+$|\.(ya?ml|(ba|z)?sh|mk|just|py|rb|ps1|bat|cmd|[cm]?[jt]s|toml|nix|gradle|kts|bzl|bazel)$|^(package\.json|pom\.xml)$/;
const MAX_BYTES = 500_000;
const COMMENT = /^(#|\/\/|echo\b|(- )?name:)/;
const TLC = /\btlc2\.TLC\b|(?<!lockstep(?:\.mjs)? )\btlc\s.*(\.tla\b|-config\b)/;
const SANY = /\btla2sany\b|\bsany\s.*\.tla\b/;

/** @param files paths from the root */
export function existingTools(root: string, files: readonly string[]): ExistingTools {
  const lines = files
    .filter((file) => SCRIPT.test(basename(file)))
    .flatMap((file) => linesOfTlaScript(root, file));
  // TLC is the jar's main class, and the jar's path is often in a variable.
  const startsJar = (text: string): boolean => /(^|[\s"'])-jar\b.*(tl[ac]|\$)/i.test(text);
  return {
    tlc: lines.filter(({ text }) => TLC.test(text) || startsJar(text)),
    sany: lines.filter(({ text }) => SANY.test(text)),
    mentionsDeadlock: lines.some(({ text }) => /(?<![\w-])-deadlock\b/.test(text)),
    mentionsSimulate: lines.some(({ text }) => /(?<![\w-])-simulate\b/.test(text)),
  };
}

/** Returns no lines for a file that has nothing to do with TLA+. */
function linesOfTlaScript(root: string, file: string): readonly Mention[] {
  const path = join(root, file);
  const whole = attempt(() => (statSync(path).size > MAX_BYTES ? '' : readTextFile(path))) ?? '';
  if (!/tla2|\btlc2?\b|\.tla\b/i.test(whole) || whole.includes('\0')) return [];
  return whole
    .split('\n')
    .map((text, index) => ({ file, line: index + 1, text: text.trim() }))
    .filter(({ text }) => !COMMENT.test(text));
}
