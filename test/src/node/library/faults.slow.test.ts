/** Random runs of the library with crashes, partitions and members that join later. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  createTestCluster,
  PROTOCOLS,
  ReplicationError,
} from '../../../../src/node/library/index.ts';

const KINDS = [
  'submit',
  'submit',
  'submit',
  'read',
  'crash',
  'restart',
  'partition',
  'heal',
  'add',
  'remove',
  'lead',
  'wait',
] as const;
const steps = fc.array(fc.tuple(fc.constantFrom(...KINDS), fc.nat(9), fc.nat(9), fc.nat(1500)), {
  minLength: 30,
  maxLength: 50,
});
const numRuns = Number(process.env.RUNS ?? 8);

it.each(PROTOCOLS)(
  'under random faults, a %s cluster answers every call and applies each acknowledged command exactly once',
  async (protocol) => {
    // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
    const property = fc.asyncProperty(fc.nat(), steps, async (seed, plan) => {
      const cluster = createTestCluster({
        protocol,
        seed,
        timeout: 4000,
        initial: [] as string[],
        apply: (list, item: string) => ({ state: [...list, item], result: list.length }),
      });
      const names = ['a', 'b', 'c'];
      const places = new Map<string, number>();
      const lost = new Set<string>();
      const calls: Promise<unknown>[] = [];
      const order = new Map<unknown, string[]>();
      let count = 0;
      let acknowledged = 0;
      const tolerate = (error: unknown): void => expect(error).toBeInstanceOf(ReplicationError);
      for (const [kind, i, j, pause] of plan) {
        const name = names[i % names.length] ?? '';
        const other = names[j % names.length] ?? '';
        const member = cluster.member(name);
        if (kind === 'submit')
          for (let n = 0; n <= j; n++) {
            const item = `${count++}`.padEnd(100, '.');
            order.set(member, [...(order.get(member) ?? []), item]);
            const done = (place: number): void => {
              places.set(item, place);
              acknowledged = Math.max(acknowledged, place + 1);
            };
            calls.push(
              member
                .submit(item)
                .then(done, (error) =>
                  error.mayHaveApplied === false ? lost.add(item) : tolerate(error),
                ),
            );
          }
        const least = acknowledged;
        if (kind === 'read')
          calls.push(
            member
              .read()
              .then((list) => expect(list.length).toBeGreaterThanOrEqual(least), tolerate),
          );
        if (kind === 'crash') cluster.crash(name);
        if (kind === 'restart') for (const n of names.slice(i % 2)) cluster.start(n);
        if (kind === 'partition') cluster.partition(name, other);
        if (kind === 'heal') cluster.heal();
        if (kind === 'add' && names.length < 7) {
          const added = cluster.start(`new${names.length}`).name;
          names.push(added);
          calls.push(member.addMember(added, '').catch(tolerate));
        }
        if (kind === 'remove') calls.push(member.removeMember(other).catch(tolerate));
        if (kind === 'lead') calls.push(member.transferLeadership(other).catch(tolerate));
        await cluster.advance(kind === 'wait' ? 3000 : j % 2 === 0 ? pause : pause / 100);
      }
      cluster.heal();
      for (const name of names) cluster.start(name);
      await Promise.all(calls);
      await cluster.advance(5000);
      await (await cluster.leader()).submit('last', { timeout: 30_000 });
      const list = await cluster.settle();
      expect(new Set(list).size).toBe(list.length);
      for (const [item, place] of places) expect(list[place]).toBe(item);
      expect(list.filter((item) => lost.has(item))).toEqual([]);
      for (const items of order.values())
        expect(list.filter((item) => items.includes(item))).toEqual(
          items.filter((x) => list.includes(x)),
        );
    });
    await fc.assert(property, { numRuns, endOnFailure: true });
  },
);
