/** Loads TypeScript's API, and reports syntax errors with it. */
import { createRequire } from 'node:module';
import type { Diagnostic } from 'typescript';

export type Compiler = typeof import('typescript');

/**
 * Loads the TypeScript 6 that the build copies to `dist/typescript/`. A project may have no
 * compiler, or version 7, which lacks this API.
 */
export function loadCompiler(): Compiler {
  // `require` is faster than `import` here, because `import` makes Node.js scan the nine megabytes
  // twice more.
  return createRequire(import.meta.url)(
    import.meta.url.endsWith('.ts') ? 'typescript' : '../../../typescript/typescript.cjs',
  );
}

/** @throws SyntaxError with the position of the first diagnostic, if there is one */
export function rejectSyntaxErrors(path: string, [first]: readonly Diagnostic[]): void {
  if (first === undefined) return;
  const at = first.file?.getLineAndCharacterOfPosition(first.start ?? 0);
  const position = at === undefined ? '' : `:${at.line + 1}:${at.character + 1}`;
  const message = loadCompiler().flattenDiagnosticMessageText(first.messageText, ' ');
  throw new SyntaxError(`${path}${position}: ${message}`);
}
