/**
 * Compares translations and error locations with the Java translator, which wrote the files in
 * test/fixtures/pluscal.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import { configurationOf, translatePlusCal } from '../../../../conformance/checker/index.ts';

const folder = new URL('../../../fixtures/pluscal/', import.meta.url);
const files = readdirSync(folder).filter((name) => name.endsWith('.tla'));
const read = (name: string): string => readFileSync(new URL(name, folder), 'utf8');

/** The file as it was before it was translated. */
function untranslated(text: string): string {
  return text.replace(/\\\* BEGIN TRANSLATION[\s\S]*\\\* END TRANSLATION \n/, '');
}

function translated(text: string, ...options: readonly string[]): string {
  return translatePlusCal({ path: 'Test.tla', text }, options).text;
}

/** The place and the message of a mistake. */
function mistake(text: string, ...options: readonly string[]): string {
  try {
    translated(text, ...options);
  } catch (error) {
    if (error instanceof TlaError) return `${error.loc?.line}:${error.loc?.col}: ${error.message}`;
    throw error;
  }
  return 'translated';
}

function algorithm(body: string): string {
  return `---- MODULE Test ----\n(* --algorithm Test\n${body}\nend algorithm *)\n====\n`;
}

describe('the translation of PlusCal', () => {
  it('the fixtures folder holds all six PlusCal examples that these tests translate', () => {
    expect(files).toEqual([
      'Clock.tla',
      'Draft.tla',
      'Hanoi.tla',
      'Layout.tla',
      'Queue.tla',
      'Ring.tla',
    ]);
  });

  it.each(files)(
    'the PlusCal file %s translates to exactly the same TLA+ as with the official Java translator',
    (name) => {
      const expected = read(name);
      const before = untranslated(expected);
      expect(before).not.toContain('TRANSLATION');
      expect(translated(before)).toBe(expected);
    },
  );

  it.each(files)(
    'translating the PlusCal file %s again replaces its outdated TLA+ translation',
    (name) => {
      const expected = read(name);
      const stale = expected
        .replace(/(chksum\(pcal\) = ")\w+/, '$10')
        .replace(/\nvars == /, '\nothers == 1\nvars == ');
      expect(stale).not.toBe(expected);
      expect(translated(stale)).toBe(expected);
    },
  );

  it('translating PlusCal again adds no checksums to a BEGIN TRANSLATION line that has none', () => {
    const expected = read('Clock.tla').replace(/ \(chksum.*/, '');
    expect(translated(expected)).toBe(expected);
  });

  it('the PlusCal translator reports the labels that it added or renamed', () => {
    const { labels } = translatePlusCal({ path: 'Hanoi.tla', text: read('Hanoi.tla') });
    expect(labels[0]).toEqual({
      label: 'Lbl_1',
      at: expect.objectContaining({ line: 12, col: 5 }),
    });
    const { renamed } = translatePlusCal({ path: 'Queue.tla', text: read('Queue.tla') });
    expect(renamed).toEqual([
      '\\* Label produce of process producer at line 22 col 5 changed to produce_',
    ]);
  });

  it('the PlusCal translator applies options such as -label and -wf, and rejects invalid options', () => {
    const text = algorithm('variable x = 0;\nbegin a: x := 1; x := 2;');
    expect(mistake(text)).toBe('4:18: A label is missing (the option -label adds it)');
    expect(translated(text, '-label', '-labelRoot', 'step')).toContain('\nstep1 == ');
    expect(translated(text, '-label', '-wf')).toContain(
      '\nSpec == /\\ Init /\\ [][Next]_vars\n        /\\ WF_vars(Next)\n',
    );
    expect(translated(text, '-label', '-noDoneDisjunct')).not.toContain('Terminating');
    expect(mistake(text, '-wf', '-sf')).toContain('exclude each other');
    expect(mistake(text, '-lineWidth', '59')).toContain('60 or more');
  });
});

describe('a mistake in an algorithm', () => {
  // The places are those that the Java translator names.
  it.each([
    ['begin while TRUE do skip; end whle;', '3:31: Expected "while" but found "whle"'],
    ['begin a: skip; goto b;', '3:16: There is no label b to go to'],
    ['variable x = (1;\nbegin skip;', '3:16: A bracket is still open before ";"'],
    ['variable x = 0, x = 1;\nbegin skip;', '3:17: There is another variable x'],
    ['variable x = 0;\nbegin y := 1;', '4:7: There is no variable y to assign to'],
    ['variable x = 0;\nbegin x := 1 skip;', '4:14: A semicolon is missing before "skip"'],
    [
      'variable x = 0;\nmacro m(a) begin a := 1; end macro;\nbegin m(2);',
      '4:18: A macro would assign to "2", which is no variable, in the macro called at line 5, column 7',
    ],
    ['variable x = 0;\nbegin m();', '4:7: There is no macro m'],
  ])(
    'the translator reports the location and cause of the PlusCal error in: %s',
    (body, expected) => {
      expect(mistake(algorithm(body))).toBe(expected);
    },
  );
});

describe('the configuration of a translation', () => {
  const queue = translatePlusCal({ path: 'Queue.tla', text: read('Queue.tla') });

  it('the PlusCal translator generates a .cfg file if none exists', () => {
    expect(configurationOf(queue, undefined)).toBe(
      'SPECIFICATION Spec\nCONSTANT defaultInitValue = defaultInitValue\n\\* Add statements after this line.\n',
    );
  });

  it("when the PlusCal translator updates a .cfg file, it replaces the lines that it generated and keeps the user's lines", () => {
    const before =
      'SPECIFICATION Old\nPROPERTY Termination\n\\* Add statements after this line.\nINVARIANT Fits\n';
    const after =
      'SPECIFICATION Spec\nCONSTANT defaultInitValue = defaultInitValue\n\\* Add statements after this line.\nINVARIANT Fits\n';
    expect(configurationOf(queue, before)).toBe(after);
    expect(configurationOf(queue, 'SPECIFICATION Mine')).toBe(
      'CONSTANT defaultInitValue = defaultInitValue\n\\* Add statements after this line.\nSPECIFICATION Mine\n',
    );
  });
});
