/** Reports every seeded fault and planted bug that no longer fits the source. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import type { Node, SourceFile } from 'typescript';
import { expect, it } from 'vitest';
import { faultLists } from '../../../../conformance/bindings/mutants.ts';
import { loadCompiler } from '../../../../conformance/mutation/code/sources.ts';
import { type Edits, filesOf, mutate } from '../../../../conformance/mutation/edit.ts';
import { planted } from '../../../../scripts/nemesis/planted/run.ts';

const ts = loadCompiler();
const read = (path: string): string =>
  readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8');

/**
 * Returns the syntax errors and the undefined names in a file. They would make a mutant crash, and
 * a crash counts as caught.
 */
function errorsIn(path: string, text: string): readonly string[] {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
  const options = { noLib: true, noResolve: true, types: [] };
  const program = ts.createProgram([path], options, {
    ...ts.createCompilerHost(options),
    getSourceFile: () => file,
  });
  const errors = program
    .getSyntacticDiagnostics(file)
    .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, ' '));
  const checker = program.getTypeChecker();
  const visit = (node: Node): void => {
    if (ts.isTypeNode(node) || ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) return;
    if (ts.isIdentifier(node) && isVariable(node) && !(node.text in globalThis)) {
      const symbol = checker.resolveName(
        node.text,
        node,
        ts.SymbolFlags.Value | ts.SymbolFlags.Alias,
        false,
      );
      if (symbol === undefined) errors.push(`${node.text} is not defined`);
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return [...errors, ...missingExports(file)];
}

function isVariable(node: Node): boolean {
  const { parent } = node;
  const isName = Object.entries(parent).some(
    ([key, child]) => child === node && ['name', 'propertyName', 'label'].includes(key),
  );
  return !isName || ts.isShorthandPropertyAssignment(parent);
}

/** Checks the imports from the same folder, because a mutant may add some. */
function missingExports({ fileName, text }: SourceFile): readonly string[] {
  return [...text.matchAll(/^import \{([\w,\s]+)\} from '(\.\/.*)';/gm)].flatMap(
    ([, names = '', from = '']) => {
      const module = read(posix.join(posix.dirname(fileName), from));
      const missing = (names.match(/\b(?<!type |as )(?!type |as )\w+/g) ?? []).filter(
        (name) =>
          !new RegExp(`^export (\\*|(async )?\\w+\\*? ${name}\\b|\\{[^}]*\\b${name}\\b)`, 'm').test(
            module,
          ),
      );
      return missing.map((name) => `${from} does not export ${name}`);
    },
  );
}

function problemsOf(mutant: Edits): readonly string[] {
  return filesOf(mutant).flatMap((file) => {
    try {
      return errorsIn(file, mutate(mutant, file, read(file))).map(
        (error) => `The mutant ${mutant.id} breaks ${file}: ${error}`,
      );
    } catch (error) {
      return [`${mutant.id}: ${error}`];
    }
  });
}

it.each<[string, readonly Edits[]]>([
  ...faultLists.map((c): [string, readonly Edits[]] => [c.protocol, c.mutants]),
  ['nemesis', planted],
])(
  'every predefined mutant of protocol %s still applies to the source and gives valid code',
  (_, mutants) => {
    expect(mutants.flatMap(problemsOf).join('\n')).toBe('');
  },
);

it.each([
  ['an undefined name', { replace: 'return Nothing(s);' }, 'Nothing is not defined'],
  ['a syntax error', { replace: 'return (;' }, 'Expression expected'],
  [
    'an import that does not exist',
    { replace: 'return Nothing;', imports: { './fault-list.ts': ['Nothing'] } },
    'does not export Nothing',
  ],
  ['code that is gone', { find: 'gone', replace: '' }, 'occurs 0 times'],
])(
  'a predefined mutant is reported as outdated if its edit no longer applies or gives invalid code (a mutant with %s)',
  (_, change, problem) => {
    const edit = {
      file: 'conformance/mutation/edit.ts',
      in: 'editsOf',
      find: 'return [mutant, ...(mutant.also ?? [])];',
    };
    expect(problemsOf({ id: 'T1', title: '', ...edit, ...change }).join()).toContain(problem);
  },
);
