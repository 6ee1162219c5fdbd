/**
 * Makes endless loops throw. Many generated mutants have one, and a time limit could not tell it
 * from a slow host.
 */
import type { Node } from 'typescript';
import type { Compiler } from '../../runner/index-node.ts';
import { grouped } from '../../support/index.ts';

/** The small states of a model need only a few. The original code has the same limit. */
const MAX_ITERATIONS = 1_000_000;

const MESSAGE = `a loop has not ended after ${grouped(MAX_ITERATIONS)} iterations`;

/** Gives each `while`, `do` and `for (;;)` of a JavaScript module a counter. */
export function withLoopLimits(ts: Compiler, text: string): string {
  const source = ts.createSourceFile('module.js', text, ts.ScriptTarget.ES2023);
  let out = '';
  let at = 0;
  const insert = (position: number, code: string): void => {
    out += `${text.slice(at, position)}${code}`;
    at = position;
  };

  const visit = (node: Node): void => {
    // `continue` needs its label directly before the loop.
    let loop = node;
    while (ts.isLabeledStatement(loop)) loop = loop.statement;
    if (!(ts.isWhileStatement(loop) || ts.isDoStatement(loop) || ts.isForStatement(loop))) {
      node.forEachChild(visit);
      return;
    }
    const body = loop.statement;
    insert(node.getStart(source), '{ let lockstepIterations = 0; ');
    loop.forEachChild((child) => {
      if (child !== body) return visit(child);
      const guard = `if (++lockstepIterations > ${MAX_ITERATIONS}) throw new Error('${MESSAGE}');`;
      insert(body.getStart(source), `{ ${guard} `);
      visit(body);
      insert(body.end, ' }');
    });
    insert(node.end, ' }');
  };
  visit(source);
  return `${out}${text.slice(at)}`;
}
