/** Converts TLC configurations for Apalache. */
import { describe, expect, it } from 'vitest';
import { parseConfig } from '../../../../conformance/checker/index.ts';
import {
  amended,
  configText,
  modelValuesOf,
  passedOver,
} from '../../../../conformance/engines/apalache/config.ts';
import { declaredTypes } from '../../../../conformance/engines/apalache/types.ts';

const read = (text: string) => parseConfig({ path: 'a.cfg', text });
const types = (constants: Readonly<Record<string, string>>) => ({
  constants: new Map(Object.entries(constants)),
  variables: new Map(),
  operators: new Map(),
});

describe('a configuration', () => {
  it('the configuration passed to Apalache keeps only the entries that Apalache supports', () => {
    const text =
      'NEXT B INIT A CONSTANTS N = 3 S = "s" T = {TRUE, FALSE} O <- Op INVARIANTS I J PROPERTY P CHECK_DEADLOCK FALSE SYMMETRY Y';
    expect(configText(read(text), undefined)).toBe(
      'INIT A\nNEXT B\nCONSTANT N = 3\nCONSTANT S = "s"\nCONSTANT T = {TRUE, FALSE}\nCONSTANT O <- Op\nINVARIANT I\nINVARIANT J\nCHECK_DEADLOCK FALSE\n',
    );
    expect(configText(read('SPECIFICATION Spec'), undefined)).toBe('SPECIFICATION Spec\n');
  });

  it('model values passed to Apalache get their type as a suffix, so a1 becomes a1_OF_ACCEPTOR', () => {
    const config = read('SPECIFICATION S CONSTANTS A = {a1, a2} Q = {{a1}, {}} N = none W = word');
    expect([...modelValuesOf(config)]).toEqual(['a1', 'a2', 'none', 'word']);
    expect(
      configText(
        config,
        types({ A: 'Set(ACCEPTOR)', Q: 'Set(Set(ACCEPTOR))', N: 'VALUE', W: 'Str' }),
      ),
    ).toBe(
      [
        'SPECIFICATION S',
        'CONSTANT A = {"a1_OF_ACCEPTOR", "a2_OF_ACCEPTOR"}',
        'CONSTANT Q = {{"a1_OF_ACCEPTOR"}, {}}',
        'CONSTANT N = "none_OF_VALUE"',
        'CONSTANT W = word',
        '',
      ].join('\n'),
    );
    expect(modelValuesOf(read('SPECIFICATION S CONSTANTS A = {1, "a"}')).size).toBe(0);
  });

  it('the Apalache driver lists the properties and constraints that Apalache ignores', () => {
    const config = read(
      'SPECIFICATION S PROPERTIES P Q CONSTRAINT C ACTION_CONSTRAINT D POSTCONDITION E VIEW V ALIAS L',
    );
    expect(passedOver(config)).toEqual({
      unchecked: ['PROPERTY P', 'PROPERTY Q', 'POSTCONDITION E'],
      widened: ['CONSTRAINT C', 'ACTION_CONSTRAINT D'],
    });
  });

  it("the Apalache driver's init, next and inv options override INIT, NEXT and INVARIANT in the .cfg file", () => {
    const text = (config: string, by: Parameters<typeof amended>[1]) =>
      configText(amended(read(config), by), undefined);
    expect(text('', {})).toBe('');
    expect(text('', { init: 'A' })).toBe('INIT A\nNEXT Next\n');
    expect(text('', { next: 'B', inv: ['I', 'J'] })).toBe(
      'INIT Init\nNEXT B\nINVARIANT I\nINVARIANT J\n',
    );
    expect(text('INIT A NEXT B INVARIANT I', { next: 'C', inv: [] })).toBe('INIT A\nNEXT C\n');
    expect(text('SPECIFICATION S', { inv: ['I'] })).toBe('SPECIFICATION S\nINVARIANT I\n');
    expect(text('SPECIFICATION S', { init: 'A', next: 'B' })).toBe('INIT A\nNEXT B\n');
    expect(() => text('SPECIFICATION S', { next: 'B' })).toThrow(
      'Only one of the initial predicate and the next-state relation',
    );
  });

  it('the Apalache driver rejects a constant override that is scoped to one module', () => {
    expect(() => configText(read('SPECIFICATION S CONSTANT A =[M] 3'), undefined)).toThrow(
      'Apalache: constants of one module only',
    );
    expect(() => configText(read('SPECIFICATION S CONSTANT A <-[M] B'), undefined)).toThrow(
      'Apalache: constants of one module only',
    );
  });
});

describe('the types of declarations', () => {
  const declarations = [
    { kind: 'TlaConstDecl', name: 'A', type: 'Set(ACCEPTOR)' },
    { kind: 'TlaVarDecl', name: 'x', type: 'Int' },
    { kind: 'TlaOperDecl', name: 'Init', type: '(() => Bool)' },
  ];

  it("the Apalache driver reads declared types from Apalache's JSON intermediate representation", () => {
    const { constants, variables, operators } = declaredTypes(
      JSON.stringify({ modules: [{ declarations }] }),
    );
    expect([...constants, ...variables, ...operators]).toEqual([
      ['A', 'Set(ACCEPTOR)'],
      ['x', 'Int'],
      ['Init', '(() => Bool)'],
    ]);
  });

  it.each([
    '',
    '{',
    '[]',
    '{"modules":[]}',
    '{"modules":[{"declarations":[{"kind":"TlaVarDecl","name":"x"}]}]}',
  ])('the Apalache driver rejects the malformed intermediate representation %j', (json) => {
    expect(() => declaredTypes(json)).toThrow('cannot be understood');
  });
});
