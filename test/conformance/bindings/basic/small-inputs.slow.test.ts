/**
 * Compares the basic protocols with their specifications for every small input of one server. This
 * finds bugs that need several small values to coincide, which generated states can miss. It costs
 * more than the property-based tests, so it is a test and not a part of `conform`.
 */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { basicPullRaftBinding } from '../../../../conformance/bindings/basic/pull-raft.ts';
import { basicRaftBinding } from '../../../../conformance/bindings/basic/raft.ts';
import { opened } from '../../../../conformance/bindings/common/opened.ts';
import { KeptProgram } from '../../../../conformance/checker/index.ts';
import {
  type AnyBinding,
  type ClusterState,
  historyOf,
  sidesOf,
} from '../../../../conformance/runner/index.ts';
import { loadWide } from '../../../../conformance/runner/index-node.ts';
import * as push from '../../../../src/basic/raft.ts';
import { cases, PULLING, PUSHING, type Replication } from './small-inputs.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));

/**
 * Returns the number of inputs that were compared. A state has one message, because the results of
 * several could hide each other.
 */
async function compareAll(binding: AnyBinding, replication: Replication) {
  const config = binding.spec.replace(/(\w+)\.tla$/, 'models/$1_walks.cfg');
  const model = await loadWide(
    root,
    { spec: binding.spec, config },
    { constants: ['MaxIndex = 0'] },
  );
  return KeptProgram.ofValues(model).run((program) => {
    const sides = sidesOf(program, opened<ClusterState<object>>(binding));
    const check = sides.pairCheck();
    const [initial] = sides.code.init() as [ClusterState<object>];
    const isDelivery = (label: number) =>
      /^(UpdateTerm|Handle|Return|Reject|Accept|Rollback)/.test(sides.action(label)?.name ?? '');
    const deliveries = new Set(
      sides.labelOfInstance.filter(
        (label) => isDelivery(label) && sides.labelText(label).endsWith('(s1, s2)'),
      ),
    );
    let count = 0;
    for (const { fields, messages } of cases(replication)) {
      // Only one of the protocols has `nextIndex`.
      const own = Object.entries(fields).filter(([name]) => name in (initial.nodes.s1 ?? {}));
      const state = {
        ...initial,
        nodes: { ...initial.nodes, s1: { ...initial.nodes.s1, ...Object.fromEntries(own) } },
      };
      if (!check.compare(sides.pair(state)))
        throw new Error(`the sides differ in ${JSON.stringify(fields)}`);
      for (const m of messages) {
        const received = { ...state, network: historyOf([m]) };
        const actions = [...sides.code.actions(received)].filter(
          (action) => Reflect.get(action, 'message') !== undefined,
        );
        const agrees = check.compare(sides.pair(received), {
          actions,
          hasLabel: (label) => deliveries.has(label),
        });
        if (!agrees)
          throw new Error(`the sides differ in ${JSON.stringify(fields)} for ${JSON.stringify(m)}`);
        count += 1;
      }
    }
    return count;
  });
}

test('basic Raft matches its specification for every small input', async () => {
  expect(await compareAll(basicRaftBinding(), PUSHING)).toBeGreaterThan(100_000);
});

test('basic pull-based Raft matches its specification for every small input', async () => {
  expect(await compareAll(basicPullRaftBinding(), PULLING)).toBeGreaterThan(100_000);
});

test('a bug that needs one particular log and one particular batch is found', async () => {
  const terms = (log: readonly push.Entry[]): string => log.map(({ term }) => term).join();
  const Next: typeof push.Next = (s, input) => {
    const isHit =
      input.type === 'AcceptAppendEntries' &&
      terms(s.log) === '1,1' &&
      terms(input.m.body.entries) === '1,3';
    return isHit ? undefined : push.Next(s, input);
  };
  await expect(compareAll(basicRaftBinding({ ...push, Next }), PUSHING)).rejects.toThrow(
    /the sides differ .* for .*AppendEntries/,
  );
});
