import { describe, expect, it } from 'vitest';
import { Mail } from '../../../src/replica/mail.ts';
import type { Outgoing } from '../../../src/replica/replica.ts';

const outgoing = (to: string, m: string, replaceable: Outgoing['replaceable']): Outgoing => ({ to, m, replaceable, isEarly: false });
const sent = (messages: readonly Outgoing[]): readonly unknown[] => messages.map(({ m }) => m);

describe('the mail of a group', () => {
  it('sends of those that replace one another the last to each server, and all others', () => {
    const mail = new Mail(100);
    const messages = [
      outgoing('b', 'one', 'heavy'),
      outgoing('b', 'vote', undefined),
      outgoing('c', 'two', 'light'),
      outgoing('b', 'three', 'light'),
      outgoing('b', 'vote again', undefined),
    ];
    expect(sent(mail.sorted(messages, 0))).toEqual(['vote', 'two', 'three', 'vote again']);
  });

  it('sends few heavy ones to a server that is silent, and as many as there are to one that is not', () => {
    const mail = new Mail(100);
    const turn = (to: string, now: number): number => mail.sorted([outgoing(to, 'x', 'heavy')], now).length;
    const silent = Array.from({ length: 10 }, (_, n) => turn('b', n));
    expect(silent).toEqual([1, 1, 1, 1, 0, 0, 0, 0, 0, 0]);
    expect(mail.sorted([outgoing('b', 'x', 'light')], 10)).toHaveLength(1);
    const answering = Array.from({ length: 10 }, (_, n) => {
      mail.heard('c');
      return turn('c', n);
    });
    expect(answering).toEqual(Array.from({ length: 10 }, () => 1));
    // The silent one is not forgotten.
    expect([turn('b', 99), turn('b', 100), turn('b', 101)]).toEqual([0, 1, 1]);
  });

  it('sends a snapshot, and then for a while none to the same server, whatever that one says', () => {
    const mail = new Mail(100);
    const turn = (to: string, now: number): number => {
      mail.heard(to);
      return mail.sorted([outgoing(to, 'x', 'snapshot')], now).length;
    };
    expect([turn('b', 0), turn('c', 0), turn('b', 100), turn('b', 1999), turn('b', 2000), turn('b', 2001)]).toEqual([1, 1, 0, 0, 1, 0]);
    expect(mail.sorted([outgoing('b', 'x', 'heavy')], 2002)).toHaveLength(1);
  });

  it('asks the same question again only after a while, and another one at once', () => {
    const mail = new Mail(100);
    const turn = (m: string, now: number): number => mail.sorted([outgoing('b', m, 'question')], now).length;
    expect([turn('from 7', 0), turn('from 7', 999), turn('from 9', 999), turn('from 9', 1000), turn('from 9', 1999)]).toEqual([
      1, 0, 1, 0, 1,
    ]);
    // A heartbeat does not take its place.
    expect(sent(mail.sorted([outgoing('c', 'from 1', 'question'), outgoing('c', 'alive', 'light')], 2000))).toEqual(['from 1', 'alive']);
  });

  it('sends what another server has missed once, no more at a time than it takes, and again when it must be lost', () => {
    const mail = new Mail(100);
    const entry = (index: number, length: number): Outgoing => ({ ...outgoing('b', 'x'.repeat(length), undefined), missed: index });
    const indices = (messages: readonly Outgoing[], now: number): readonly unknown[] => mail.sorted(messages, now).map((m) => m.missed);
    const answer = (first: number, length: number): readonly Outgoing[] => [0, 1, 2, 3].map((n) => entry(first + n, length));
    expect(indices(answer(1, 10), 0)).toEqual([1, 2, 3, 4]);
    // The first one has arrived; three are on their way.
    expect(indices(answer(2, 10), 1)).toEqual([5]);
    expect(indices(answer(2, 10), 2)).toEqual([]);
    expect(indices(answer(2, 10), 1000)).toEqual([2, 3, 4]);
    // Another server has lost nothing.
    expect(mail.sorted([{ ...entry(2, 10), to: 'c' }], 1000)).toHaveLength(1);
    const long = 2 ** 20;
    expect(indices(answer(10, long), 3000)).toEqual([10, 11]);
    expect(indices(answer(11, long), 3001)).toEqual([12]);
    // What was sent at another ballot is worth nothing at this one.
    expect(mail.sorted(answer(11, long), 3002, 1).map((m) => m.missed)).toEqual([11, 12]);
  });
});
