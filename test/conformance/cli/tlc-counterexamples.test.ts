/** The counterexamples of `lockstep tlc` for temporal properties. */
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

const CARS = ['red', 'blue', 'green'];

/**
 * A state of the module: for each car, the number of its steps modulo 6, because two trips of three
 * steps restore its variables.
 */
type State = readonly number[];

const ACTIONS = ['Enter', 'Leave', 'Return'];
const isAtGate = (steps: number): boolean => steps % 3 === 1;
const hasOddTrips = (steps: number): boolean => steps >= 2 && steps <= 4;
const stepsOf = (car: number, states: readonly State[]): readonly number[] =>
  states.map((state) => state[car] ?? 0);

/** The only action that a car can take, if any. */
function enabled(state: State, car: number): string | undefined {
  const action = ACTIONS[(state[car] ?? 0) % 3];
  return action === 'Enter' && state.some(isAtGate) ? undefined : action;
}

/** Replays the printed steps, which must be enabled and must close the cycle. */
function replayed(out: string): {
  readonly states: readonly State[];
  readonly cycle: readonly State[];
} {
  let state: State = [0, 0, 0];
  const states = [state];
  for (const [, action, name = ''] of out.matchAll(
    /^(?:State|Back to state) \d+: <(\w+)\((\w+)\) line/gm,
  )) {
    const car = CARS.indexOf(name);
    expect(action).toBe(enabled(state, car));
    state = state.map((steps, i) => (i === car ? (steps + 1) % 6 : steps));
    states.push(state);
  }
  const loop = Number(/^Back to state (\d+)/m.exec(out)?.[1] ?? states.length) - 1;
  expect(state).toEqual(states[loop]);
  return { states, cycle: states.slice(loop) };
}

const IS_FAIR = {
  Plain: () => true,
  Weak: (cycle: readonly State[]) => cycle.length > 1,
  // A car that moves in a cycle takes all three actions.
  Strong: (cycle: readonly State[]) =>
    CARS.every(
      (_, car) =>
        new Set(stepsOf(car, cycle)).size > 1 ||
        cycle.every((state) => (enabled(state, car) ?? 'Return') === 'Return'),
    ),
};

const HOLDS = {
  Passes: ({ cycle }) => CARS.every((_, car) => stepsOf(car, cycle).some(isAtGate)),
  Calm: ({ cycle }) => !cycle.flat().some(isAtGate),
  Once: ({ states }) => states.some((state) => state.some(isAtGate) && state.every(hasOddTrips)),
  // The fifth step of a car ends its second trip.
  Keeps: ({ states }) => !states.flat().includes(5),
} satisfies Record<string, (behaviour: ReturnType<typeof replayed>) => boolean>;

it.each([
  ['Weak', 'Passes', ''],
  ['Weak', 'Calm', ''],
  ['Strong', 'Once', ''],
  ['Strong', 'Calm', ''],
  // A finite prefix already violates this property.
  ['Plain', 'Keeps', ''],
  ['Weak', 'Calm', 'SYMMETRY Alike'],
  ['Strong', 'Passes', 'SYMMETRY Alike'],
] as const)(
  'lockstep tlc prints a fair behaviour of the specification %s that violates %s %s',
  async (specification, property, symmetry) => {
    folder.write({
      'Yard.cfg': `SPECIFICATION ${specification}\nPROPERTY ${property} ${symmetry}\nCONSTANTS None = none Cars = {${CARS}}\n`,
    });
    const { out, code } = await folder.run(['tlc', '-fp', '7', '-lncheck', 'final', 'Yard']);
    expect(code).toBe(specification === 'Plain' ? 12 : 13);
    expect(/^Back to state|: Stuttering$/m.test(out)).toBe(code === 13);
    const behaviour = replayed(out);
    expect(IS_FAIR[specification](behaviour.cycle)).toBe(true);
    expect(HOLDS[property](behaviour)).toBe(false);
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
  expect((await folder.run(['tlc', 'Memory'])).out).toContain(
    'State 2: <Put line 7, col 25 to line 7, col 30 of module Memory>',
  );
  expect((await folder.run(['check', 'Memory.tla', '--workers', '1'])).out).toContain(
    'State 2  Put(p1)',
  );
});

/**
 * TLC does not expand `Always` inside an instance, so it checks the property only after generating
 * a state's successors.
 */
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
  expect((await folder.run(['tlc', 'Clock'])).out).toContain(
    'satisfiability problem has 4 branches.',
  );
});
