/** The cause of a failure, and the names of steps. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Cause } from '../../../conformance/explorer/api/cause.ts';
import type { SpecSubject, View } from '../../../conformance/explorer/api/types.ts';
import { withCommitted } from '../../../conformance/explorer/open/committed.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { git } from '../../../conformance/support/git.ts';
import { Folder } from '../cli/support.ts';

const LOCK = String.raw`---- MODULE Lock ----
EXTENDS Naturals, TLC
VARIABLES pc, owner, msgs, clock
Init == pc = <<"idle", "idle">> /\ owner = 0 /\ msgs = {} /\ clock = 0
Send(m) == msgs' = msgs \cup {m}
IsFree == owner = 0
Always == TRUE
Ask(c) == pc[c] = "idle" /\ pc' = [pc EXCEPT ![c] = "wait"] /\ Send([type |-> "ask", c |-> c]) /\ UNCHANGED <<owner, clock>>
Grant(c) == IsFree /\ owner' = c /\ Send([type |-> "grant", c |-> c]) /\ UNCHANGED <<pc, clock>>
Enter(c) == pc[c] = "wait" /\ pc' = [pc EXCEPT ![c] = "in"] /\ UNCHANGED <<owner, msgs, clock>>
Tick == clock = 0 /\ clock' = 1 /\ UNCHANGED <<pc, owner, msgs>>
Next == Tick \/ (\E c \in 1..2 : Ask(c)) \/ \E m \in msgs : (m.type = "ask" /\ Grant(m.c)) \/ (m.type = "grant" /\ Enter(m.c))
Mutex == ~(pc[1] = "in" /\ pc[2] = "in")
A == INSTANCE Abstract WITH inside <- {c \in 1..2 : pc[c] = "in"}
Refines == A!Spec
PerClient == [][\A c \in 1..2 : A!Next \/ UNCHANGED A!vars]_pc
====`;

const ABSTRACT = String.raw`---- MODULE Abstract ----
VARIABLE inside
vars == <<inside>>
Release(c) == c \in inside /\ inside' = {}
Acquire(c) == inside = {} /\ inside' = inside \cup {c}
Next == \E c \in {1, 2} : Release(c) \/ Acquire(c)
Spec == inside = {} /\ [][Next]_vars
====`;

const UNGUARDED = LOCK.replace('IsFree /\\ ', '');
const CONFIG = 'INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANT Mutex';
const REPLACED = `${CONFIG} CONSTANT IsFree <- Always`;
const RUN: readonly string[] = [
  'Ask 1',
  'Tick',
  'Grant 1',
  'Ask 2',
  'Grant 2',
  'Enter 1',
  'Enter 2',
];

const filesOf = (module: string, config = CONFIG): Record<string, string> => ({
  'Lock.tla': module,
  'Abstract.tla': ABSTRACT,
  'Lock.cfg': config,
});

function subjectOf(module: string, config = CONFIG): SpecSubject {
  const files = Object.entries(filesOf(module, config)).map(([path, text]) => ({ path, text }));
  return { kind: 'spec', module: 'Lock.tla', config: 'Lock.cfg', files };
}

/** Takes the steps by their innermost names. */
async function endOf(subject: SpecSubject, run = RUN): Promise<View> {
  const library = await createLibrary({
    specifications: async () => new Map(),
    code: async () => new Map(),
  });
  const session = await library.open(subject);
  let view = await session.view({ initial: 0, steps: [] });
  for (const name of run) {
    const names = view.steps
      .map((step) => step.inner ?? step)
      .map(({ action, parameters }) => [action, ...parameters].join(' '));
    expect(names).toContain(name);
    view = await session.view({ initial: 0, steps: [...view.path.steps, names.indexOf(name)] });
  }
  return view;
}

const stepsOf = (cause: Cause | undefined): readonly number[] | undefined =>
  cause?.chain.map(({ step }) => step);

function folderWith(module: string): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write(filesOf(module));
  return folder;
}

describe('the cause of a failure', () => {
  it('without a reference, no step is blamed, and a step that the property does not depend on is left out', async () => {
    const { cause } = await endOf(subjectOf(LOCK, REPLACED));
    expect([cause?.wrong, stepsOf(cause)]).toEqual([undefined, [1, 3, 4, 5, 6, 7]]);
    expect(cause?.chain.at(-1)).toMatchObject({
      label: 'Enter(2)',
      inputs: ['grant of step 5'],
      changes: [{ text: 'pc[2]: "wait" → "in"', isRead: true }],
    });
  });

  it('a bug model shows the first step that the original forbids, its false guard, and the steps that depend on it', async () => {
    const { cause } = await endOf(subjectOf(LOCK, `\\* expect: violates Mutex\n${REPLACED}`));
    expect(cause?.wrong).toMatchObject({
      step: 5,
      label: 'Grant(2)',
      summary: 'is taken although IsFree is false (in IsFree, owner = 0 is false)',
    });
    expect(cause?.wrong?.faults[0]?.grounds.at(-1)).toEqual({
      within: 'IsFree',
      formula: 'owner = 0',
      holds: false,
      facts: ['owner = 1'],
    });
    expect(stepsOf(cause)).toEqual([3, 4, 5, 6, 7]);
  });

  it('an edited specification shows the value that differs from the last commit', async () => {
    const { path } = folderWith(LOCK);
    const edited = subjectOf(LOCK.replace("owner' = c", "owner' = 0"));
    expect(withCommitted(path, edited)).toBe(edited);
    for (const line of [
      'init',
      'add .',
      '-c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -m first',
    ])
      git(path, line.split(' '));
    const { cause } = await endOf(withCommitted(path, edited));
    expect(cause?.wrong).toMatchObject({
      step: 3,
      summary: 'ends with owner = 0, instead of 1 as in the version in git',
    });
  });

  it.for(['Refines', 'PerClient'])(
    'the failed refinement %s shows the mapped states and the nearest abstract action',
    async (property) => {
      const { cause } = await endOf(
        subjectOf(UNGUARDED, `INIT Init NEXT Next PROPERTY ${property}`),
      );
      expect(cause?.mapped).toEqual([{ name: 'inside', before: '{1}', after: '{1, 2}' }]);
      expect(cause?.abstract).toMatchObject({
        step: 7,
        label: 'Acquire(2)',
        summary: 'is taken although inside = {} is false',
      });
    },
  );

  it.for([
    ['Enter', undefined],
    ['Acquire', 'Acquire(1)'],
  ] as const)(
    'an abstract action with other effects is named only if the step %s has its name',
    async ([name, label]) => {
      const module = UNGUARDED.replace(
        'pc[c] = "in"}',
        'pc[1] = "in" /\\ pc[2] = "in"}',
      ).replaceAll('Enter', name);
      const run = RUN.map((step) => step.replace('Enter', name));
      const { cause } = await endOf(subjectOf(module, 'INIT Init NEXT Next PROPERTY Refines'), run);
      expect(cause?.mapped).toEqual([{ name: 'inside', before: '{}', after: '{1, 2}' }]);
      expect(cause?.abstract?.label).toBe(label);
    },
  );

  it('a step that the interpreter cannot evaluate leaves the failure without a cause', async () => {
    const { failure, cause } = await endOf(
      subjectOf(UNGUARDED.replace("clock' = 1", "clock' = RandomElement({1})")),
    );
    expect([failure?.property, cause]).toEqual(['Mutex', undefined]);
  });
});

it('check prints the innermost action of a step called Next, but keeps the label in JSON', async () => {
  const folder = folderWith(UNGUARDED);
  const { out } = await folder.run(['check', 'Lock.tla', '--workers', '1']);
  expect(out).toMatch(/State \d {2}Grant\(2\)/);
  expect(out).not.toMatch(/State \d {2}(Next|Send)/);
  expect((await folder.run(['check', 'Lock.tla', '--workers', '1', '--json'])).out).not.toContain(
    'Grant(2)',
  );
});
