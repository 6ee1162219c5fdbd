/**
 * Names the steps of a printed counterexample that the search could only call Next. JSON and trace
 * files keep the search's labels.
 */
import { Accounts, isVague, loadModel, orUndefined } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { callText } from '../../runner/index.ts';
import type { SpecFiles } from '../../runner/index-node.ts';
import type { ItfAction } from '../../traces/index.ts';

/** Each step is evaluated again, so a longer trace keeps its labels. */
const MAX_STATES = 1000;

export function withInnerNames(answer: Answer, { spec, config, read }: SpecFiles): Answer {
  const { trace } = answer;
  if (trace === undefined) return answer;
  const { itf, heap, back } = trace;
  if (
    itf.states.length > MAX_STATES ||
    ![back, ...itf.states.map(({ action }) => action)].some((one) => isVague(one?.name ?? ''))
  )
    return answer;
  const model = orUndefined(() => loadModel(spec, config, read));
  // An ALIAS replaces the values of the variables.
  if (
    model === undefined ||
    model.alias !== undefined ||
    model.module.variables.map(({ name }) => name).join() !== itf.vars.join()
  )
    return answer;
  const accounts = new Accounts(model, heap);
  const named = (action: ItfAction, from: number, to: number): ItfAction => {
    const before = itf.states[from]?.values;
    const after = itf.states[to]?.values;
    const inner =
      before && after && isVague(action.name)
        ? accounts.name({ before, after, ...action })
        : undefined;
    return inner === undefined
      ? action
      : { name: callText(inner.action, inner.parameters), parameters: [] };
  };
  const states = itf.states.map((state, i) => ({
    ...state,
    action: state.action && named(state.action, i - 1, i),
  }));
  return {
    ...answer,
    trace: {
      heap,
      itf: { ...itf, states },
      ...(back && { back: named(back, states.length - 1, itf.loop ?? 0) }),
    },
  };
}
