import fc from 'fast-check';
import { describe, it } from 'vitest';
import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import { parseConfig } from '../../../../conformance/checker/syntax/config.ts';
import { parseModule } from '../../../../conformance/checker/syntax/parser.ts';
import { printModule } from './print.ts';
import { sourceOf, withoutPlaces } from './support.ts';

const tokens = (
  '/\\ \\/ => <=> ~ = /= # \\in \\notin \\cup \\ + - -. * % ^ .. < > <= SUBSET UNION DOMAIN UNCHANGED ENABLED [] <> ~> \\o @@ :> (+) \\X ' +
  "' ^+ ( ) [ ] { } << >> >>_x ]_x , : :: ! @ == <- -> |-> . \\A \\E \\AA CHOOSE IF THEN ELSE CASE OTHER LET IN LAMBDA EXCEPT INSTANCE WITH " +
  'LOCAL RECURSIVE CONSTANT VARIABLES ASSUME THEOREM PROVE NEW PROOF BY QED <1> <1>1. OBVIOUS x y f Op(x) "s" 12 1.5 \\b101 TRUE BOOLEAN Nat ' +
  'WF_x SF_<<x>> ---- MODULE EXTENDS ==== (* *) \\* " _ ∈ ∧ ≜ ⟨ □ lbl f[x] {}'
)
  .split(' ')
  .concat(['\n', '\n  ', '\n    ', '\t', '\n/\\ ', '\n  \\/ ', '\u0000', '\ud800', '😀', '\r\n']);

/**
 * Expects either a module that survives printing and reparsing, or an error located inside the
 * text.
 */
function check(text: string): void {
  try {
    const module = parseModule(sourceOf(text));
    const again = parseModule(sourceOf(printModule(module)));
    if (withoutPlaces(again) !== withoutPlaces(module))
      throw new Error('printing changed the module');
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    error.render();
    const lines = text.split('\n');
    const { line = 1, col = 1 } = error.loc ?? {};
    if (
      !(line >= 1 && line <= lines.length && col >= 1 && col <= (lines[line - 1] ?? '').length + 1)
    )
      throw new Error(`place ${line}:${col}`);
  }
}

function checkConfig(text: string): void {
  try {
    parseConfig(sourceOf(text));
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
  }
}

describe('random input', () => {
  it('random text never crashes the TLA+ parser or the .cfg parser', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 200 }), (text) => {
        check(text);
        check(`---- MODULE M ----\n${text}`);
        check(`---- MODULE M ----\nd == ${text}\n====`);
        checkConfig(text);
        checkConfig(`CONSTANT ${text}`);
      }),
      { numRuns: 300 },
    );
  });

  it('random sequences of TLA+ tokens never crash the TLA+ parser or the .cfg parser', () => {
    fc.assert(
      fc.property(fc.array(fc.constantFrom(...tokens), { maxLength: 30 }), (list) => {
        const text = list.join(' ');
        check(`---- MODULE M ----\n${text}\n====`);
        check(`---- MODULE M ----\nd == ${text}\n====`);
        checkConfig(text);
      }),
      { numRuns: 600 },
    );
  });

  it('a definition made of up to six random tokens never crashes the TLA+ parser', () => {
    fc.assert(
      fc.property(fc.array(fc.constantFrom(...tokens), { maxLength: 6 }), (list) =>
        check(`---- MODULE M ----\nd == ${list.join(' ')}\n====`),
      ),
      { numRuns: 2000 },
    );
  });
});
