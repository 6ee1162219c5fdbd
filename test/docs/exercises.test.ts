/** Tests the exercise in which the reader deletes a guard. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** The compiler's errors for a file whose contents are replaced by `text`. */
function complaints(file: string, text: string): readonly string[] {
  const { config } = ts.readConfigFile(resolve(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson({ ...config.compilerOptions, composite: false, noEmit: true }, root);
  const host = ts.createCompilerHost(options);
  const read = host.getSourceFile;
  host.getSourceFile = (path, ...rest) =>
    resolve(path) === file ? ts.createSourceFile(path, text, options.target ?? ts.ScriptTarget.ESNext) : read(path, ...rest);
  const program = ts.createProgram([file], options, host);
  return ts.getPreEmitDiagnostics(program).map((d) => `TS${d.code}: ${ts.flattenDiagnosticMessageText(d.messageText, '\n')}`);
}

test('the source line that the tutorial tells the reader to delete occurs exactly once, and the code compiles without it', () => {
  const page = readFileSync(resolve(root, 'docs/getting-started.md'), 'utf8');
  const [, name, path, line] = /In `(\w+)` of `([\w/.]+)`, delete the line `([^`]+)`/.exec(page) ?? [];
  const file = resolve(root, path ?? '');
  const text = readFileSync(file, 'utf8');
  const from = text.indexOf(`export function ${name}(`);
  const body = text.slice(from, text.indexOf('\n}\n', from));
  expect(body.split(`  ${line}\n`)).toHaveLength(2);
  expect(complaints(file, text)).toEqual([]);
  expect(complaints(file, text.replace(body, body.replace(`  ${line}\n`, '')))).toEqual([]);
});
