/** Traces with an ALIAS. The expected values come from TLC. */
import { expect, it } from 'vitest';
import { aliased } from '../../../../conformance/checker/index.ts';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

const SPEC = `---- MODULE M ----
EXTENDS Naturals, TLC
VARIABLES n, big
vars == <<n, big>>
Init == n = 0 /\\ big = 7
Next == n' = n + 1 /\\ big' = big
Inv == n < 2
Round == n' = (n + 1) % 3 /\\ big' = big
Spec == Init /\\ [][Round]_vars /\\ WF_vars(Round)
Live == <>[](n = 0)
Plain == [twice |-> n * 2, small |-> Inv]
Level == [lvl |-> TLCGet("level")]
Prime == [n |-> n, next |-> n']
Names == [x \\in {"a", "b"} |-> n]
Number == 42
Third == IF n = 1 THEN [three |-> <<n>>[3]] ELSE [three |-> 3]
====
`;

function shown(
  alias: string,
  behaviour = 'INIT Init\nNEXT Next\nINVARIANT Inv',
): readonly string[] {
  const model = loadModel(
    { path: 'M.tla', text: SPEC },
    { path: 'M.cfg', text: `${behaviour}\nALIAS ${alias}\n` },
    () => undefined,
  );
  const { trace } = checkModel(model);
  if (trace === undefined) throw new Error('there is no trace');
  const { variables, states } = aliased(model, trace);
  return states.map(({ values }) =>
    values.map((v, i) => `${variables[i]}=${model.heap.toText(v)}`).join(' '),
  );
}

it.each([
  ['Plain', ['twice=0 small=TRUE', 'twice=2 small=TRUE', 'twice=4 small=FALSE']],
  ['Level', ['lvl=1', 'lvl=2', 'lvl=3']],
  // The last state stutters, so it is its own successor.
  ['Prime', ['n=0 next=1', 'n=1 next=2', 'n=2 next=2']],
  ['Names', ['a=0 b=0', 'a=1 b=1', 'a=2 b=2']],
  ['Number', ['n=0 big=7', 'n=1 big=7', 'n=2 big=7']],
])(
  'with an ALIAS in the .cfg file, a counterexample shows the same values as in TLC (alias %s)',
  (alias, expected) => {
    expect(shown(alias)).toEqual(expected);
  },
);

it("if the ALIAS expression fails in a state, the trace shows the error and that state's variables", () => {
  const [first, second, third] = shown('Third');
  expect(first).toBe('three=3 n=_ big=_ _ALIASEvalError=_');
  expect(second).toMatch(/^three=_ n=1 big=7 _ALIASEvalError="3 is outside the domain/);
  expect(third).toBe(first);
});

it("in the last state of a looping counterexample, x' in an ALIAS is the value of x where the loop starts", () => {
  expect(shown('Prime', 'SPECIFICATION Spec\nPROPERTY Live')).toEqual([
    'n=0 next=1',
    'n=1 next=2',
    'n=2 next=0',
  ]);
});
