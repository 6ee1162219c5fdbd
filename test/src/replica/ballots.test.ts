import { expect, it } from 'vitest';
import { PlaceOf } from '../../../src/multi-paxos/index.ts';
import { createRawNode } from '../../../src/replica/index.ts';

it.each([
  ['Aa', ['Aa']],
  ['BB', []],
])(
  'a MultiPaxos replica answers a prepare request from a configured server, but not from an unknown one (sender: %s)',
  (from, receivers) => {
    const members = ['a', 'b'];
    const node = createRawNode({ name: 'a', members, others: ['Aa'], protocol: 'multi-paxos' });
    const m = {
      type: '1a',
      to: 'a',
      bal: 2 ** 30 + PlaceOf({ replicas: [], order: members }, from),
      first: 2,
    };
    node.receive({ from, to: 'a', body: { kind: 'protocol', m, takesSignals: true } });
    expect(node.ready()?.sendAfterWrite.map(({ to }) => to)).toEqual(receivers);
  },
);
