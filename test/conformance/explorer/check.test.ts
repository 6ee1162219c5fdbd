/** The playground gives the same verdict as `lockstep check`. */
import { afterAll, describe, expect, it } from 'vitest';
import { translatePlusCal } from '../../../conformance/checker/index.ts';
import type { SpecSubject } from '../../../conformance/explorer/api/types.ts';
import { check } from '../../../conformance/explorer/session/check.ts';
import { verdictText } from '../../../conformance/runner/index.ts';
import { unwrapped } from '../../unwrapped.ts';
import { Folder } from '../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const tla = (body: string): string => `---- MODULE T ----\nEXTENDS Naturals, TLC\n${body}\n====\n`;
const subjectOf = (module: string, config: string): SpecSubject => ({
  kind: 'spec',
  module: 'T.tla',
  config: 'T.cfg',
  files: [
    { path: 'T.tla', text: module },
    { path: 'T.cfg', text: config },
  ],
});
const checked = (module: string, config: string): ReturnType<typeof check> =>
  check(subjectOf(module, config), () => {});

const COUNTER = tla(`VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 3
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Stop == x < 2 /\\ x' = x + 1
Wrong == x' = x + "a"
Never == x = 0 /\\ x = 1
Small == x < 3
Two == x < 2
Idle == x > 5 => x = 9
Back == []<>(x = 0)
Rests == <>[](x = 0)
Grows == [][x' > x]_x`);
const algorithm = (limit: number, fair = ''): string =>
  tla(
    `(* --${fair}algorithm T\nvariables x = 0, y;\nbegin\n  a: while x < ${limit} do x := x + 1; end while;\nend algorithm *)\nSmall == x < 3`,
  );
const translated = (text: string): string => translatePlusCal({ path: 'T.tla', text }).text;
const windows = (text: string): string => `\ufeff${text.replaceAll('\n', '\r\n')}`;
const FULL = 'SPECIFICATION Spec\nCONSTANT defaultInitValue = defaultInitValue\nINVARIANT Small\n';
const STALE = translated(algorithm(2)).replace('while x < 2', 'while x < 4');

/**
 * A name, the module, the configuration, the verdict, and whether `lockstep pcal` must run first.
 */
const CASES: readonly (readonly [string, string, string, string, boolean?])[] = [
  ['properties that hold', COUNTER, 'SPECIFICATION Spec\nINVARIANT Small\nPROPERTY Back', 'ok'],
  ['no property', COUNTER, 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE', 'incomplete'],
  ['a vacuous invariant', COUNTER, 'SPECIFICATION Spec\nINVARIANT Idle', 'incomplete'],
  [
    'an accepted vacuous invariant',
    COUNTER,
    'SPECIFICATION Spec\nINVARIANT Idle\n\\* expect vacuous: Idle',
    'ok',
  ],
  ['a state predicate under PROPERTY', COUNTER, 'SPECIFICATION Spec\nPROPERTY Idle', 'error'],
  ['a false invariant', COUNTER, 'SPECIFICATION Spec\nINVARIANT Two', 'safety'],
  ['a false action property', COUNTER, 'SPECIFICATION Spec\nPROPERTY Grows', 'safety'],
  ['a deadlock', COUNTER, 'INIT Init\nNEXT Stop', 'deadlock'],
  ['stuttering', COUNTER, 'INIT Init\nNEXT Next\nPROPERTY Back', 'liveness'],
  ['a cycle', COUNTER, 'SPECIFICATION Spec\nPROPERTY Rests', 'liveness'],
  ['a true assumption', tla('ASSUME 1 < 2'), '', 'ok'],
  ['a false assumption', tla('ASSUME 2 < 1'), '', 'assumption'],
  ['an evaluation error', COUNTER, 'INIT Init\nNEXT Wrong', 'error'],
  ['a parse error', tla('VARIABLE x\nInit == x = y'), 'INIT Init\nNEXT Init', 'error'],
  ['an unknown invariant', COUNTER, 'SPECIFICATION Spec\nINVARIANT Missing', 'error'],
  ['an empty configuration', COUNTER, '', 'incomplete'],
  ['no initial state', COUNTER, 'INIT Never\nNEXT Next', 'incomplete'],
  [
    'CRLF and a byte order mark',
    windows(COUNTER),
    windows('SPECIFICATION Spec\nINVARIANT Two\n'),
    'safety',
  ],
  ['untranslated PlusCal that holds', algorithm(2), 'INVARIANT Small\n', 'ok', true],
  ['untranslated PlusCal that fails', windows(algorithm(3)), 'INVARIANT Small\n', 'safety', true],
  [
    'untranslated PlusCal with options',
    algorithm(2).replace('(* --', '(* PlusCal options (termination) *)\n(* --'),
    '',
    'ok',
    true,
  ],
  ['translated PlusCal', translated(algorithm(3)), FULL, 'safety'],
  ['a stale translation', STALE, FULL, 'error'],
];

describe('the playground agrees with lockstep check', () => {
  it.for(CASES)(
    'the browser playground gives the same verdict and state counts as lockstep check (case: %s)',
    async ([, module, config, verdict, needsPcal = false]) => {
      folder.write({ 'T.tla': module, 'T.cfg': config });
      if (needsPcal) expect((await folder.run(['pcal', 'T.tla'])).code).toBe(0);
      const { out, err } = await folder.run(['check', 'T.tla']);
      const document = JSON.parse((await folder.run(['check', 'T.tla', '--json'])).out);
      const page = checked(module, config);
      expect([page.verdict, document.verdict]).toEqual([verdict, verdict]);
      const { distinct, generated, depth } = document;
      expect(page.counts).toEqual(generated === 0 ? undefined : { distinct, generated, depth });
      // The command prints no last line if it cannot load the model.
      if (out === '') expect(err).toContain(page.error);
      else
        expect(unwrapped(out.replace(/^(See it|Repeat|To accept .*\n) .*\n/gm, ''))).toContain(
          unwrapped(
            verdictText({ ...page.conclusion, outcome: page.outcome, exitCode: 0, gaps: [] }),
          ),
        );
    },
  );
});

describe('the playground', () => {
  it('the playground says that an empty configuration checks nothing', () => {
    expect(checked(COUNTER, '').conclusion.summary).toMatch(
      /^Inconclusive: nothing was checked: there is no specification, no INIT/,
    );
  });

  it.each([
    ['with checksums', STALE],
    ['without checksums', STALE.replace(/ \(chksum.*/, '')],
    [
      'of a fair algorithm',
      translated(algorithm(2, 'fair ')).replace('while x < 2', 'while x < 4'),
    ],
  ])(
    'if a PlusCal algorithm changed after it was translated, the playground offers to check it without the old translation (case: %s)',
    (_, module) => {
      const { verdict, withoutTranslation = '' } = checked(module, FULL);
      const again = checked(withoutTranslation, FULL);
      expect([verdict, again.verdict, again.withoutTranslation]).toEqual([
        'error',
        'safety',
        undefined,
      ]);
    },
  );

  it('an up-to-date PlusCal translation is not reported as stale', () => {
    expect(checked(windows(translated(algorithm(2))), FULL)).toMatchObject({
      translated: undefined,
      withoutTranslation: undefined,
    });
  });

  it('a PlusCal translation is not reported as outdated just because an older translator ordered the variables differently', () => {
    const older = translated(algorithm(2)).replaceAll('pc, x, y', 'x, y, pc');
    expect(older).toContain('vars == << x, y, pc >>');
    expect(checked(older, FULL).withoutTranslation).toBeUndefined();
  });

  it('the playground adds no SPECIFICATION to a PlusCal configuration that already has INIT and NEXT', () => {
    const { verdict, translated } = checked(algorithm(2), 'INIT Init\nNEXT Next');
    expect([verdict, translated?.settings]).toEqual([
      'ok',
      ['CONSTANT defaultInitValue = defaultInitValue'],
    ]);
  });

  it('the playground does not treat "--algorithm" in a line comment as PlusCal', () => {
    expect(
      checked(
        COUNTER.replace('VARIABLE', '\\* no --algorithm here\nVARIABLE'),
        'SPECIFICATION Spec',
      ).verdict,
    ).toBe('ok');
  });

  it.each([
    ['x := x + 1', 'x := x + z'],
    ['end while', 'end if'],
  ])(
    'the playground reports a typo in a PlusCal algorithm at the line of the typo ("%s" mistyped as "%s")',
    (right, wrong) => {
      expect(checked(algorithm(2).replace(right, wrong), '').error).toMatch(
        /^T\.tla:6:\d+: .*\n6 \| {3}a: while/,
      );
    },
  );

  it('the playground truncates printed output after 1,000 lines, and says how many were omitted', () => {
    const { printed } = checked(tla('ASSUME \\A i \\in 1..1200 : PrintT(i)'), '');
    expect([printed.length, printed.at(-1)]).toEqual([1001, '... and 200 more']);
  });
});
