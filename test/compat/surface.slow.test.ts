/**
 * Compares the package's exports with each release. Names may be added, but nothing that a program
 * relies on may be removed.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { RELEASES } from './releases.ts';
import { Comparison } from './surface/compare.ts';
import { filesOf, moduleAt, partsOf, programOf } from './surface/program.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const released = `${root}test/compat/surface/released/`;

/** The number of releases that lack an entry point. */
const ADDED_AFTER: Readonly<Record<string, number>> = {
  '.': 2,
  './replica': 2,
  './live': 2,
  './raft-kit': 3,
  './basic-raft': 4,
  './basic-pull-raft': 4,
};

/**
 * These fields only echo the options `accept` and `schedules`, and a union of inputs may gain
 * members.
 */
const NEW_INPUT =
  /^\.\/raft-kit\.RaftBinding\.kit\.(accept|schedules\[\]\.steps)\[\]: .* was never given before$/;

/**
 * Each row lists the old declaration, the new declaration and the expected error. Compatible
 * changes have no error.
 */
const changes: readonly (readonly [old: string, now: string, problem?: string])[] = [
  ['const a: 1, b: 2;', 'const a: 1;', 'm.b is gone'],
  ['const a: 1;', 'const a: 1, b: 2;'],
  [
    'function f(a: string): void;',
    'function f(a: string, b: string): void;',
    'm.f(b) is needed now',
  ],
  ['function f(a: string): void;', 'function f(a: string, b?: string, ...c: string[]): void;'],
  ['function f(a: string, b?: string): void;', 'function f(a: string): void;', 'm.f(b) is gone'],
  ['function f(a?: string): void;', 'function f(a: string): void;', 'm.f(a) is needed now'],
  ['function f(a: string): void;', 'function f(a: string | number): void;'],
  [
    'function f(a: string | number): void;',
    'function f(a: string): void;',
    'm.f(a): number is taken no more',
  ],
  ['function f(o: { x?: 1 }): void;', 'function f(o: { y?: 1 }): void;', 'm.f(o).x is gone'],
  [
    'function f(o: { x?: 1 }): void;',
    'function f(o: { x?: 1; y: 1 }): void;',
    'm.f(o).y is needed now',
  ],
  ['function f(o: { x?: 1 }): void;', 'function f(o: { x?: 1; y?: 1 }): void;'],
  ['function f(): { x: 1 };', 'function f(): { x: 1; y: 1 };'],
  ['function f(): { x: 1 };', 'function f(): { x?: 1 };', 'm.f().x may be missing now'],
  ['function f(): Promise<{ x: 1 }>;', 'function f(): Promise<{ z: 1 }>;', 'm.f().x is gone'],
  ['function f(): readonly { x: 1 }[];', 'function f(): readonly { z: 1 }[];', 'm.f()[].x is gone'],
  ['function f(): "a" | "b";', 'function f(): "a";'],
  ['function f(): "a";', 'function f(): "a" | "b";', 'm.f(): "b" was never given before'],
  [
    'function f(): { type: "Vote" } | { type: "Ack" };',
    'function f(): { type: "Vote" } | { type: "Ack" } | { type: "Join" | "Leave" };',
  ],
  [
    'function f(): { type: "Vote"; n: 1 } | { type: "Ack" };',
    'function f(): { type: "Vote" } | { type: "Ack" };',
    'was never given before',
  ],
  [
    'function f(): { type: "ok" } | { type: "no" };',
    'function f(): { type: "ok" } | { type: "no" } | { type: "odd" };',
    'was never given before',
  ],
  [
    'function f(i: { type: "Vote" } | { type: "Ack" }): void;',
    'function f(i: { type: "Vote" } | { type: "Join" }): void;',
    'is taken no more',
  ],
  [
    'function f(g: (x: 1, y: 2) => void): void;',
    'function f(g: (x: 1) => void): void;',
    'm.f(g)(y) is gone',
  ],
  ['function f(g: (x: 1) => void): void;', 'function f(g: (x: 1, y: 2) => void): void;'],
  [
    'function f(g: (x: 1) => void): void;',
    'function f(g: (x: 1) => string): void;',
    'm.f(g)() was void and is string',
  ],
  ['function f<T, U>(t: T, u: U): T;', 'function f<A, B>(t: A, u: B): A;'],
  ['function f<T, U>(t: T, u: U): T;', 'function f<A, B>(t: A, u: B): B;', 'm.f() was T and is B'],
  [
    'function f<T>(t: T): T;',
    'function f<T, U>(t: T, u?: U): T;',
    'm.f needs more type parameters',
  ],
  [
    'function f<T extends { a: 1 }>(t: T): T;',
    'function f<T extends { a: 1; b: 1 }>(t: T): T;',
    'm.f<T>.b is needed now',
  ],
  ['function f<T extends string>(t: T): T;', 'function f<T>(t: T): T;'],
  [
    'class C { private p; m(a: 1): void }',
    'class C { private p; m(a: 1, b: 2): void }',
    'm.C().m(b) is needed now',
  ],
  ['class C { m(): void }', 'class C { private p; m(): void }', 'm.C has private members now'],
  ['class C { m(): void }', 'class C { protected p; m(): void }', 'm.C has private members now'],
  ['class C { m(): void }', 'class C { #private; m(): void }', 'm.C has private members now'],
  ['interface C { m(): void }', 'class C { private p; m(): void }', 'm.C has private members now'],
  ['class C { m(): void }', 'class C { private static p; m(): void }'],
  ['class C { private p; m(a: C): C }', 'class C { #private; m(a: C): C }'],
  ['class C { private p; m(a: C): C }', 'class C { m(a: C): C }'],
  [
    'function f(a: { m: 1 }): void;',
    'class C { private p; m: 1 }; function f(a: C): void;',
    'm.f(a) has private members now',
  ],
  ['function f(): { m: 1 };', 'class C { private p; m: 1 }; function f(): C;'],
  [
    'class C { private p }; function f(a: C): void;',
    'class C { private p }; class D extends C { n: 1 }; function f(a: D): void;',
    'm.f(a) has private members now',
  ],
  [
    'abstract class C { private p }',
    'abstract class C { private p; abstract n: 1 }',
    'm.C.n is needed in subclasses now',
  ],
  ['class C { private p; m(a: C): void }', 'class C { private p; n: 1; m(a: C): void }'],
  ['class C { m(a: C): void }', 'class C { n: 1; m(a: C): void }', 'm.C().m(a).n is needed now'],
  [
    'class C { private p; m(): void }',
    'class C { private p; private m(): void }',
    'm.C().m is gone',
  ],
  ['interface I { a: 1; b?: 1 }', 'interface I { a: 1; c?: 1 }', 'm.I.b is gone'],
  ['interface I { a: I }', 'interface I { a: I; b?: 2 }'],
  ['interface I { a: I }', 'interface I { a: I; b: 2 }', 'm.I.b is needed now'],
  ['interface I { a?: 1 }', 'interface I { a: 1 }', 'm.I.a is needed now'],
  ['type T<M> = { a: { b: M } };', 'type T<M> = { a: { b: M; c: 1 } };', 'm.T.a.c is needed now'],
  [
    'interface I { f(): { a: 1 } }',
    'interface I { f(): { a: 1; b: 1 } }',
    'm.I.f().b is needed now',
  ],
  ['interface I { f(a: 1): void }', 'interface I { f(a: 1, b?: 1): void }'],
  [
    'interface W { a: 1 }; function f(create: (world: W) => void): void;',
    'interface W { a: 1; b: 1 }; function f(create: (world: W) => void): void;',
    'm.W.b is needed now',
  ],
  ['interface I<T> { a: 1 }', 'interface I { a: 1 }', 'm.I has fewer type parameters'],
  ['type T = 1; const T: 1;', 'type T = 1;', 'm.T is no value any more'],
];

it('comparing an old and a new .d.ts file reports only the changes that would break existing callers', () => {
  const declared = (text: string): string =>
    text.replaceAll(
      /(^|; )(?=(const|function|abstract class|class|interface|type) )/g,
      '$1export declare ',
    );
  const file = (n: number, which: 'old' | 'now'): string => `${released}${n}/${which}.d.ts`;
  const files = changes.flatMap(([old, now], n) => [
    [file(n, 'old'), declared(old)] as const,
    [file(n, 'now'), declared(now)] as const,
  ]);
  const program = programOf(
    files.map(([path]) => path),
    new Map(files),
  );
  for (const [n, [old, now, problem]] of changes.entries()) {
    const found = new Comparison(program.getTypeChecker()).of(
      moduleAt(program, file(n, 'old')),
      moduleAt(program, file(n, 'now')),
      'm',
    );
    expect(found, `${old} ${now}`).toEqual(
      problem === undefined ? [] : [expect.stringContaining(problem)],
    );
  }
});

it.each(RELEASES)('the exported types are compatible with release %s', (release) => {
  const record = filesOf(
    gunzipSync(readFileSync(`${root}test/compat/surface/${release}.gz`)).toString(),
  );
  const old = new Map([...record].map(([path, text]) => [released + path, text]));
  const builtOf = (types: string): string => types.replace('./', root);
  const earlier = RELEASES.indexOf(release);
  const isEarly = earlier < 2;
  // The entry points have moved between folders since.
  const recordOf = (types: string): string => {
    if (earlier >= RELEASES.indexOf('bb10dfab')) return types.replace('./dist/', released);
    const path = types
      .replace(/\/(traces|runner|workflows)\//, '/')
      .replace('/published.', '/index.');
    return (
      isEarly
        ? path.replace('/checker/', '/tla-to-ts/').replace('/vitest/index', '/cli/vitest')
        : path
    ).replace('./dist/', released);
  };
  const parts = new Map([...partsOf(root)].filter(([path]) => earlier >= (ADDED_AFTER[path] ?? 0)));
  const program = programOf(
    [...parts.values()].flatMap((types) => [builtOf(types), recordOf(types)]),
    old,
  );
  // Types such as `World` gained required members up to 0.4.0, and docs/upgrading.md has the steps.
  // The record of 0.4.0 contains those types too, so they cannot gain more.
  const mayGrow = earlier < RELEASES.indexOf('dd98f8b7');
  const comparison = new Comparison(program.getTypeChecker(), mayGrow);
  const problems = [...parts].flatMap(([path, types]) =>
    comparison.of(moduleAt(program, recordOf(types)), moduleAt(program, builtOf(types)), path),
  );
  expect([...new Set(problems)].filter((problem) => !NEW_INPUT.test(problem))).toEqual([]);
});
