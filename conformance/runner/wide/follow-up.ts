/**
 * Takes a few steps from a generated state. A generator makes only the forms of data that its
 * author has thought of. Steps make those of a real system, such as the log of a process that has
 * just restarted, and they let a message arrive a second time.
 *
 * Steps of unrelated processes would show nothing new. So each step after the first is taken by the
 * same process, or handles a message that the last step has sent.
 */
import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import type { Random } from '../../checker/index.ts';
import { groupBy } from '../../support/index.ts';
import { type ActionInfo, type ActionInfos, hasChanged } from './action-info.ts';

/** A state after a step. */
export interface FollowUp<S, A> {
  readonly state: S;
  /** The steps from the generated state to this one. */
  readonly actions: readonly A[];
  /** Whether the last step may have changed what an action does. */
  isAffected(action: A): boolean;
}

/** The first name in an action is usually that of the process that takes it. */
function actorOf({ names }: ActionInfo): string | undefined {
  return names[0];
}

export class FollowUps<S, A extends Tagged> {
  private readonly code: CodeModel<S, A>;
  private readonly infos: ActionInfos;
  private readonly isPossible: (state: S) => boolean;

  constructor(code: CodeModel<S, A>, infos: ActionInfos, isPossible: (state: S) => boolean) {
    this.code = code;
    this.infos = infos;
    this.isPossible = isPossible;
  }

  /** The steps end early if no action leads to another possible state. */
  *from(start: S, steps: number, random: Random): Generator<FollowUp<S, A>> {
    const { code, infos } = this;
    let last: FollowUp<S, A> = { state: start, actions: [], isAffected: () => true };
    for (let n = 0; n < steps; n++) {
      const offered = [...code.actions(last.state)];
      const taken = this.anyStep(last.state, offered.filter(last.isAffected), random);
      if (taken === undefined) return;
      if (taken.hasThrown) {
        // The last sample has left this action out. A comparison reports the exception.
        const info = infos.of(taken.action);
        yield { ...last, isAffected: (action) => infos.of(action) === info };
        return;
      }

      const actor = actorOf(infos.of(taken.action));
      const known = new Set(offered.map((action) => infos.of(action)));
      const isAffected = (action: A): boolean => {
        const info = infos.of(action);
        return actorOf(info) === actor || (info.hasMessage && !known.has(info));
      };
      last = { state: taken.state, actions: [...last.actions, taken.action], isAffected };
      yield last;
    }
  }

  /** Every kind of action has the same odds, however many parameters it has. */
  private anyStep(
    from: S,
    actions: readonly A[],
    random: Random,
  ): { readonly action: A; readonly state: S; readonly hasThrown?: true } | undefined {
    const kinds = [...groupBy(actions, (action) => this.infos.of(action).kind).values()];
    for (const kind of shuffled(kinds, random))
      for (const action of shuffled(kind, random)) {
        let state: S | undefined;
        try {
          state = this.code.next(from, action);
        } catch {
          return { action, state: from, hasThrown: true };
        }
        if (state !== undefined && hasChanged(from, state) && this.isPossible(state))
          return { action, state };
      }
    return undefined;
  }
}

function* shuffled<T>(items: readonly T[], random: Random): Generator<T> {
  const rest = [...items];
  while (rest.length > 0) yield* rest.splice(random.below(rest.length), 1);
}
