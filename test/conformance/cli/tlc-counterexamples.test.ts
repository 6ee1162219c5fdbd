/** `lockstep tlc` chooses the same counterexample as TLC. The expected traces come from TLC with the same fingerprint polynomials. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Folder } from './support.ts';

const MODULE = `---- MODULE Yard ----
EXTENDS Integers, TLC
CONSTANTS Cars, None
VARIABLES yard, gate, trips
vars == <<yard, gate, trips>>
Alike == Permutations(Cars)
Init == yard = Cars /\\ gate = None /\\ trips = [c \\in Cars |-> 0]
Enter(c) == gate = None /\\ c \\in yard /\\ yard' = yard \\ {c} /\\ gate' = c /\\ UNCHANGED trips
Leave(c) == gate = c /\\ gate' = None /\\ trips' = [trips EXCEPT ![c] = (@ + 1) % 2] /\\ UNCHANGED yard
Return(c) == c \\notin yard /\\ gate # c /\\ yard' = yard \\union {c} /\\ UNCHANGED <<gate, trips>>
Next == \\E c \\in Cars : Enter(c) \\/ Leave(c) \\/ Return(c)
Weak == Init /\\ [][Next]_vars /\\ WF_vars(Next)
Strong == Init /\\ [][Next]_vars /\\ \\A c \\in Cars : SF_vars(Enter(c)) /\\ WF_vars(Leave(c))
Plain == Init /\\ [][Next]_vars
Keeps == \\A c \\in Cars : [](trips[c] = 1 => [](trips[c] = 1))
Passes == \\A c \\in Cars : []<>(gate = c)
Calm == <>[](gate = None)
Once == <>(gate # None /\\ \\A c \\in Cars : trips[c] = 1)
====
`;

let folder: Folder;
beforeAll(() => {
  folder = new Folder();
  folder.write({ 'Yard.tla': MODULE });
});
afterAll(() => folder.remove());

const round = (car: string): string => `Enter(${car}) Leave(${car}) Return(${car}) `;
const trip = (car: string): string => `Enter(${car}) Leave(${car}) `;

it.each([
  ['Weak', 'Passes', '0', `${round('green')}${trip('green')}back to 1`],
  ['Weak', 'Passes', '7', `${round('blue')}${trip('blue')}back to 1`],
  ['Weak', 'Calm', '130', `${round('blue')}${trip('blue')}back to 1`],
  ['Strong', 'Once', '0', `${trip('green')}${trip('red')}${trip('blue')}and so on`],
  ['Strong', 'Once', '7', `${trip('red')}${trip('blue')}${trip('green')}and so on`],
  ['Strong', 'Calm', '7', `${trip('red')}${trip('blue')}${round('green')}${trip('green')}back to 5`],
  // A finite prefix already violates this property.
  ['Plain', 'Keeps', '0', `${round('red')}${round('red').trimEnd()}`],
  // Symmetry picks the first car of each orbit.
  ['Weak', 'Calm SYMMETRY Alike', '7', `${round('red')}${trip('red')}back to 1`],
  ['Strong', 'Passes SYMMETRY Alike', '0', `${trip('red')}${trip('blue')}${trip('green')}and so on`],
])(
  'lockstep tlc prints the same counterexample as TLC for specification %s, property %s and -fp %s',
  async (specification, property, polynomial, steps) => {
    folder.write({ 'Yard.cfg': `SPECIFICATION ${specification}\nPROPERTY ${property}\nCONSTANTS None = none Cars = {red, blue, green}\n` });
    const { out, code } = await folder.run(['tlc', '-fp', polynomial, '-lncheck', 'final', 'Yard']);
    const found = [...out.matchAll(/^(?:State \d+: (?:<(\w+\(\w+\)) line|(Stuttering))|Back to state (\d+))/gm)];
    const said = found.map(([, action, stutters, back]) => action ?? (stutters === undefined ? `back to ${back}` : 'and so on'));
    expect({ code, said: said.join(' ') }).toEqual({ code: specification === 'Plain' ? 12 : 13, said: steps });
  },
);

it("like TLC, `lockstep tlc` omits an action's arguments in a counterexample if the action calls an operator declared as a CONSTANT", async () => {
  folder.write({
    'Memory.tla': `---- MODULE Memory ----
CONSTANTS Proc, Send(_, _)
VARIABLE mem
MCSend(p, new) == new = {p}
Init == mem = {}
Put(p) == Send(p, mem')
Next == \\E p \\in Proc : Put(p)
Empty == mem = {}
====
`,
    'Memory.cfg': 'CONSTANTS Send <- MCSend Proc = {p1}\nINIT Init\nNEXT Next\nINVARIANT Empty\n',
  });
  expect((await folder.run(['tlc', 'Memory'])).out).toContain('State 2: <Put line 7, col 25 to line 7, col 30 of module Memory>');
  expect((await folder.run(['check', 'Memory.tla', '--workers', '1'])).out).toContain('State 2  Put(p1)');
});

/** TLC does not expand `Always` inside an instance, so it checks the property only after generating a state's successors. */
it('`lockstep tlc` finds a violation of a temporal property that an instantiated module defines with parameters', async () => {
  folder.write({
    'Clock.tla': `---- MODULE Clock ----
EXTENDS Naturals
VARIABLE s
Init == s = 0
Next == s' = (s + 1) % 9
Spec == Init /\\ [][Next]_s
Small(e) == e < 3
abs == INSTANCE Shape
Stays == abs!Outer(Small, s)
Ticks == IF s = 0 THEN <>(s = 1) ELSE <>(s = 2)
====
`,
    'Shape.tla': `---- MODULE Shape ----
VARIABLE s
Always(P(_), a) == [](P(a))
Outer(P(_), a) == Always(P, a)
====
`,
    'Clock.cfg': 'SPECIFICATION Spec\nPROPERTY Stays\n',
  });
  const { out, code } = await folder.run(['tlc', 'Clock']);
  expect(code).toBe(12);
  expect(out).toContain('Error: Temporal property Stays was violated.');
  expect(out).toContain('5 states generated, 5 distinct states found, 1 states left on queue.');
  folder.write({ 'Clock.cfg': 'SPECIFICATION Spec\nPROPERTY Ticks\n' });
  expect((await folder.run(['tlc', 'Clock'])).out).toContain('satisfiability problem has 4 branches.');
});
