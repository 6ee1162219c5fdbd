/**
 * Compiles the protocols and their mutants for the page to load. It needs the TypeScript compiler,
 * and runs when the page is built.
 */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { type FaultList, filesOf, type Mutant, mutate, StaleMutant } from '../../mutation/index.ts';
import { type Compiler, importsOf, loadCompiler } from '../../mutation/index-node.ts';
import type { Texts } from '../api/host.ts';
import {
  CORE,
  type CodeGuard,
  compiledPath,
  GUARD,
  type Listing,
  type Patch,
  patchesPath,
  withListing,
} from './variant.ts';

/**
 * The protocols' TypeScript and compiled JavaScript by path, and the patches of their mutants.
 * @throws MutationSetupError
 */
export async function codeTexts(root: string, faultLists: readonly FaultList[]): Promise<Texts> {
  const ts = loadCompiler();
  const texts = new Map<string, string>();
  const visit = (path: string): void => {
    if (path === CORE || texts.has(path)) return;
    const text = readFileSync(join(root, path), 'utf8');
    texts.set(path, text);
    texts.set(compiledPath(path), compiled(ts, path, text));
    for (const name of importsOf(ts, text))
      if (name.startsWith('.')) visit(posix.join(posix.dirname(path), name));
  };
  for (const { protocol, entry, mutants } of faultLists) {
    visit(entry);
    for (const mutant of mutants)
      texts.set(patchesPath(protocol, mutant.id), JSON.stringify(patchesIfAny(ts, texts, mutant)));
  }

  // The page shows only actions and the edits of mutants, and the files of types are long.
  const edited = new Set(faultLists.flatMap(({ mutants }) => mutants.flatMap(filesOf)));
  for (const path of texts.keys())
    if (path.endsWith('/types.ts') && !edited.has(path)) texts.delete(path);
  return texts;
}

/**
 * A mutant that no longer fits edited code gets the reason instead of patches, so that the rest of
 * the page still works.
 */
function patchesIfAny(ts: Compiler, texts: Texts, mutant: Mutant): readonly Patch[] | string {
  try {
    return patchesOf(ts, texts, mutant);
  } catch (error) {
    if (error instanceof StaleMutant) return error.message;
    throw error;
  }
}

/**
 * Computes a mutant's patches to the compiled code, last first. The listing in the first line gets
 * its own, because one patch would also contain all the code between the listing and the edit.
 */
function patchesOf(ts: Compiler, texts: Texts, mutant: Mutant): readonly Patch[] {
  return filesOf(mutant).flatMap((path) => {
    const before = texts.get(compiledPath(path)) ?? '';
    const after = compiled(ts, path, mutate(mutant, path, texts.get(path) ?? ''));
    const oldEnd = before.indexOf('\n');
    const newEnd = after.indexOf('\n');
    const inCode = patchBetween(path, before.slice(oldEnd), after.slice(newEnd));
    return [
      { ...inCode, from: oldEnd + inCode.from, to: oldEnd + inCode.to },
      patchBetween(path, before.slice(0, oldEnd), after.slice(0, newEnd)),
    ];
  });
}

/** Returns one patch that spans all differences. */
function patchBetween(path: string, before: string, after: string): Patch {
  const most = Math.min(before.length, after.length);
  let from = 0;
  while (from < most && before[from] === after[from]) from += 1;
  let same = 0;
  while (same < most - from && before.at(-1 - same) === after.at(-1 - same)) same += 1;
  return { path, from, to: before.length - same, text: after.slice(from, after.length - same) };
}

/** A module as a function body that fills `exports`; each guard goes through `GUARD`. */
function compiled(ts: Compiler, path: string, text: string): string {
  const { guards, ends } = listingOf(ts, path, text);
  let told = text;
  for (const [i, { at, end }] of [...guards.entries()].reverse())
    told = `${told.slice(0, at)}${GUARD}(${i}, ${told.slice(at, end)})${told.slice(end)}`;
  const { outputText } = ts.transpileModule(told, {
    fileName: path,
    compilerOptions: {
      target: ts.ScriptTarget.ES2023,
      module: ts.ModuleKind.CommonJS,
      removeComments: true,
      verbatimModuleSyntax: true,
      noCheck: true,
    },
  });
  return withListing(outputText, {
    guards: guards.map(({ at: _, end: __, ...guard }) => guard),
    ends,
  });
}

/** A guard, with the offsets of its condition. */
type Placed = CodeGuard & { readonly at: number; readonly end: number };

/**
 * Lists the guards in a file, which are the `if (...) return undefined;` statements at the top
 * level of its functions.
 */
function listingOf(
  ts: Compiler,
  path: string,
  text: string,
): { readonly guards: readonly Placed[]; readonly ends: Listing['ends'] } {
  const guards: Placed[] = [];
  const ends: Record<string, readonly string[]> = {};
  const source = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
  const lineOf = (position: number): number =>
    source.getLineAndCharacterOfPosition(position).line + 1;
  for (const { name, body } of source.statements.filter(ts.isFunctionDeclaration)) {
    const within = name?.text ?? '';
    for (const inner of body?.statements ?? []) {
      if (
        ts.isIfStatement(inner) &&
        inner.elseStatement === undefined &&
        inner.thenStatement.getText() === 'return undefined;'
      ) {
        const { expression } = inner;
        const line = lineOf(inner.getStart());
        const endLine = lineOf(inner.end);
        guards.push({
          within,
          line,
          endLine,
          text: inner.getText().replace(/\s+/g, ' '),
          at: expression.getStart(),
          end: expression.end,
        });
      } else if (
        ts.isReturnStatement(inner) &&
        inner.expression !== undefined &&
        ts.isCallExpression(inner.expression)
      )
        ends[within] = [...(ends[within] ?? []), inner.expression.expression.getText()];
    }
  }
  return { guards, ends };
}
