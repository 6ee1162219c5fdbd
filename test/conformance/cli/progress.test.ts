/** Progress output with and without a terminal, and estimates of the remaining time. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  Board,
  liveLine,
  progressLine,
  steadyLine,
  timeLeft,
} from '../../../conformance/cli/print/progress.ts';
import type { Io } from '../../../conformance/cli/shared/host.ts';

let said: string[];
beforeEach(() => {
  said = [];
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] });
});
afterEach(() => vi.useRealTimers());

const io = (live: boolean): Io => ({
  ...{ cwd: '', columns: 80, colors: false, live },
  out: () => {},
  err: (text) => void said.push(text),
  interrupted: () => false,
  setOutputOnAbort: () => {},
});

describe('without a terminal', () => {
  it('if the output is not a terminal, a progress line is printed at least every 5 seconds', () => {
    const line = steadyLine(io(false), () => `at ${performance.now()}`);
    vi.advanceTimersByTime(2900);
    expect(said).toEqual([]);
    const words: number[] = [];
    for (let time = 2900; time < 60_000; time += 100) {
      const before = said.length;
      vi.advanceTimersByTime(100);
      if (said.length > before) words.push(time);
    }
    line.end();
    expect(said[0]).toMatch(/^\.\.\. at \d+\n$/);
    const gaps = words.map((time, i) => time - (words[i - 1] ?? 0));
    expect(Math.max(...gaps)).toBeLessThan(5000);
    expect(Math.min(...gaps)).toBeGreaterThan(2500);
    vi.advanceTimersByTime(20_000);
    expect(said.length).toBe(words.length);
  });

  it('without a terminal, a long progress line is not truncated', () => {
    const line = liveLine(io(false));
    vi.advanceTimersByTime(4000);
    line.show('x'.repeat(200));
    line.clear();
    expect(said).toEqual([`... ${'x'.repeat(200)}\n`]);
  });
});

describe('on a terminal', () => {
  it('the progress line of several models lists the states and the speed of each running model', () => {
    const board = new Board(
      io(true),
      new Map(['a/m', 'b/m', 'c/m'].map((name) => [name, undefined])),
    );
    board.update('a/m', { states: 1234, transitions: 0, depth: 3, queue: 0, seconds: 12.37 });
    board.start('b/m');
    vi.advanceTimersByTime(12_340);
    board.finish('c/m');
    board.line.end();
    expect(said.at(-2)).toBe(
      '\r\u001b[2K1 of 3 models done · a/m 1,234 states, 100/s · b/m starts · 12.3 s',
    );
  });

  it.each([
    ['keeps its speed between two batches of states', 600, 2.1, '600 states, 300/s'],
    ['shows no speed when a second search starts', 5, 0.1, '5 states'],
    ['shows that a search has stalled', 600, 4, '600 states, 0/s'],
  ])('the progress line %s', (_, states, seconds, expected) => {
    const board = new Board(io(true), new Map([['a/m', undefined]]));
    const progress = { states: 600, transitions: 0, depth: 3, queue: 0, seconds: 2 };
    board.update('a/m', progress);
    board.update('a/m', { ...progress, states, seconds });
    board.line.show();
    board.line.end();
    expect(said.at(-2)).toContain(`a/m ${expected} ·`);
  });

  it('on a terminal, the progress line is redrawn on a timer even without updates', () => {
    const line = steadyLine(io(true), () => `${performance.now()} ms`);
    line.show();
    vi.advanceTimersByTime(600);
    line.end();
    expect(said.length).toBeGreaterThan(3);
    expect(said.at(-1)).toBe('\r\u001b[2K');
  });
});

describe('remaining time', () => {
  it('the progress line estimates the remaining time from the recent speed, not from the average since the start', () => {
    const left = timeLeft();
    expect(left(0, 0)).toEqual([]);
    expect(left(0, 0.5)).toEqual([]);
    expect(left(0.01, 5)).toEqual([]);
    expect(left(0.1, 10)).toEqual(['about 50 s left']);
    expect(left(0.5, 20)).toEqual(['about 15 s left']);
    expect(left(1, 30)).toEqual([]);
  });

  it.each([
    [0.5, 3, 'about 5 s left'],
    [0.1, 60, 'about 9 min left'],
    [0.05, 3600, 'about 19 h left'],
  ])(
    'the remaining time is estimated from the work done so far, in rounded seconds, minutes or hours (%d done in %d s: "%s")',
    (done, seconds, text) => expect(timeLeft()(done, seconds)).toEqual([text]),
  );

  it('a search shows its remaining time only if its total number of states is known in advance', () => {
    const progress = { generated: 0, distinct: 250, depth: 3, queue: 5, seconds: 10 };
    progressLine(io(true), true, 1000).update(progress);
    progressLine(io(true), true).update(progress);
    expect(said.map((text) => text.includes('about 30 s left · 250 distinct states'))).toEqual([
      true,
      false,
    ]);
  });

  it('the progress line for two models omits the remaining time if the total number of states of one model is unknown', () => {
    const progress = { states: 50, transitions: 0, depth: 3, queue: 5, seconds: 10 };
    for (const second of [100, undefined]) {
      const board = new Board(
        io(true),
        new Map([
          ['a', 100],
          ['b', second],
        ]),
      );
      board.start('a');
      vi.advanceTimersByTime(10_000);
      board.update('a', progress);
      vi.advanceTimersByTime(300);
      board.line.end();
      expect(said.at(-2)).toMatch(
        second === undefined
          ? /0 of 2 models done · a 50 states/
          : /0 of 2 models done · about \d+ s left · a 50/,
      );
    }
  });
});
