/** Mistakes for which every checker must refuse a project. */
import type { Tape } from '../oracle/tape.ts';
import { pick } from './chance.ts';
import type { Module } from './scope.ts';
import type { Writer } from './writer.ts';

const LEVEL_ERRORS = [
  ...[
    "[](x' = 1)",
    "<>(x' = 1)",
    "(x' = 1) ~> (y = 1)",
    "(x' = 1) /\\ [](y = 1)",
    "x''",
    "UNCHANGED (x')",
  ],
  ...[
    "[x = 1]_(y')",
    "WF_(y')(x' = 1)",
    '[<>(x = 1)]_y',
    'ENABLED [](x = 1)',
    "\\A p \\in {x'} : [](y = p)",
  ],
] as const;

export function addMistake(writer: Writer, tape: Tape): void {
  const { root, overrides } = writer;
  const { units, extended } = pick(tape, writer.modules);
  const other = (...lines: readonly string[]): Module['name'] => {
    const module = writer.module(
      { isRoot: false, names: { count: 0 }, base: undefined },
      new Map(),
    );
    module.units.push(...lines);
    return module.name;
  };
  const replacing = (line: string, ...lines: readonly string[]): unknown =>
    overrides.push(line) + root.units.push(...lines);
  const mistakes: Record<string, () => unknown> = {
    'defined twice': () =>
      units.push('Bad == 1', `${tape.of(['Bad', 'Bad(p)', 'LOCAL Bad'])} == 2`),
    'defined and declared': () =>
      units.push('Bad == 1', `${tape.of(['CONSTANT', 'VARIABLE'])} Bad`),
    'defined and extended': () => extended.add(other('Bad == 1')) && units.push('Bad(p) == 2'),
    'defined and instantiated': () => units.push('Bad(p) == 2', `INSTANCE ${other('Bad == 1')}`),
    'bound twice': () =>
      units.push(
        `Bad(p) == ${tape.of(['\\A p \\in {} : TRUE', 'LET p == 1 IN p', '{1 : p \\in {}}'])}`,
      ),
    'extended but LOCAL': () =>
      extended.add(other('LOCAL Hidden == 1')) && units.push('Bad == Hidden'),
    'instantiated but LOCAL': () =>
      units.push(`Inst == INSTANCE ${other('LOCAL Hidden == 1')}`, 'Bad == Inst!Hidden'),
    'behind a LOCAL instance': () =>
      extended.add(other(`LOCAL INSTANCE ${other('Hidden == 1')}`)) && units.push('Bad == Hidden'),
    'outside its LET': () => units.push('Bad == (LET p == 1 IN p) + p'),
    'used too early': () => units.push('Bad == Later', 'Later == 1'),
    'not substituted': () =>
      units.push(`Bad == INSTANCE ${other(`${tape.of(['CONSTANT', 'VARIABLE'])} Missing`)}`),
    'not a parameter': () =>
      units.push(
        `Bad == INSTANCE ${other('Defined == 1')} WITH ${tape.of(['Defined', 'Missing'])} <- 2`,
      ),
    'substitute of another arity': () =>
      units.push(
        `Bad == INSTANCE ${other('CONSTANT F(_)')} WITH F <- ${tape.of(['1', 'LAMBDA p, q : 1'])}`,
      ),
    'argument of another arity': () =>
      units.push('Takes(F(_)) == F(1)', `Bad == Takes(${tape.of(['1', 'LAMBDA p, q : 1'])})`),
    'too many arguments': () => units.push('Takes(p) == p', 'Bad == Takes(1, 2)'),
    'variable for a constant': () =>
      root.units.push(
        `Bad == INSTANCE ${other('CONSTANT K', 'VARIABLE x', "Op == x' = K")} WITH K <- y`,
      ),
    'action for a variable': () =>
      root.units.push(`Bad == INSTANCE ${other('VARIABLE v', "Op == v' = v")} WITH v <- y'`),
    'operator of another level': () =>
      root.units.push(
        `Bad == INSTANCE ${other('CONSTANT F(_)', 'VARIABLE x', 'Op == F(x)')} WITH F <- LAMBDA p : p + y`,
      ),
    'substituted twice': () =>
      units.push(`Bad == INSTANCE ${other('CONSTANT K')} WITH K <- 1, K <- 2`),
    'level in an unused definition': () => root.units.push(`Bad == ${pick(tape, LEVEL_ERRORS)}`),
    'primed argument of a primed parameter': () =>
      root.units.push(
        `Primes(p) == ${tape.of(["p' = 1", 'UNCHANGED p', "LET q == p IN q' = 1"])}`,
        'Passes(p) == Primes(p + 1)',
        `Bad == ${tape.of(['Primes', 'Passes'])}(x')`,
      ),
    'assumption about a variable': () => root.units.push('ASSUME x = 1'),
    'RECURSIVE without its definition': () =>
      units.push('RECURSIVE Bad(_)', tape.of(['', 'Bad(p, q) == 1'])),
    'module within itself': () => units.push('Bad == INSTANCE Main'),
    'no such label': () =>
      units.push('Whole == <<1, this :: 2>>', `Bad == Whole!${tape.of(['that', '3'])}`),
    'constant without a value': () => root.units.push('CONSTANT Bad'),
    'variable replaces a constant': () => replacing('Bad <- Good', 'CONSTANT Bad', 'Good == x'),
    'replaces nothing': () =>
      replacing(`Missing <- ${tape.of(['', '[Naturals] '])}Good`, 'Good == 1'),
    'replaced by nothing': () => replacing('Bad <- Missing', 'Bad == 1'),
    'replaced in no module': () => replacing('Bad <- [Missing] Good', 'Bad == 1', 'Good == 2'),
    'replaces a hidden definition': () =>
      replacing('Bad <- Good', `Inst == INSTANCE ${other('Bad == 1')}`, 'Good == 2'),
    'replacement of another arity': () =>
      replacing('Bad <- Good', 'Bad(p) == 1', `${tape.of(['Good', 'Good(p, q)'])} == 2`),
    'replacement is replaced': () =>
      replacing('Bad <- Good  Good <- Best', 'Bad == 1', 'Good == 2', 'Best == 3'),
  };
  const [name, add] = pick(tape, Object.entries(mistakes));
  writer.features.add(`mistake: ${name}`);
  add();
}
