import { describe, expect, it } from 'vitest';
import { Mail } from '../../../src/replica/mail.ts';
import type { Outgoing } from '../../../src/replica/replica.ts';

const outgoing = (to: string, m: string, replaceable: Outgoing['replaceable']): Outgoing => ({
  to,
  m,
  replaceable,
  isEarly: false,
});
const sent = (messages: readonly Outgoing[]): readonly unknown[] => messages.map(({ m }) => m);

describe('filtering outgoing messages', () => {
  it('of several heartbeats that are queued for the same server, only the newest is sent', () => {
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

  it('the outbox throttles large messages to an unresponsive server, but not to a server that replies', () => {
    const mail = new Mail(100);
    const turn = (to: string, now: number): number =>
      mail.sorted([outgoing(to, 'x', 'heavy')], now).length;
    const silent = Array.from({ length: 10 }, (_, n) => turn('b', n));
    expect(silent).toEqual([1, 1, 1, 1, 0, 0, 0, 0, 0, 0]);
    expect(mail.sorted([outgoing('b', 'x', 'light')], 10)).toHaveLength(1);
    const answering = Array.from({ length: 10 }, (_, n) => {
      mail.heard('c');
      return turn('c', n);
    });
    expect(answering).toEqual(Array.from({ length: 10 }, () => 1));
    // Sending to the unresponsive server resumes after a delay.
    expect([turn('b', 99), turn('b', 100), turn('b', 101)]).toEqual([0, 1, 1]);
  });

  it('the outbox drops a second snapshot for the same server until a waiting period has passed', () => {
    const mail = new Mail(100);
    const turn = (to: string, now: number): number => {
      mail.heard(to);
      return mail.sorted([outgoing(to, 'x', 'snapshot')], now).length;
    };
    expect([
      turn('b', 0),
      turn('c', 0),
      turn('b', 100),
      turn('b', 1999),
      turn('b', 2000),
      turn('b', 2001),
    ]).toEqual([1, 1, 0, 0, 1, 0]);
    expect(mail.sorted([outgoing('b', 'x', 'heavy')], 2002)).toHaveLength(1);
  });

  it('a replica does not send an identical request to the same server again until a timeout has passed', () => {
    const mail = new Mail(100);
    const turn = (m: string, now: number): number =>
      mail.sorted([outgoing('b', m, 'question')], now).length;
    expect([
      turn('from 7', 0),
      turn('from 7', 999),
      turn('from 9', 999),
      turn('from 9', 1000),
      turn('from 9', 1999),
    ]).toEqual([1, 0, 1, 0, 1]);
    // A heartbeat does not replace the request.
    expect(
      sent(
        mail.sorted([outgoing('c', 'from 1', 'question'), outgoing('c', 'alive', 'light')], 2000),
      ),
    ).toEqual(['from 1', 'alive']);
  });

  it('a leader does not resend an in-flight entry to a lagging follower until a timeout or a new ballot', () => {
    const mail = new Mail(100);
    const entry = (index: number, length: number): Outgoing => ({
      ...outgoing('b', 'x'.repeat(length), undefined),
      missed: index,
    });
    const indices = (messages: readonly Outgoing[], now: number): readonly unknown[] =>
      mail.sorted(messages, now).map((m) => m.missed);
    const answer = (first: number, length: number): readonly Outgoing[] =>
      [0, 1, 2, 3].map((n) => entry(first + n, length));
    expect(indices(answer(1, 10), 0)).toEqual([1, 2, 3, 4]);
    // The first entry has arrived, and three are in flight.
    expect(indices(answer(2, 10), 1)).toEqual([5]);
    expect(indices(answer(2, 10), 2)).toEqual([]);
    expect(indices(answer(2, 10), 1000)).toEqual([2, 3, 4]);
    // Each server is tracked separately.
    expect(mail.sorted([{ ...entry(2, 10), to: 'c' }], 1000)).toHaveLength(1);
    const long = 2 ** 20;
    expect(indices(answer(10, long), 3000)).toEqual([10, 11]);
    expect(indices(answer(11, long), 3001)).toEqual([12]);
    // Entries sent in an earlier ballot must be sent again.
    expect(mail.sorted(answer(11, long), 3002, 1).map((m) => m.missed)).toEqual([11, 12]);
  });
});
