/**
 * Plants each keyword of a configuration in the counter, with a formula that is false where it can
 * be.
 */
import type { Config } from '../../../conformance/checker/index.ts';
import { COUNT_FILES } from './count-example.ts';

type Plant = readonly [config: string, definition: string];

type Keyword = Exclude<keyof Config, 'source' | 'specification' | 'init' | 'next' | 'replacements'>;

/** A new keyword does not compile until it has a row here. */
const BY_KEYWORD: Readonly<Record<Keyword, readonly Plant[]>> = {
  invariants: [
    ['INVARIANT Planted', 'Planted == n < 1'],
    ['INVARIANT Planted', 'Planted == n > 0'],
  ],
  properties: [
    ['PROPERTY Planted', 'Planted == n = 1'],
    ['PROPERTY Planted', 'Planted == [](n < 1)'],
    ['PROPERTY Planted', "Planted == [][n' < 1]_n"],
    ['PROPERTY Planted', 'Planted == <>(n = 9)'],
  ],
  postconditions: [['POSTCONDITION Planted', 'Planted == FALSE']],
  possible: [['_POSSIBLE Planted', 'Planted == n = 9']],
  periodic: [['_PERIODIC Planted', 'Planted == FALSE']],
  checkDeadlock: [['CHECK_DEADLOCK TRUE', '']],
  assignments: [['CONSTANT Planted = 3', '']],
  constraints: [['CONSTRAINT Planted', 'Planted == n < 2']],
  actionConstraints: [['ACTION_CONSTRAINT Planted', "Planted == n' < 2"]],
  symmetry: [['SYMMETRY Planted', 'Planted == {}']],
  view: [['VIEW Planted', 'Planted == n']],
  // An alias only formats counterexamples.
  alias: [],
};

export const PLANTS: readonly Plant[] = [
  ...Object.values(BY_KEYWORD).flat(),
  ['', 'ASSUME Planted == Max < 0'],
];

/** Matches output that names the planted part. */
export function mentionOf([config]: Plant): RegExp {
  return config === ''
    ? /assumption/i
    : config.startsWith('CHECK_DEADLOCK')
      ? /deadlock/i
      : /Planted/;
}

/** `Copy.cfg` is a copy that no binding lists. */
export function plantedFiles([config, definition]: Plant): Readonly<Record<string, string>> {
  const text = `CONSTANT Max = 3 INIT Init NEXT Next ${config.startsWith('CHECK_DEADLOCK') ? '' : 'CHECK_DEADLOCK FALSE'} ${config}\n`;
  const spec = COUNT_FILES['Count.tla'].replace('====', `${definition}\n====`);
  return {
    ...COUNT_FILES,
    'Count.tla': spec,
    'Count.cfg': text,
    'Copy.cfg': text,
    'Logged.tla':
      '---- MODULE Logged ----\nEXTENDS Count\nCONSTANT Header\nTraceStep(i, line) == Up\nTraceSeen(i) == [n |-> n]\n====\n',
    'a.ndjson':
      '{"trace":1,"protocol":"count","process":"a","groups":[{}]}\n{"action":"Up","seen":{"n":1}}\n',
  };
}
