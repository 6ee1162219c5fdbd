/**
 * Finds the `return` by which a function of the code refuses a step. The code runs once more under
 * V8's debugger, inside this thread, so it needs no instrumentation. The running code may be
 * compiled or bundled, so the statement is identified by its number among the function's `return`s.
 */

import { type Debugger, type Runtime, Session } from 'node:inspector';
import { functionStart } from '../report/code-place.ts';
import { afterBrackets, blankedScript } from '../report/definitions.ts';
import type { Guard } from './guards.ts';

/** The search for the function ends after this many statements. */
const MAX_PAUSES = 20_000;

/**
 * Runs `attempt`.
 * @returns the number, from 1, of the `return` by which the function refused; undefined if it was
 *   not called, or did not refuse
 */
export function returnTaken(name: string, attempt: () => unknown): number | undefined {
  const session = new Session();
  // A bundler renames a function to `name$1` if two modules use the name.
  const isWanted = ({ functionName }: Debugger.CallFrame): boolean =>
    functionName.replace(/\$\d+$/, '') === name;
  const builtIn = new Set<string>();
  let pauses = 0;
  let last: Debugger.CallFrame | undefined;
  session.on(
    'Debugger.scriptParsed',
    ({ params }) => params.url.startsWith('node:') && builtIn.add(params.scriptId),
  );
  session.on('Debugger.paused', ({ params: { callFrames } }) => {
    const [top] = callFrames;
    pauses += 1;
    if (top === undefined || pauses > MAX_PAUSES) return session.post('Debugger.resume');
    if (!isWanted(top))
      return session.post(
        builtIn.has(top.location.scriptId) ? 'Debugger.stepOut' : 'Debugger.stepInto',
      );
    if (top.returnValue !== undefined && isRefusal(top.returnValue)) last = top;
    session.post(top.returnValue === undefined ? 'Debugger.stepOver' : 'Debugger.resume');
  });
  session.connect();
  try {
    session.post('Debugger.enable');
    // Each pause takes milliseconds, and one `match` has thousands of statements. V8 still pauses
    // in the callbacks of these packages.
    session.post('Debugger.setBlackboxPatterns', { patterns: ['/(ts-pattern|immer)/dist/'] });
    session.post('Debugger.pause');
    attempt();
    pauses = MAX_PAUSES;
    return last && returnsBefore(session, last);
  } finally {
    session.disconnect();
  }
}

/**
 * Bindings turn `undefined`, `null` or `false` into a refusal. After any other result, something
 * else has refused the step.
 */
function isRefusal({ type, value }: Runtime.RemoteObject): boolean {
  return type === 'undefined' || value === null || value === false;
}

function returnsBefore(
  session: Session,
  { functionLocation, location }: Debugger.CallFrame,
): number {
  let script = '';
  // A session of the same thread answers at once.
  session.post('Debugger.getScriptSource', { scriptId: location.scriptId }, (_, answer) => {
    script = answer.scriptSource;
  });
  const offset = ({ lineNumber, columnNumber = 0 }: Debugger.Location): number =>
    script.split('\n', lineNumber).reduce((sum, line) => sum + line.length + 1, columnNumber);
  return returnsIn(
    blankedScript(script.slice(offset(functionLocation ?? location), offset(location))),
  ).length;
}

/**
 * The statement with a function's nth `return`, including the `if` that guards it. Undefined if the
 * source does not have it.
 */
export function guardAt(
  file: string,
  source: string,
  name: string,
  nth: number,
): Guard | undefined {
  const start = functionStart(source, name);
  if (start === undefined) return undefined;
  const code = blankedScript(source.slice(start));
  const at = returnsIn(code)[nth - 1];
  if (at === undefined) return undefined;
  const from = ifBefore(code, at) ?? at;
  const statement = unwrapped(source.slice(start + from, start + statementEnd(code, at)));
  const isBlock = /\{\s*$/.test(code.slice(from, at));
  return {
    file,
    line: source.slice(0, start + from).split('\n').length,
    text: isBlock ? `${statement} }` : statement,
  };
}

/** The offset after the statement that begins at `at`. Line breaks in brackets do not end it. */
function statementEnd(code: string, at: number): number {
  let i = at;
  while (i < code.length && !';\n}'.includes(code.charAt(i)))
    i = '([{'.includes(code.charAt(i)) ? afterBrackets(code, i) : i + 1;
  return code[i] === ';' ? i + 1 : code.slice(0, i).trimEnd().length;
}

/** Joins the lines of a statement that a formatter has wrapped. */
function unwrapped(statement: string): string {
  return statement.replace(/(?<=[([])\s*\n\s*|,?\s*\n\s*(?=[)\]])/g, '').replace(/\s+/g, ' ');
}

/** The offset of the `if` whose first statement begins at `at`. */
function ifBefore(code: string, at: number): number | undefined {
  const close = code.slice(0, at).search(/\)\s*\{?\s*$/);
  let depth = 0;
  for (let i = close; i >= 0; i--) {
    if (code[i] === ')') depth += 1;
    else if (code[i] === '(') depth -= 1;
    if (depth === 0) return /\bif\s*$/.exec(code.slice(0, i))?.index;
  }
  return undefined;
}

function returnsIn(code: string): readonly number[] {
  return [...code.matchAll(/(?<![\w$.])return(?![\w$])/g)].map(({ index }) => index);
}
