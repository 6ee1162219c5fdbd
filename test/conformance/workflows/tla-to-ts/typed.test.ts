/**
 * Code generation from Apalache's types. Action names come from our parser, and types without a
 * TypeScript form are rejected.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ACTIONS as PAXOS } from '../../../../conformance/bindings/paxos/generated.ts';
import { ACTIONS as PULL_RAFT } from '../../../../conformance/bindings/pull-raft/generated.ts';
import { ACTIONS as RAFT } from '../../../../conformance/bindings/raft/generated.ts';
import type { ResolvedModule } from '../../../../conformance/checker/index.ts';
import { loadModule } from '../../../../conformance/checker/semantics/modules.ts';
import { moduleReader } from '../../../../conformance/engines/embedded/load.ts';
import { typesFromApalache } from '../../../../conformance/workflows/tla-to-ts/emit.ts';
import { actionsOf, parametersOf } from '../../../../conformance/workflows/tla-to-ts/learn.ts';
import { SPEC } from './specs.ts';

/** The names of the actions of a next-state relation, with those of their parameters. */
function named(
  module: ResolvedModule,
): readonly (readonly [name: string, parameters: readonly string[]])[] {
  const next = module.lookup('Next');
  if (next?.k !== 'op') throw new Error('there is no Next');
  return actionsOf(next).map((action) => [action.name, parametersOf(action).map((p) => p.name)]);
}

describe('action names', () => {
  it.each([
    ['paxos/MCPaxos', PAXOS],
    ['raft/MCRaft', RAFT],
    ['pull-raft/MCPullRaft', PULL_RAFT],
  ])(
    'the actions and parameters parsed from the specification %s match those in its generated TypeScript file',
    (name, generated) => {
      const path = join(SPEC, `${name}.tla`);
      const module = loadModule(
        { path, text: readFileSync(path, 'utf8') },
        moduleReader(SPEC, [join(SPEC, 'consensus')]),
      );
      expect(named(module)).toEqual(Object.entries(generated));
    },
  );
});

const BOX = `---- MODULE Box ----
EXTENDS Integers, Sequences
CONSTANTS Item, Size
VARIABLES held, last
Init == held = {} /\\ last = 0
Put(i) == held' = held \\cup {i} /\\ UNCHANGED last
Take(i) == held' = held \\ {i} /\\ UNCHANGED last
Count(n) == last' = n /\\ UNCHANGED held
Tick(n) == last' = n /\\ UNCHANGED held
Fill == \\E i \\in Item : Put(i)
Next == Fill \\/ (\\E i \\in held : Take(i)) \\/ Tick(last + 1) \\/ \\E n \\in 1..Size : Count(n)
====
`;
const texts = (entries: Readonly<Record<string, string>>) => new Map(Object.entries(entries));
const box = (last: string, put = '((ITEM) => Bool)') => {
  const module = loadModule({ path: 'Box.tla', text: BOX }, () => undefined);
  const operators = texts({ Put: put, Count: '((Int) => Bool)' });
  return typesFromApalache(
    module,
    'Next',
    {
      constants: texts({ Item: 'Set(ITEM)' }),
      variables: texts({ held: 'Set(ITEM)', last }),
      operators,
    },
    [],
  );
};

describe('types from Apalache', () => {
  it('codegen generates types for variables, and for action parameters drawn from constant sets', () => {
    const text = box('Int');
    expect(text).toContain(
      '/** An element of Item, to Apalache of type ITEM. */\nexport type Item = string;',
    );
    expect(text).toContain('  readonly held: ReadonlySet<Item>;\n  readonly last: number;');
    expect(text).toContain("  Put: ['i'],\n  Next: [],\n  Tick: [],\n  Count: ['n'],\n");
    expect(text).toContain("{ readonly type: 'Put'; readonly i: Item }");
  });

  it("codegen converts Apalache's function, record and uninterpreted types to TypeScript", () => {
    expect(box('(KEY -> { a: Bool, b: Seq(<<Int, Str>>) })')).toContain(
      'readonly last: Readonly<Record<KEY, { readonly a: boolean; readonly b: readonly (readonly [number, string])[] }>>;',
    );
    expect(box('(KEY -> Int)')).toContain(
      "/** A value of Apalache's type KEY. */\nexport type KEY = string;",
    );
    expect(box('Set([a: Int, b: (Int -> Int)])')).toContain(
      'readonly last: ReadonlySet<{ readonly a?: number; readonly b?: ReadonlyMap<number, number> }>;',
    );
  });

  it('a variant becomes a union of records, each with its tag as the only field', () => {
    expect(box('Some(Int) | None(Bool)')).toContain(
      'readonly last: { readonly None: boolean } | { readonly Some: number };',
    );
  });

  it.each([
    ['a12', /^The type that Apalache finds for last is left open$/],
    [
      '{ a: Int, r }',
      /^The type that Apalache finds for last is a record whose other fields are left open$/,
    ],
    [
      'Some(Int) | r',
      /^The type that Apalache finds for last is a variant whose other tags are left open$/,
    ],
    ['((Int) => Int)', /^The type that Apalache finds for last is that of an operator$/],
    ['Set(', /^Apalache writes a type that cannot be read: Set\($/],
  ])('codegen rejects the unsupported Apalache type %s', (type, message) => {
    expect(() => box(type)).toThrow(message);
  });

  it("generating TypeScript types fails if Apalache infers no concrete type for an action's parameter", () => {
    expect(() => box('Int', '((a1) => Bool)')).toThrow(
      'The type that Apalache finds for the parameter i of Put is left open',
    );
    expect(() => box('Int', '(() => Bool)')).toThrow(
      'The type that Apalache finds for Put is not that of an operator with parameters',
    );
    expect(() => box('Int', 'Bool')).toThrow(
      'The type that Apalache finds for Put is not that of an operator',
    );
  });
});
