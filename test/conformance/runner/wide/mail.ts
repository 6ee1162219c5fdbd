/**
 * A user's project with a bug that small models miss. Voters mail their votes, and a clerk counts
 * them until a majority has voted.
 */
import type { Binding, Wide } from '../../../../conformance/runner/index.ts';

export const FILES = {
  'Mail.tla': `---- MODULE Mail ----
EXTENDS Integers, FiniteSets
CONSTANT Voter
ASSUME Voter # {}
VARIABLES round, counted, msgs
Init == round = 1 /\\ counted = {} /\\ msgs = {}
Vote(v) == msgs' = msgs \\cup {[from |-> v, round |-> round]} /\\ UNCHANGED <<round, counted>>
Count(v) == \\E m \\in msgs : m.from = v /\\ m.round = round /\\ counted' = counted \\cup {v} /\\ UNCHANGED <<round, msgs>>
Close == 2 * Cardinality(counted) > Cardinality(Voter) /\\ round' = round + 1 /\\ counted' = {} /\\ 1 \\div round >= 0 /\\ UNCHANGED msgs
Next == Close \\/ \\E v \\in Voter : Vote(v) \\/ Count(v)
Early == round <= 2
HasVoted == \\A v \\in counted : [from |-> v, round |-> round] \\in msgs
====`,
  'Mail.cfg':
    'CONSTANT Voter = {v1, v2, v3}\nINIT Init\nNEXT Next\nCONSTRAINT Early\nINVARIANT HasVoted\n',
};

export type Message = { readonly type: 'vote'; readonly from: string; readonly round: number };
export type State = {
  readonly round: number;
  readonly counted: readonly string[];
  readonly msgs: readonly Message[];
};
export type Action =
  | { type: 'Vote'; v: string }
  | { type: 'Count'; v: string; m: Message }
  | { type: 'Close' };

export interface Bugs {
  readonly isMajority?: (count: number, of: number, s: State) => boolean;
  readonly isCurrent?: (m: Message, s: State) => boolean;
}

export const sorted = <T>(items: readonly T[]): readonly T[] => [
  ...new Map(items.map((x) => [JSON.stringify(x), x] as const).sort()).values(),
];

export function mail(bugs: Bugs = {}, wide?: Wide<State, Action>): Binding<State, Action> {
  const { isMajority = (count, of) => 2 * count > of, isCurrent = (m, s) => m.round === s.round } =
    bugs;
  return {
    protocol: 'mail',
    spec: 'Mail.tla',
    models: [{ name: 'default', config: 'Mail.cfg', size: 'default' }],
    wide,
    code(constant) {
      const voters = constant('Voter') as readonly string[];
      return {
        init: () => [{ round: 1, counted: [], msgs: [] }],
        actions: (s) => [
          { type: 'Close' },
          ...voters.map((v) => ({ type: 'Vote', v }) as const),
          ...s.msgs.map((m) => ({ type: 'Count', v: m.from, m }) as const),
        ],
        next(s, a) {
          if (a.type === 'Vote')
            return {
              ...s,
              msgs: sorted([...s.msgs, { type: 'vote', from: a.v, round: s.round } as const]),
            };
          if (a.type === 'Count')
            return isCurrent(a.m, s) ? { ...s, counted: sorted([...s.counted, a.v]) } : undefined;
          return isMajority(s.counted.length, voters.length, s)
            ? { ...s, round: s.round + 1, counted: [] }
            : undefined;
        },
      };
    },
    refinement: (t) => ({
      variables: {
        round: (s) => t.int(s.round),
        counted: (s) => t.set(s.counted.map(t.model)),
        msgs: (s) =>
          t.set(s.msgs.map((m) => t.record({ from: t.model(m.from), round: t.int(m.round) }))),
      },
      actions: {
        Vote: ({ v }) => [{ name: 'Vote', parameters: [t.model(v)] }],
        Count: ({ v }) => [{ name: 'Count', parameters: [t.model(v)] }],
        Close: () => [{ name: 'Close', parameters: [] }],
      },
    }),
    source: (name) => ({ file: '', name }),
  };
}

export const voters = (count: number): string =>
  `Voter = {${Array.from({ length: count }, (_, k) => `v${k + 1}`).join(', ')}}`;

export const lose: NonNullable<Wide<State, Action>['lose']> = (s, isOld) => ({
  ...s,
  msgs: s.msgs.filter((m) => !isOld(m)),
});
