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
  const { options } = ts.convertCompilerOptionsFromJson(
    { ...config.compilerOptions, composite: false, noEmit: true },
    root,
  );
  const host = ts.createCompilerHost(options);
  const read = host.getSourceFile;
  host.getSourceFile = (path, ...rest) =>
    resolve(path) === file
      ? ts.createSourceFile(path, text, options.target ?? ts.ScriptTarget.ESNext)
      : read(path, ...rest);
  const program = ts.createProgram([file], options, host);
  return ts
    .getPreEmitDiagnostics(program)
    .map((d) => `TS${d.code}: ${ts.flattenDiagnosticMessageText(d.messageText, '\n')}`);
}

const readme = readFileSync(resolve(root, 'README.md'), 'utf8');

/** The file that a link of the README names, and the lines of the block below that link. */
function quoted(link: string): { file: string; lines: string[] } {
  const [, path = '', block = ''] =
    new RegExp(`\\[${link}\\]\\((.*?)\\).*?\`{3}\\w+\n(.*?)\n\`{3}`, 's').exec(readme) ??
    expect.fail(link);
  return { file: resolve(root, path), lines: block.split('\n') };
}

test.each(['The specification', 'The code'])(
  'the README quotes consecutive lines below its link "%s"',
  (link) => {
    const { file, lines } = quoted(link);
    expect(readFileSync(file, 'utf8').replace(/^ +/gm, '')).toContain(`\n${lines.join('\n')}\n`);
  },
);

test('the guard that the README tells the reader to delete occurs exactly once, and the code compiles without it', () => {
  const { file, lines } = quoted('The code');
  const around = readFileSync(file, 'utf8').split(`  ${lines.at(-1)}\n`);
  expect(around).toHaveLength(2);
  expect(complaints(file, around.join(''))).toEqual([]);
});
