/** A module hook that compiles a user's TypeScript on versions of Node that cannot load it (before 22.18). */
import { readFileSync } from 'node:fs';
import type { LoadHook } from 'node:module';
import { fileURLToPath } from 'node:url';
import { loadCompiler } from '../mutation/sources-node.ts';

export const load: LoadHook = async (url, context, next) => {
  try {
    return await next(url, context);
  } catch (error) {
    const isUnknown = error instanceof Error && 'code' in error && error.code === 'ERR_UNKNOWN_FILE_EXTENSION';
    const ts = isUnknown && /\.m?ts$/.test(url) ? await loadCompiler().catch(() => undefined) : undefined;
    if (ts?.transpileModule === undefined) throw error;
    const fileName = fileURLToPath(url);
    const { outputText, diagnostics: [first] = [] } = ts.transpileModule(readFileSync(fileName, 'utf8'), {
      fileName,
      reportDiagnostics: true,
      compilerOptions: { target: ts.ScriptTarget.ES2023, module: ts.ModuleKind.ESNext },
    });
    if (first !== undefined) throw new SyntaxError(`${fileName}: ${ts.flattenDiagnosticMessageText(first.messageText, ' ')}`);
    return { format: 'module', source: outputText, shortCircuit: true };
  }
};
