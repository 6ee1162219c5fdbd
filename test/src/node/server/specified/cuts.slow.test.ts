/**
 * Compares the code that takes consistent cuts with its specification. The test plays the groups
 * and their leaders.
 */
import { expect, it } from 'vitest';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { asGiven } from '../../../../../src/core/assert.ts';
import { type CutParts, Cuts } from '../../../../../src/node/server/requests/consistent-cuts.ts';
import { handlersFor } from '../../../../handlers.ts';

type Action =
  | { readonly type: 'Take' }
  | { readonly type: 'Commit'; readonly g: number }
  | { readonly type: 'Apply'; readonly g: number; readonly n: number }
  | { readonly type: 'Tell'; readonly r: number; readonly g: number; readonly n: number };

const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, n) => from + n);

/** A group whose state is its applied index. */
class StubGroup {
  committed = 0;
  applied = 0;
  /** The survey of each round, with the index that was committed when it arrived. */
  readonly surveys: { readonly least: number; readonly tell: (applied: number) => void }[] = [];
  readonly watchers: Set<(applied: number, value: number) => void> = new Set();
  readonly length: number;

  constructor(length: number) {
    this.length = length;
  }

  /** @param isAlone with several groups, a survey that ends the pause belongs to no round */
  parts(leader: string, isAlone: boolean): CutParts<number>['groups'][number] {
    let isRound = true;
    return {
      status: () => asGiven({ leader }),
      hold: (milliseconds) => {
        isRound = isAlone || milliseconds > 0;
      },
      survey: (tell) => void (isRound && this.surveys.push({ least: this.committed, tell })),
      surveyHere: () => undefined,
      watch: (see) => {
        this.watchers.add(see);
        see(this.applied, this.applied);
        return () => void this.watchers.delete(see);
      },
    };
  }

  actions(g: number): readonly Action[] {
    const { committed, applied, surveys } = this;
    return [
      ...(committed < this.length ? [{ type: 'Commit', g } as const] : []),
      ...range(applied + 1, committed).map((n): Action => ({ type: 'Apply', g, n })),
      ...surveys.flatMap(({ least }, r) =>
        range(least, committed).map((n): Action => ({ type: 'Tell', r: r + 1, g, n })),
      ),
    ];
  }
}

/** n1 takes the cut and leads the first group. n2 leads the others. */
class TwoServers {
  private readonly groups: readonly StubGroup[];
  private readonly n1: Cuts<number>;
  private cut: Readonly<Record<string, unknown>> | undefined;
  private result: readonly number[] | undefined;

  constructor(lengths: readonly number[]) {
    this.groups = lengths.map((length) => new StubGroup(length));
    const parts: Omit<CutParts<number>, 'self' | 'client'> = {
      groups: this.groups.map((group, n) =>
        group.parts(n === 0 ? 'n1' : 'n2', lengths.length === 1),
      ),
      world: { now: () => 0, after: () => () => {} },
      send: (_, envelope) =>
        envelope.kind === 'request'
          ? n2.surveys.request('n1', envelope)
          : this.n1.surveys.reply(envelope),
    };
    const n2 = new Cuts({ ...parts, self: 'n2', client: 'n2' });
    this.n1 = new Cuts({ ...parts, self: 'n1', client: 'n1' });
  }

  actions(): readonly Action[] {
    if (this.result !== undefined) return [];
    const ofGroups = this.groups.flatMap((group, n) => group.actions(n + 1));
    return this.cut === undefined ? [{ type: 'Take' }, ...ofGroups] : ofGroups;
  }

  act(action: Action): void {
    if (action.type === 'Take') return this.take();
    const group = this.groups[action.g - 1] ?? expect.unreachable();
    if (action.type === 'Commit') group.committed += 1;
    else if (action.type === 'Tell') group.surveys[action.r - 1]?.tell(action.n);
    else {
      group.applied = action.n;
      for (const see of group.watchers) see(action.n, action.n);
    }
  }

  variables() {
    const { groups } = this;
    const answers = (round: unknown): number[] =>
      groups.map((_, n) => (round as { places: number[] } | undefined)?.places[n] ?? -1);
    return {
      committed: groups.map(({ committed }) => committed),
      applied: groups.map(({ applied }) => applied),
      began: groups[0]?.surveys.map((_, r) => groups.map(({ surveys }) => surveys[r]?.least)),
      places: answers(this.cut?.round),
      before: answers(this.cut?.before),
      result: this.result ?? groups.map(() => -1),
    };
  }

  /** The private state of the cut that the variables leave out. */
  key(): string {
    const { history, wanted, missing, values } = this.cut ?? {};
    return JSON.stringify([history, wanted, missing, values], (_, x) =>
      x instanceof Map || x instanceof Set ? [...x] : x,
    );
  }

  private take(): void {
    this.n1.take((result) => {
      this.result = result.type === 'done' ? result.response : expect.fail(result.message);
    });
    [this.cut] = Reflect.get(this.n1, 'open');
  }
}

const binding = liveBinding<TwoServers, Action, { readonly Lengths: readonly number[] }>({
  spec: 'spec/store/MCConsistentCuts.tla',
  omit: ['kept', 'moments'],
  source: 'src/node/server/requests/consistent-cuts.ts#Cut',
  models: [
    { name: 'one', config: 'models/MCConsistentCuts_one.cfg' },
    { name: 'two', config: 'MCConsistentCuts.cfg' },
  ],
  create: ({ Lengths }) => new TwoServers(Lengths),
  actions: (servers) => servers.actions(),
  handlers: handlersFor<TwoServers, Action>(
    ['Take', 'Commit', 'Apply', 'Tell'],
    (servers, action) => servers.act(action),
  ),
  read: (servers) => servers.variables(),
  key: (servers) => servers.key(),
});

it('with late answers and skipped states, a server takes the same cut as ConsistentCuts.tla in every state of the models', async () => {
  expect(await expectLockstep(binding)).toMatchObject({ proved: true });
});
