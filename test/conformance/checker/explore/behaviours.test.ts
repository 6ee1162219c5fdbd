/** Trace and CounterExample of TLCExt: what TLC prints for the same models. */
import { describe, expect, it } from 'vitest';
import { simulateModel } from '../../../../conformance/checker/explore/simulate.ts';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

const BODY = `EXTENDS Naturals, TLC, TLCExt
VARIABLES x, y
Init == x \\in 0..1 /\\ y = 0
Up(n) == x' = x + n /\\ y' = y
Side == y' = y + 1 /\\ x' = x
Next == (\\E n \\in 1..2 : Up(n)) \\/ Side
Spec == Init /\\ [][Next]_<<x, y>>
Inv == x < 3 \\/ (PrintT(Trace) /\\ FALSE)
Con == IF x = 2 /\\ y = 1 THEN PrintT(<<"con", Trace>>) ELSE x + y < 5
Acc == IF x = 2 /\\ y = 1 THEN PrintT(<<"acc", Trace>>) ELSE TRUE
Few == x < 3
ByName == TLCEvalDefinition("Few") \\/ (PrintT(<<x, "by name">>) /\\ FALSE)
Post == PrintT(CounterExample) /\\ PrintT(ToTrace(CounterExample)) /\\ PrintT(TLCGet("stats").distinct)
`;

function model(cfg: string) {
  const text = `---- MODULE Way ----\n${BODY}====\n`;
  return loadModel({ path: 'Way.tla', text }, { path: 'Way.cfg', text: cfg }, () => undefined);
}

function printed(cfg: string): readonly string[] {
  const out: string[] = [];
  checkModel(model(cfg), { onPrint: (text) => out.push(text) });
  return out;
}

describe('Trace', () => {
  it('in an invariant or constraint, the Trace operator returns the path to the current state', () => {
    expect(printed('INIT Init\nNEXT Next\nINVARIANT Inv\n')).toEqual([
      '<<[x |-> 1, y |-> 0], [x |-> 3, y |-> 0]>>',
    ]);
    expect(printed('INIT Init\nNEXT Next\nCONSTRAINT Con\n')).toEqual([
      '<<"con", <<[x |-> 0, y |-> 0], [x |-> 2, y |-> 0], [x |-> 2, y |-> 1]>>>>',
      '<<"con", <<[x |-> 0, y |-> 0], [x |-> 0, y |-> 1], [x |-> 2, y |-> 1]>>>>',
      '<<"con", <<[x |-> 1, y |-> 0], [x |-> 1, y |-> 1], [x |-> 2, y |-> 1]>>>>',
    ]);
  });

  it('in a simulation, the Trace operator returns the states of the current random walk', () => {
    const out: string[] = [];
    simulateModel(model('INIT Init\nNEXT Next\nINVARIANT Inv\n'), {
      runs: 100,
      depth: 20,
      seed: 1,
      onPrint: (text) => out.push(text),
    });
    expect(out).toHaveLength(1);
    expect(out[0]).toMatch(
      /^<<\[x \|-> [01], y \|-> 0\](, \[x \|-> [0-2], y \|-> \d+\])*, \[x \|-> [34], y \|-> \d+\]>>$/,
    );
  });
});

describe('TLCEvalDefinition', () => {
  it('TLCEvalDefinition evaluates the named definition in the current state', () => {
    expect(printed('INIT Init\nNEXT Next\nCONSTRAINT Con\nINVARIANT ByName\n')).toContain(
      '<<3, "by name">>',
    );
  });
});

describe('CounterExample', () => {
  it('a postcondition can read the violating trace through CounterExample', () => {
    const up =
      '[name |-> "Up", location |-> [beginLine |-> 5, beginColumn |-> 10, endLine |-> 5, endColumn |-> 29, module |-> "Way"], ';
    const [, graph, states, distinct] = printed(
      'INIT Init\nNEXT Next\nINVARIANT Inv\nPOSTCONDITION Post\n',
    );
    expect(graph).toContain('state |-> {<<1, [x |-> 1, y |-> 0]>>, <<2, [x |-> 3, y |-> 0]>>}');
    expect(graph).toContain(
      `{<<<<1, [x |-> 1, y |-> 0]>>, ${up}context |-> [n |-> 2], parameters |-> <<"n">>], <<2, [x |-> 3, y |-> 0]>>>>}`,
    );
    expect([states, distinct]).toEqual(['<<[x |-> 1, y |-> 0], [x |-> 3, y |-> 0]>>', '5']);
  });

  it('the CounterExample operator returns an empty trace if nothing is violated', () => {
    const [graph, states] = printed(
      'INIT Init\nNEXT Next\nCONSTRAINT Con\nPOSTCONDITION Post\n',
    ).slice(-3);
    expect([graph, states]).toEqual([expect.stringContaining('state |-> {}'), '<<>>']);
  });
});
