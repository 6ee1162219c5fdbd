/** A replay follows code that takes several steps of a trace at once. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { expectReplay } from '../../../../conformance/workflows/vitest/index.ts';
import { project } from '../stateful/support.ts';
import { bind, SHIP, ship } from './support.ts';

const folder = project();
folder.write(SHIP);

function replay(options: object, ...steps: readonly (readonly [string, string, string])[]) {
  const states = [['none', 'none', 'open'], ...steps].map(([a, b, order]) => ({
    answer: {
      '#map': [
        ['a', a],
        ['b', b],
      ],
    },
    order,
  }));
  folder.write({ 'order.itf.json': JSON.stringify({ vars: ['answer', 'order'], states }) });
  return expectReplay(bind(options), join(folder.path, 'order.itf.json'), { root: folder.path });
}

test('the steps of one event may stand apart in the trace', async () => {
  const { traces } = await replay(
    ship(),
    ['no', 'none', 'open'],
    ['no', 'none', 'cancelled'],
    ['no', 'yes', 'cancelled'],
  );
  expect(traces).toMatchObject([{ steps: 3 }]);
});

test('a wrong state between them fails', async () => {
  await expect(
    replay(ship(), ['none', 'none', 'cancelled'], ['no', 'none', 'cancelled']),
  ).rejects.toThrow('DIVERGENT');
});

test('a refused step is one that no event takes', async () => {
  const answer = { '#map': ['a', 'b'].map((site) => [site, 'none']) };
  const shipped = { '#meta': { action: { name: 'ShipIt' } }, answer, order: 'shipped' };
  const states = [{ answer, order: 'open' }, shipped];
  folder.write({ 'early.itf.json': JSON.stringify({ vars: ['answer', 'order'], states }) });
  await expect(
    expectReplay(bind(ship()), join(folder.path, 'early.itf.json'), { root: folder.path }),
  ).rejects.toThrow('code: no event takes this step in this state');
});

test('a trace that ends between them, or puts another step there, is incomplete', async () => {
  await expect(replay(ship(), ['no', 'none', 'open'])).rejects.toThrow('INCOMPLETE');
  await expect(
    replay(ship(), ['no', 'none', 'open'], ['no', 'yes', 'open'], ['no', 'yes', 'cancelled']),
  ).rejects.toThrow('INCOMPLETE');
});

test('code that leaves out a step fails on a trace that only leads there', async () => {
  const never = ship(() => false);
  await expect(replay(never, ['yes', 'none', 'open'], ['yes', 'yes', 'open'])).rejects.toThrow(
    'takes ShipIt',
  );
});
