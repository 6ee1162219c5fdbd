/** Retells the counterexample of the missing term, from the steps and terms in its trace. */

export interface TraceState {
  readonly '#meta': {
    readonly action?: { readonly name: string; readonly parameters: readonly string[] };
  };
  readonly currentTerm: {
    readonly '#map': readonly (readonly [string, { readonly '#bigint': string }])[];
  };
}

function sentenceFor(state: TraceState): string | undefined {
  const { name = '', parameters: [i, j] = [] } = state['#meta'].action ?? {};
  const term = state.currentTerm['#map'].find(([server]) => server === i)?.[1]['#bigint'];
  const sentences: Readonly<Record<string, string>> = {
    ClientRequest: `${i} leads term ${term}, and takes a write.`,
    UpdatePosition: `${i} tells ${j} that it has ${j}'s write, but not that it is in term ${term}.`,
    AdvanceCommitIndex: `${i} counts a majority, and commits its write of term ${term}.`,
    Rollback: `${i} follows ${j}, and rolls the committed write back.`,
  };
  return sentences[name];
}

export function lostWriteLines(states: readonly TraceState[]): readonly string[] {
  return states.flatMap((state, step) => {
    const sentence = sentenceFor(state);
    return sentence === undefined ? [] : [`  step ${String(step).padStart(2)}: ${sentence}`];
  });
}
