/**
 * Reads the traces that TLC writes as TLA+ modules. A file may contain several modules, because
 * users concatenate files.
 */

import type { Source } from '../checker/index.ts';
import { jsonError } from './itf/scanner.ts';
import {
  openCounterexample,
  openSequence,
  printedAction,
  printedState,
  TLA_PARTS,
  tlaText,
} from './tlc-text.ts';
import {
  type OpenTrace,
  openStates,
  splitAtFirstStates,
  type WrittenState,
  withEnding,
} from './trace.ts';
import { type TlaNode, ValueReader } from './value.ts';

/**
 * Matches a state in a file of `-simulate file=PREFIX`. Each state is a definition, below a comment
 * that names the action.
 */
export const SIMULATION: RegExp = /^(?:\\\* *(<.*)\r?\n\s*)?STATE_(\d+) *==/gm;

/** Matches a file of `-dumpTrace tla`. */
export const COUNTEREXAMPLE: RegExp =
  /^CounterExample ==(?=\s*(?:\[\s*(?:action|state)\b|$(?![\s\S])))/gm;

/**
 * Matches `-dumpTrace tlcplain`, `-dumpTrace tlcTESpec` and `*_TTrace_*.tla`, which contain a
 * sequence of records without actions.
 */
export const SEQUENCE: RegExp =
  /^LOCAL INSTANCE TLC\s+Trace ==|^-{4,} MODULE \w+_TETrace -{4,}\s+EXTENDS .*\s+trace ==/gm;

/** @throws TlaError `usage` */
export function openSimulations(source: Source): readonly OpenTrace[] {
  const states = [...source.text.matchAll(SIMULATION)].map((found): WrittenState<TlaNode> => {
    const [header, how, number] = found;
    const index = Number(number) - 1;
    const reader = new ValueReader(source, found.index + header.length);
    const isNamed = how !== undefined && index > 0;
    const action = isNamed
      ? printedAction(new ValueReader(source, found.index + header.indexOf(how)))
      : undefined;
    const values = printedState(reader);
    if (reader.match(/(?:\\\*.*\s+)?STATE_\d+ *==|====/y) === undefined)
      reader.expected('a state, or the end of the module,');
    return { at: found.index + header.lastIndexOf('STATE_'), index, action, values };
  });
  return splitAtFirstStates(states).map((behaviour) =>
    openStates(source, behaviour, undefined, tlaText),
  );
}

/** @throws TlaError `usage` */
export function openCounterexamples(source: Source): readonly OpenTrace[] {
  return [...source.text.matchAll(COUNTEREXAMPLE)].map((found) => {
    const reader = new ValueReader(source, found.index + found[0].length);
    const root = reader.value();
    reader.need('====');
    return openCounterexample(source, TLA_PARTS, root);
  });
}

/** @throws TlaError `usage` */
export function openSequences(source: Source): readonly OpenTrace[] {
  const all = [...source.text.matchAll(SEQUENCE)];
  return all.map((found, i) => {
    const reader = new ValueReader(source, found.index + found[0].length);
    const root = reader.value();
    const rest = source.text.slice(reader.at, all[i + 1]?.index);
    // Only a `_TTrace` file has a configuration, which says whether the trace is a lasso.
    const end = found[0].includes('_TETrace') ? /^-{4,} CONFIG [\s\S]*^====/m : /^====/m;
    if (!end.test(rest))
      throw jsonError(
        source.path,
        source.text,
        reader.at + rest.length,
        'the module has no end; it may be truncated',
      );
    const lasso = /^[ \t]*_TTraceLassoStart = (\d+)/m.exec(rest);
    const loop =
      lasso === null
        ? undefined
        : { at: reader.at + lasso.index, to: Number(lasso[1]) - 1, action: undefined };
    const before = source.text.slice(all[i - 1]?.index ?? 0, found.index);
    const stutters = loop === undefined && /^_prop ==\s*~<>\[\]/m.test(before);
    return withEnding(openSequence(source, TLA_PARTS, root, loop), { stutters });
  });
}
