/** Converts TLC's printed states and actions into values. */
import { describe, expect, it } from 'vitest';
import { Heap } from '../../../../conformance/checker/published.ts';
import { readAction, readState } from '../../../../conformance/engines/tlc/trace.ts';

describe('a state', () => {
  it('the trace parser reads the value of each variable in a printed state', () => {
    const heap = new Heap();
    const state = readState(heap, '/\\ b = <<p1>>\n/\\ a = {}\n', 'state 1');
    expect([...state].map(([name, id]) => `${name} = ${heap.toText(id)}`)).toEqual([
      'b = <<p1>>',
      'a = {}',
    ]);
  });

  it('the trace parser reads blank text as a state with no variables', () => {
    expect(readState(new Heap(), '\n', 'state 1').size).toBe(0);
  });

  it('the trace parser rejects a state with trailing text or an invalid value', () => {
    const read = (text: string) => (): unknown => readState(new Heap(), text, 'state 3');
    expect(read('/\\ a = 1\n/\\ b = 2 c')).toThrow(
      /^state 3:2:10: unexpected "c" where the end is expected$/,
    );
    expect(read('/\\ a = {1, "x"}')).toThrow(/^state 3:1:8: Cannot compare/);
  });
});

describe('an action', () => {
  const place = 'line 11, col 3 to line 14, col 15 of module M>';

  it("the trace parser reads an action's name and parameters", () => {
    const heap = new Heap();
    const action = readAction(heap, `<Step(p1,"a,b") ${place}`);
    expect([action?.name, action?.parameters.map((id) => heap.toText(id))]).toEqual([
      'Step',
      ['p1', '"a,b"'],
    ]);
  });

  it.each(['', `<Action ${place}`, `<Step(LAMBDA x : x) ${place}`, `<Step({1, "a"}) ${place}`])(
    'parsing a step label in a TLC trace returns undefined if the action is unnamed or its arguments are unreadable: %j',
    (heading) => {
      expect(readAction(new Heap(), heading)).toBeUndefined();
    },
  );
});
