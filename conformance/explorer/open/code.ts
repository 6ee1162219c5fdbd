/**
 * Reads a user's functions for the page, which shows them beside their actions but never runs
 * them. The page gets only these lines of a file.
 */
import { resolve } from 'node:path';
import { compileProgram, loadModel, plainLayout, usageError } from '../../checker/index.ts';
import { codePlace, definitionEnd, definitionsIn } from '../../runner/index.ts';
import {
  type Project,
  parsePlace,
  type Selected,
  type SpecFiles,
  shownPath,
  sourceReader,
} from '../../runner/index-node.ts';
import { attempt } from '../../support/index.ts';
import { isRegularFile, readTextFile } from '../../support/index-node.ts';
import type { UserFunction } from '../api/types.ts';

/**
 * The function that contains a report's `file:line`.
 * @throws TlaError `usage` if there is no such line
 */
export function functionAt(cwd: string, place: string, action: string): UserFunction {
  const { file, line = 0 } = parsePlace(place);
  const text = isRegularFile(resolve(cwd, file)) ? readTextFile(resolve(cwd, file)) : '';
  const lines = text.split(/\r?\n/);
  if (text === '' || line < 1 || line > lines.length)
    throw usageError(
      `--code needs a line of a file, such as pool.ts:8, but there is no line ${JSON.stringify(place)}`,
    );

  const first =
    functionLines(text, file).findLast(
      (start) => start <= line && line <= definitionEnd(lines, start),
    ) ?? line;
  return {
    action,
    path: file.replaceAll('\\', '/'),
    line: first,
    text: lines.slice(first - 1, definitionEnd(lines, first)).join('\n'),
    marked: first === line ? undefined : line,
  };
}

/** The lines on which functions begin, in ascending order. */
function functionLines(text: string, file: string): readonly number[] {
  return definitionsIn(text, file)
    .filter(({ isFunction }) => isFunction)
    .map(({ line }) => line);
}

/** The functions that a binding's `source` names for the actions of its specification. */
export function functionsOf(
  cwd: string,
  project: Project,
  { binding }: Selected,
  { spec, config, read }: SpecFiles,
): readonly UserFunction[] {
  const model = loadModel(spec, config, read);
  const { instances } = compileProgram(model, plainLayout(model.module));

  return [...new Set(instances.map(({ name }) => name))].flatMap((action) => {
    // A pure binding may know an action only by another name.
    const source = attempt(() => binding.open((typed) => typed.source(action)));
    const place = source?.file ? codePlace(source, sourceReader(project), action) : '';
    if (parsePlace(place).line === undefined) return [];
    return functionAt(cwd, shownPath(project, place, cwd), action);
  });
}
