/**
 * Generates a definition of any form, in a LET or at the top of the module, together with an
 * expression that uses it.
 */
import { extend, global, primable, type Scope } from './scope.ts';
import type { Tape } from './tape.ts';
import { INT, type Type } from './types.ts';

interface Writer {
  /** The definitions for the top of the module. */
  readonly definitions: string[];
  expr(type: Type, depth: number, s: Scope): string;
  someType(s: Scope): Type;
}

export function definedAndUsed(
  t: Tape,
  w: Writer,
  type: Type,
  depth: number,
  outer: Scope,
): string {
  const isGlobal = t.rarely(2);
  // Either the definition may contain primes, or its uses may be primed.
  const around = t.rarely(2) ? primable(outer) : outer;
  const ofArguments = t.rarely(2) ? primable(around) : around;
  const inside = isGlobal ? global(around) : around;
  const f = t.name('f');
  const g = t.name('g');
  const n = t.name('n');
  const p = t.name('b');
  const F = t.name('F');
  const of = t.rarely(2) ? w.someType(outer) : type;
  const argument = (kind: Type) => w.expr(kind, depth - 1, ofArguments);
  const withP = (kind: Type) => extend(inside, p, kind, !ofArguments.hasPrimes);
  const body = (s: Scope, ...calls: string[]) =>
    w.expr(
      type,
      depth,
      calls.reduce((at, call) => extend(at, call, type, !around.hasPrimes), s),
    );
  const recursion = (s: Scope, call: string) =>
    `IF ${n} <= 0 THEN ${body(s)} ELSE ${t.rarely(2) ? call : body(extend(s, n, INT, !around.hasPrimes), call, call)}`;
  const lambda = () =>
    `LAMBDA ${g} : ${w.expr(type, depth, extend(ofArguments, g, type, !around.hasPrimes))}`;
  const times = t.of(['1', '2', '0']);

  const [definition, use] = t.one<readonly [string, string]>(
    () => [`${f} == ${body(inside)}`, f],
    () => [`${f}(${p}) == ${body(withP(of))}`, `${f}(${argument(of)})`],
    () => [
      `${f}[${n} \\in ${t.of(['0 .. 2', 'Nat'])}] == ${recursion(inside, `${f}[${n} - 1]`)}`,
      `${f}[${times}]`,
    ],
    () => [
      `RECURSIVE ${f}(_) ${f}(${n}) == ${recursion(inside, `${f}(${n} - 1)`)}`,
      `${f}(${times})`,
    ],
    () => [
      `${f}(${F}(_), ${p}) == ${body(withP(type), `${F}(${p})`, `${F}(${F}(${p}))`)}`,
      `${f}(${lambda()}, ${argument(type)})`,
    ],
    () => {
      const next = t.rarely(2) ? p : w.expr(of, 1, primable(withP(of)));
      return [
        `RECURSIVE ${f}(_, _) ${f}(${n}, ${p}) == ${recursion(withP(of), `${f}(${n} - 1, ${next})`)}`,
        `${f}(${times}, ${argument(of)})`,
      ];
    },
    () => [
      `RECURSIVE ${f}(_) ${g}(${p}) == ${f}(${p} - 1) ${f}(${n}) == ${recursion(inside, `${g}(${n})`)}`,
      `${t.of([f, g])}(${times})`,
    ],
    () => {
      const bounds = t.of([
        `${n} \\in 0 .. 2, ${p} \\in BOOLEAN`,
        `<<${n}, ${p}>> \\in (0 .. 2) \\X BOOLEAN`,
      ]);
      const key = (parts: string) => (bounds.startsWith('<<') ? `<<${parts}>>` : parts);
      return [
        `${f}[${bounds}] == ${recursion(inside, `${f}[${key(`${n} - 1, ~${p}`)}]`)}`,
        `${t.of([f, `(${f} @@ <<>>)`])}[${key(`${times}, TRUE`)}]`,
      ];
    },
    () => {
      const applied = extend(extend(inside, p, type, false), `${F}(${p})`, type, false);
      const step = recursion(applied, `${f}(${F}, ${n} - 1, ${F}(${p}))`);
      return [
        `RECURSIVE ${f}(_, _, _) ${f}(${F}(_), ${n}, ${p}) == ${step}`,
        `${f}(${lambda()}, ${times}, ${argument(type)})`,
      ];
    },
  );
  if (isGlobal) w.definitions.push(definition);
  const canPrime = outer.hasPrimes && !around.hasPrimes;
  const result = t.one(
    () => (canPrime && t.rarely(2) ? `(${use})'` : use),
    () => w.expr(type, depth, extend(outer, use, type, !around.hasPrimes)),
    () => (canPrime ? `IF (${use})' = ${use} THEN ${w.expr(type, 0, outer)} ELSE (${use})'` : use),
  );
  return isGlobal ? `(${result})` : `(LET ${definition} IN ${result})`;
}
