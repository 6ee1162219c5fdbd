import { expect, test } from 'vitest';
import { bindings } from '../../../../conformance/bindings/index.ts';
import { whyNoName } from '../../../../src/replica/names.ts';

const WITHOUT_SERVERS = ['page-store', 'log-file', 'records', 'shared-reads'];
const models = bindings
  .filter(({ part = '' }) => !WITHOUT_SERVERS.includes(part))
  .flatMap(({ protocol, wide }) => (wide?.models ?? []).map((model) => ({ protocol, ...model })));
const PREFIX: Record<string, string> = { paxos: 'a', 'multi-paxos': 'r' };
const serversOf = ({ protocol, names }: (typeof models)[number], count: number): string[] =>
  Array.from({ length: count }, (_, k) => names?.[`${PREFIX[protocol] ?? 's'}${k + 1}`] ?? '');

test('every property-based test takes steps, with names that a server accepts, out of order', () => {
  for (const model of models) {
    expect(model.steps).toBeGreaterThan(1);
    expect(serversOf(model, 9).map(whyNoName)).toEqual(Array(9).fill(undefined));
    expect(serversOf(model, 3)).not.toEqual(serversOf(model, 3).toSorted());
  }
});

test('every protocol meets every list of names', () => {
  for (const { protocol } of bindings) {
    const own = models.filter((model) => model.protocol === protocol);
    expect(new Set(own.map((model) => serversOf(model, 1)[0])).size, protocol).toBe(3);
  }
});

test("the log file's property-based tests take steps, and have the empty command", () => {
  const own = bindings.find(({ part }) => part === 'log-file')?.wide?.models ?? [];
  expect(own).not.toEqual([]);
  for (const { steps, names } of own) {
    expect(steps).toBeGreaterThan(1);
    expect([names?.v1, names?.v2]).toContain('');
  }
});
