/** Decides what the files of two versions show about their code, before any model runs. */
import type { Node } from 'typescript';
import { type Compiler, escapeIn } from '../../mutation/index-node.ts';
import { isChild } from '../../runner/index-node.ts';
import { once } from '../../support/index.ts';
import { BINDING_API } from './snapshot.ts';
import type { Both, Ready, Version } from './versions.ts';

export interface Evidence {
  /** True if both versions of a user's code are self-contained. */
  readonly isContained: boolean;
  /** True if they also differ only in comments and types. */
  readonly isSameCode: boolean;
}

/** Assumes the worst, so that no model is skipped. */
export const NO_EVIDENCE: Evidence = { isContained: false, isSameCode: false };

/** @param changed the changed files */
export function evidenceOf(
  ts: Compiler,
  { before, after }: Both<Ready>,
  changed: readonly string[],
): Evidence {
  const isContained =
    !after.isPure &&
    [before, after].every((one) => !one.bindings.some(isChild) && isSelfContained(ts, one));
  return { isContained, isSameCode: isContained && isSameCode(ts, before, after, changed) };
}

/**
 * True if `texts` certainly contains all the code and data of a version. Any package, Node module
 * or dynamic import makes it false.
 */
function isSelfContained(ts: Compiler, { texts, imports, snapshot }: Version): boolean {
  return [...texts].every(([path, text]) => {
    const isKnown = (specifier: string): boolean =>
      BINDING_API.test(specifier) || imports.get(path)?.has(specifier) === true;
    return snapshot.files.has(path) && escapeIn(ts, path, text, isKnown) === undefined;
  });
}

/**
 * True if two self-contained versions differ only in comments and types. The modules and git's list
 * of changes must both show that.
 */
function isSameCode(
  ts: Compiler,
  before: Version,
  after: Version,
  changed: readonly string[],
): boolean {
  const compilerOptions = {
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.Preserve,
    verbatimModuleSyntax: true,
    removeComments: true,
  };
  // Types affect the JavaScript through a `const enum`, and through the metadata of decorators.
  const mayEmitTypes = (node: Node): boolean =>
    ts.isEnumDeclaration(node) || ts.isDecorator(node) || node.forEachChild(mayEmitTypes) === true;
  const areTypesErased = once(() =>
    [...before.texts, ...after.texts].every(
      ([name, text]) => !mayEmitTypes(ts.createSourceFile(name, text, ts.ScriptTarget.Latest)),
    ),
  );
  const isSame = (fileName: string): boolean => {
    const old = before.texts.get(fileName);
    const now = after.texts.get(fileName);
    if (old === undefined || now === undefined) return false;
    const stripped = (text: string): string =>
      ts.transpileModule(text, { fileName, compilerOptions }).outputText;
    return (
      old === now ||
      (/(?<!\.d)\.[cm]?[jt]s$/.test(fileName) &&
        stripped(old) === stripped(now) &&
        areTypesErased())
    );
  };
  return [
    ...new Set([
      ...before.texts.keys(),
      ...after.texts.keys(),
      ...changed.filter((path) => !/\.(tla|cfg|md)$/.test(path)),
    ]),
  ].every(isSame);
}
