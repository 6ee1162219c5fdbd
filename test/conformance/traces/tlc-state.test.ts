/** Parses states and action labels as TLC prints them. */
import { describe, expect, it } from 'vitest';
import { printedAction, printedState } from '../../../conformance/traces/tlc-text.ts';
import { ValueReader } from '../../../conformance/traces/value.ts';

const reader = (text: string): ValueReader => new ValueReader({ path: 'f', text });

describe('a state', () => {
  it('a parsed state keeps its variables in the printed order', () => {
    expect([...printedState(reader('/\\ b = <<1>>\n/\\ ä2 = {}\n')).keys()]).toEqual(['b', 'ä2']);
    expect([...printedState(reader('x = 0'))]).toMatchObject([['x', { k: 'int', text: '0' }]]);
  });

  it.each<[text: string, message: RegExp]>([
    ['/\\ a = 1\n/\\ a = 2', /^f:2:4: the variable a occurs twice in this state$/],
    ['/\\ a 1', /^f:1:6: unexpected "1" where "=" is expected$/],
    ['/\\ = 1', /^f:1:4: unexpected "=" where a variable is expected$/],
    ['', /^f:1:1: the text ends where a variable is expected/],
  ])('the parser rejects the malformed state %j', (text, message) =>
    expect(() => printedState(reader(text))).toThrow(message),
  );
});

describe('an action', () => {
  const place = 'line 11, col 3 to line 14, col 15 of module M>';
  it.each<[heading: string, name: string, parameters: number]>([
    [`<Step(p1,{1, 2},"a,b") ${place}`, 'Step', 3],
    [`<Step ${place}`, 'Step', 0],
    [`<I!J!Step(1) ${place}`, 'I!J!Step', 1],
    ['<Up>', 'Up', 0],
  ])(
    'the parser reads the action name and parameters from the TLC state heading %s',
    (heading, name, parameters) => {
      const action = printedAction(reader(heading));
      expect([action?.name, action?.parameters.length]).toEqual([name, parameters]);
    },
  );

  it.each(['', `<Action ${place}`, '<Initial predicate>', `<I(1)!Step ${place}`, `Step ${place}`])(
    'the parser returns no action name if the heading of a state in a TLC trace has no plain action label (such as %j)',
    (heading) => {
      expect(printedAction(reader(heading))).toBeUndefined();
    },
  );

  it('the parser rejects an action label with a missing parameter value', () => {
    expect(() => printedAction(reader(`<Step(p1, ) ${place}`))).toThrow(
      /^f:1:11: unexpected "\)" where a value is expected$/,
    );
  });
});
