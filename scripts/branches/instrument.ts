/** Makes a copy of the project in which the protocols count the branches that they take. */
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInstrumenter } from 'istanbul-lib-instrument';

const FOLDERS = ['core', 'basic', 'paxos', 'multi-paxos', 'raft', 'pull-raft', 'client'];

/**
 * These files serve only models. `reconfig.ts` and `arbiters.ts` change whole clusters in one step,
 * so no server can run them.
 */
const OF_MODELS = /^(invariants|progress|history|next|observers|move|reconfig|arbiters)\.ts$/;

/** The files of the protocols that a server or a user's program runs. */
export function measuredFiles(root: string): readonly string[] {
  return FOLDERS.flatMap((folder) =>
    readdirSync(join(root, 'src', folder))
      .filter((name) => name.endsWith('.ts') && !OF_MODELS.test(name))
      .map((name) => `src/${folder}/${name}`),
  );
}

/** A branch or a function of the source. */
export interface Branch {
  /** Says where it is without a line number, so that an edit elsewhere does not change it. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  /** Its counter in Istanbul's data, such as `b 3 1` or `f 7`. See counters.ts. */
  readonly counter: string;
}

interface Position {
  readonly line: number;
  readonly column: number;
}

interface Range {
  readonly start: Position;
  readonly end: Position;
}

const TEXT_LENGTH = 60;

/** Instruments one file. */
export function instrumented(
  file: string,
  source: string,
): { readonly code: string; readonly branches: readonly Branch[] } {
  const instrumenter = createInstrumenter({
    esModules: true,
    compact: false,
    parserPlugins: ['typescript'],
  });
  const code = instrumenter.instrumentSync(source, file);
  const { branchMap, fnMap } = instrumenter.lastFileCoverage();

  const lines = source.split('\n');
  const textOf = ({ start, end }: Range): string =>
    (lines[start.line - 1] ?? '')
      .slice(start.column, start.line === end.line ? end.column : undefined)
      .slice(0, TEXT_LENGTH)
      .trim();
  const seen = new Map<string, number>();
  const branch = (counter: string, { line }: Position, what: string): Branch => {
    const name = `${file} ${declarationAt(lines, line)}: ${what}`;
    const count = (seen.get(name) ?? 0) + 1;
    seen.set(name, count);
    return { name: count === 1 ? name : `${name} (${count})`, file, line, counter };
  };

  const functions = Object.entries(fnMap).map(([id, { loc }]) =>
    branch(`f ${id}`, loc.start, `a call of ${textOf(loc)}`.replace(/ of \{$/, '')),
  );
  const arms = Object.entries(branchMap).flatMap(([id, { type, loc, locations }]) =>
    locations.map((arm, k) =>
      type === 'if'
        ? branch(`b ${id} ${k}`, loc.start, `${k === 0 ? 'true' : 'false'} in ${textOf(loc)}`)
        : branch(`b ${id} ${k}`, arm.start, `${textOf(arm)} in ${textOf(loc)}`),
    ),
  );
  // Istanbul counts the operands that are evaluated. `a ?? b` also has the branch that keeps a.
  const kept = Object.entries(branchMap).flatMap(([id, { type, locations }]) =>
    locations
      .map((arm, k) => ({ arm, k }))
      .filter(({ arm: { end } }) => {
        const rest = [lines[end.line - 1]?.slice(end.column), lines[end.line]].join(' ');
        return type === 'binary-expr' && /^\s*\?\?/.test(rest);
      })
      .map(({ arm, k }) => branch(`k ${id} ${k}`, arm.start, `${textOf(arm)} is defined`)),
  );
  return { code, branches: [...functions, ...arms, ...kept] };
}

/** The name of the top-level declaration that contains a line. */
function declarationAt(lines: readonly string[], line: number): string {
  const names = lines
    .slice(0, line)
    .flatMap((text) => /^(?:export )?(?:function|const|class) (\w+)/.exec(text)?.[1] ?? []);
  return names.at(-1) ?? '';
}

/** Fills the empty folder `copy`, and returns all branches. */
export function instrumentedCopy(root: string, copy: string): readonly Branch[] {
  for (const part of [
    'src',
    'conformance',
    'scripts',
    'test',
    'spec',
    'package.json',
    'tsconfig.json',
  ])
    cpSync(join(root, part), join(copy, part), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));

  return measuredFiles(root).flatMap((file) => {
    const { code, branches } = instrumented(file, readFileSync(join(root, file), 'utf8'));
    writeFileSync(join(copy, file), code);
    return branches;
  });
}
