/** Logs with ignored fields that resemble an omitted argument. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Fields } from '../../../../conformance/runner/index.ts';
import {
  OrdinaryLog,
  type OrdinaryOptions,
} from '../../../../conformance/runner/validate/ordinary.ts';
import type { ValidationResult } from '../../../../conformance/runner/validate/result.ts';

const DESK = `---- MODULE Desk ----
EXTENDS Integers
VARIABLES holders, jobs
Client == {"ann", "bob", "node12"}
Init == holders = {} /\\ jobs = {[key |-> "red"], [key |-> "blue"]}
Take(client) == holders = {} /\\ holders' = {client} /\\ UNCHANGED jobs
Drop(client) == client \\in holders /\\ holders' = {} /\\ UNCHANGED jobs
Greet(holder) == UNCHANGED <<holders, jobs>>
Pay(id, fee) == (id = 1) = (fee = 10) /\\ UNCHANGED <<holders, jobs>>
Label(id) == UNCHANGED <<holders, jobs>>
Run == \\E job \\in jobs : jobs' = jobs \\ {job} /\\ UNCHANGED holders
Roll == \\E <<who, n>> \\in Client \\X (1 .. 6) : holders' = {who} /\\ n # 5 /\\ UNCHANGED jobs
Next ==
    \\/ \\E c \\in Client : Take(c) \\/ Drop(c) \\/ Greet(c) \\/ Label(c)
    \\/ \\E i \\in 1 .. 2, f \\in {10, 20} : Pay(i, f)
    \\/ Run \\/ Roll
====`;

function validate(log: readonly Fields[], options: OrdinaryOptions = {}): ValidationResult {
  const files = {
    spec: { path: 'Desk.tla', text: DESK },
    config: { path: 'Desk.cfg', text: 'INIT Init NEXT Next' },
    read: () => undefined,
  };
  const lines = log.map((line) => JSON.stringify(line));
  return new OrdinaryLog(files, [{ name: 'log', lines }], 0, options).run();
}

const lineOf =
  (action: string) =>
  (fields: Fields): Fields => ({ action, ...fields });
const take = lineOf('Take');
const drop = lineOf('Drop');
const pay = lineOf('Pay');
const run = lineOf('Run');
const roll = lineOf('Roll');

it.each<[string, readonly Fields[], readonly string[]]>([
  ['fits as the argument', [take({ by: 'ann' }), drop({ by: 'ann' })], ['by as client']],
  ['fits as the chosen value', [roll({ dice: { n: 2 } })], ['dice.n as n']],
  ['fits, and so does its rival', [pay({ try: 1, shard: 2 })], ['try as id', 'shard as id']],
  ['is beside the real argument', [take({ client: 'ann', clients: 3 })], []],
  ['is a word, and the argument a number', [pay({ req: { id: 'f00d' } })], []],
  ['is a word, and the chosen value a number', [roll({ dice: { n: 'many' } })], []],
  ['is a word, and the chosen value a record', [run({ ci: { job: 'nightly' } })], []],
  [
    'is a flag in two actions',
    [take({ tls: { client: true } }), drop({ tls: { client: true } })],
    [],
  ],
  ['is a port, and the argument a name', [take({ port: { client: 50_123 } })], []],
])('a log passes if the field %s', (_, log, possibleArguments) => {
  expect(validate(log)).toMatchObject({ verdict: 'explained', omissions: { possibleArguments } });
});

it.each<[string, readonly Fields[]]>([
  ['contradicts a guard', [take({ by: 'ann' }), drop({ by: 'bob' })]],
  ['also has an unknown name', [take({ by: 'ann' }), drop({ by: 'eve' })]],
  ['has only an unknown name', [take({ args: { client: 'eve' } })]],
  ['wraps an unknown name', [take({ args: { client: { name: 'eve' } } })]],
  ['is out of range', [pay({ args: { id: 77 } })]],
  ['is null', [pay({ args: { id: null } })]],
  ['is of another kind in only one line', [pay({ args: { id: 1 } }), pay({ args: { id: 'x' } })]],
  [
    'has the right kind in another action',
    [pay({ r: { id: 'x' } }), { action: 'Label', r: { id: 'x' } }],
  ],
  ['is a number with a label', [pay({ args: { id: 'order-7' } })]],
  ['may number the names', [take({ args: { client: 0 } }), drop({ args: { client: 1 } })]],
  ['is a part of a name', [take({ args: { client: 12 } })]],
  ['is the key of a chosen record', [run({ args: { job: 'red' } }), run({ args: { job: 'red' } })]],
  ['is a forbidden choice', [roll({ dice: { n: 5 } })]],
  ['contradicts a field of another line', [take({ by: 'ann' }), drop({ user: 'bob' })]],
  ['contradicts the field of another argument', [pay({ order: 1, cost: 20 })]],
  ['fits, but its rival does not', [take({ client: 'ann' }), drop({ by: 'ann', user: 'bob' })]],
  [
    'fits, but not with its rival in another action',
    [take({ by: 'ann', user: 'bob' }), drop({ by: 'ann', user: 'bob' })],
  ],
  ['fits, but a variable is misspelled later', [take({ by: 'ann' }), drop({ holdrs: ['bob'] })]],
  ['also resembles a variable', [take({ client: 'ann', Holder: 'bob' })]],
  ['has too many rivals', [pay({ tries: Array.from({ length: 17 }, (_, n) => 1 + (n % 2)) })]],
])('a log gets no pass if the field %s', (_, log) => {
  for (const oneBehaviour of [false, true])
    expect(validate(log, { oneBehaviour })).toMatchObject({
      verdict: 'incomplete',
      message: expect.stringContaining('was ignored, but'),
    });
});

it('a generated log passes if and only if it is right, whichever field names the client', () => {
  const name = fc.constantFrom('ann', 'ann', 'ann', 'bob');
  const fields = fc.dictionary(fc.constantFrom('client', 'by', 'user'), name);
  const candidates = (line: Fields): readonly unknown[] =>
    'client' in line ? [line.client] : Object.values(line);
  const verdicts = new Set<string>();
  fc.assert(
    fc.property(fc.array(fc.tuple(fields, fields), { minLength: 1, maxLength: 3 }), (turns) => {
      const { verdict } = validate(turns.flatMap(([first, last]) => [take(first), drop(last)]));
      const isRight = turns.every(([first, last]) =>
        candidates(first).every((taker) => candidates(last).every((other) => other === taker)),
      );
      verdicts.add(verdict);
      expect(verdict === 'explained').toBe(isRight);
    }),
    { numRuns: 150 },
  );
  expect([...verdicts]).toEqual(expect.arrayContaining(['explained', 'incomplete']));
});
