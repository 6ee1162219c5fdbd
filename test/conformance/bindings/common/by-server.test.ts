import { expect, it, vi } from 'vitest';
import {
  propertiesByServer,
  requiredByServer,
} from '../../../../conformance/bindings/common/by-server.ts';

interface Server {
  readonly term: number;
}

const low = { term: 1 };
const high = { term: 2 };
const timeout = { type: 'Timeout', i: 'a' };
const restart = { type: 'Restart', i: 'a' };
const system = (a: Server, b: Server = low) => ({ processes: { a, b } });

it('required steps are listed again only for another event, or another state of its own server', () => {
  const list = vi.fn(({ type }: typeof timeout, after: Server, before: Server) => [
    type,
    before.term,
    after.term,
  ]);
  const owed = requiredByServer(list);
  expect(owed(timeout, system(high), system(low))).toEqual(['Timeout', 1, 2]);
  expect(owed(timeout, system(high, high), system(low, high))).toEqual(['Timeout', 1, 2]);
  expect(list).toHaveBeenCalledOnce();
  expect(owed(restart, system(high), system(low))).toEqual(['Restart', 1, 2]);
  expect(owed(timeout, system(high), system(high))).toEqual(['Timeout', 2, 2]);
  expect(owed(timeout, system(low), system(low))).toEqual(['Timeout', 1, 1]);
});

it('each property of a server gives its own answer for a step, whichever step was judged before', () => {
  const growth = (a: typeof timeout, after: Server, before: Server) =>
    a === restart ? undefined : after.term - before.term;
  const { Grows, Stays } = propertiesByServer(growth, {
    Grows: (n) => n > 0,
    Stays: (n) => n === 0,
  });
  const systems = [system(low), system(high)];
  const steps = [timeout, restart].flatMap((a) =>
    systems.flatMap((to) => systems.map((from) => [a, to, from] as const)),
  );
  for (const [a, to, from] of steps.flatMap((first) =>
    steps.flatMap((second) => [first, second]),
  )) {
    expect(Grows?.(a, to, from)).toBe(a === restart || to.processes.a.term > from.processes.a.term);
    expect(Stays?.(a, to, from)).toBe(a === restart || to === from);
  }
});
