/** A replay checks the configuration's properties along each trace. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { expectRefusal, expectReplay } from '../../../../conformance/workflows/vitest/index.ts';
import { counter, module, project } from '../stateful/support.ts';

const folder = project();
const root = folder.path;

const RING = `CONSTANT Top
VARIABLE x
Init == x = 0
Add == x < Top /\\ x' = x + 1
Reset == x = Top /\\ x' = 0
Next == Add \\/ Reset
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Low == x < 2
Grows == [][x' > x]_x
Ends == <>[](x = Top)
Returns == []<>(x = 0)
Broken == <<1>>[x + 1] = 1
Skip == x < Top /\\ x' = Top
Jumping == Init /\\ [][Next \\/ Skip]_x /\\ WF_x(Next)`;
folder.write(module('Ring', RING, 'Top = 3'));

function counts(values: readonly number[], loop?: number): string {
  const states = values.map((x) => ({ x }));
  folder.write({ 'ring.itf.json': JSON.stringify({ vars: ['x'], states, loop }) });
  return join(root, 'ring.itf.json');
}

function ring(line: string, more: object = {}) {
  folder.write({ 'Ring.cfg': `CONSTANT Top = 3\nSPECIFICATION Spec\n${line}` });
  return liveBinding({ ...counter, spec: 'Ring.tla', ...more });
}

describe.each([
  ['tries every action', {}],
  ['runs only the recorded steps', { replay: 'recorded' }],
  ['refines the specification', { relation: 'refines' }],
])('a binding that %s', (_, kind) => {
  test.each([
    ['INVARIANT Low', [0, 1, 2, 3], undefined, 'invariant Low does not hold in state 3'],
    ['PROPERTY Grows', [0, 1, 2, 3, 0], undefined, 'property Grows does not hold in state 5'],
    ['PROPERTY Grows', [0, 1, 2, 3], 0, 'property Grows does not hold in state 5'],
    ['PROPERTY Ends', [0, 1, 2, 3], 0, 'property Ends does not hold in the loop'],
    ['PROPERTY Ends', [0, 1, 2, 3, 0], undefined, 'property Ends does not hold in the loop'],
  ])('fails %s on the trace %j with the loop %s', async (line, values, loop, message) => {
    const error = await expectReplay(ring(line, kind), counts(values, loop), { root }).catch(
      String,
    );
    expect(error).toContain(message);
    expect(error).toContain('VIOLATED');
  });

  test('passes a trace along which the properties hold', async () => {
    const binding = ring('INVARIANT Low\nPROPERTY Grows Ends', kind);
    expect((await expectReplay(binding, counts([0, 1]), { root })).traces).toHaveLength(1);
    const lasso = counts([0, 1, 2, 3], 0);
    expect(
      (await expectReplay(ring('PROPERTY Returns', kind), lasso, { root })).traces,
    ).toHaveLength(1);
  });

  test('does not pass if an invariant cannot be evaluated', async () => {
    await expect(
      expectReplay(ring('INVARIANT Broken', kind), counts([0, 1]), { root }),
    ).rejects.toThrow(/invariant Broken could not be evaluated.*INCOMPLETE/s);
  });
});

describe('the counterexample of a deadlock', () => {
  const values = [0, 1, 2, 3];
  const states = values.map((x) => ({ x }));
  const printed = values.map(
    (x) => `State ${x + 1}: <Add line 1, col 1 to line 1, col 2 of module Line>\nx = ${x}\n`,
  );
  const itf = (description?: string) =>
    JSON.stringify({ '#meta': { description }, vars: ['x'], states });
  folder.write({
    'stuck.itf.json': itf('Deadlock reached'),
    'stuck.out': `Error: Deadlock reached.\nError: The behavior up to this point is:\n${printed.join('\n')}\n`,
    'ended.itf.json': itf(),
  });

  function replay(file: string, line = '') {
    folder.write(
      module('Line', "VARIABLE x\nInit == x = 0\nAdd == x < 3 /\\ x' = x + 1\nNext == Add"),
    );
    folder.write({ 'Line.cfg': `INIT Init NEXT Next ${line}` });
    const binding = liveBinding({
      ...counter,
      handlers: { Add: counter.handlers.Add },
      spec: 'Line.tla',
    });
    return expectReplay(binding, join(root, file), { root });
  }

  test.each(['stuck.itf.json', 'stuck.out'])(
    'fails until it is mended or allowed (%s)',
    async (file) => {
      await expect(replay(file)).rejects.toThrow(/VIOLATED +[Tt]he specification has a deadlock/);
      expect((await replay(file, 'CHECK_DEADLOCK FALSE')).traces).toHaveLength(1);
      expect((await expectReplay(ring(''), join(root, file), { root })).traces).toHaveLength(1);
    },
  );

  test('is the only trace that may not end in a final state', async () => {
    expect((await replay('ended.itf.json')).traces).toHaveLength(1);
  });
});

describe('a counterexample in the formats of TLC', () => {
  const printed = (violation: string, end: string) =>
    `Error: ${violation}.\nState 1: <Initial predicate>\nx = 0\n\nState 2: <Add line 1, col 1 to line 1, col 2 of module Ring>\nx = 1\n\n${end}`;
  const asModule = (top: string, values: readonly number[], config: string) =>
    `---- MODULE T_TTrace_1 ----\n${top}\n====\n---- MODULE T_TETrace ----\nEXTENDS TLC\ntrace == <<${values.map((x) => `[x |-> ${x}]`)}>>\n====\n---- CONFIG T_TTrace_1 ----\n${config}\n====`;
  folder.write({
    'stays.out': printed('Temporal property Returns was violated', 'State 3: Stuttering\n'),
    'unnamed.out': printed('Temporal properties were violated', 'State 3: Stuttering\n'),
    'low.out': printed('Invariant Low is violated', ''),
    'stays.tla': asModule('_prop ==\n    ~<>[](x = 1)', [0, 1], ''),
    'cycles.tla': asModule('', [0, 1, 2, 3], 'CONSTANTS\n    _TTraceLassoStart = 1'),
  });

  function replay(file: string, line: string, accept = {}) {
    const binding = ring('');
    folder.write({ 'Ring.cfg': `CONSTANT Top = 3\nINIT Init NEXT Next\n${line}` });
    return expectReplay(binding, join(root, file), { root, accept });
  }

  test.each([
    ['stays.out', 'Returns'],
    ['stays.tla', 'Returns'],
    ['cycles.tla', 'Ends'],
  ])('keeps its loop (%s)', async (file, property) => {
    await expect(replay(file, `PROPERTY ${property}`)).rejects.toThrow('does not hold in the loop');
  });

  test.each([
    ['stays.out', 'Returns'],
    ['unnamed.out', 'liveness'],
    ['low.out', 'Low'],
  ])('is a gap if no model has its property (%s)', async (file, name) => {
    await expect(replay(file, '')).rejects.toThrow(`accept: { unchecked: ['${name}'] }`);
    expect((await replay(file, '', { unchecked: [name] })).traces).toHaveLength(1);
  });
});

test('a violation in any model that allows the trace fails', async () => {
  folder.write({ 'Strict.cfg': 'CONSTANT Top = 3\nSPECIFICATION Spec\nINVARIANT Low' });
  const models = ['Ring', 'Strict'].map((name) => ({ name, config: `${name}.cfg` }));
  await expect(expectReplay(ring('', { models }), counts([0, 1, 2]), { root })).rejects.toThrow(
    'invariant Low does not hold',
  );
});

test('the invariants of a configuration that the binding does not list are checked', async () => {
  folder.write({ 'Strict.cfg': 'CONSTANT Top = 3\nSPECIFICATION Spec\nINVARIANT Low' });
  const options = { root, config: join(root, 'Strict.cfg') };
  await expect(expectReplay(ring(''), counts([0, 1, 2]), options)).rejects.toThrow('VIOLATED');
});

test('a configuration that only adds fairness is applied whole', async () => {
  const binding = ring('');
  folder.write({
    'Ring.cfg': 'CONSTANT Top = 3\nINIT Init\nNEXT Next',
    'Fair.cfg': 'CONSTANT Top = 3\nSPECIFICATION Spec\nPROPERTY Returns',
    'Other.cfg': 'CONSTANT Top = 3\nSPECIFICATION Jumping\nPROPERTY Returns',
  });
  const replay = (config: string) =>
    expectReplay(binding, counts([0, 1, 2, 3], 0), { root, config: join(root, config) });
  expect((await replay('Fair.cfg')).traces).toHaveLength(1);
  await expect(replay('Other.cfg')).rejects.toThrow("unused: ['SPECIFICATION Jumping']");
});

describe('a trace that only a deliberately broken configuration allows', () => {
  const replay = (description: string) => {
    const trace = { '#meta': { description }, vars: ['x'], states: [{ x: 0 }, { x: 3 }] };
    folder.write({
      'Ring_bug.cfg': 'CONSTANTS Top = 3 Add <- Skip\nSPECIFICATION Spec',
      'skip.itf.json': JSON.stringify(trace),
    });
    return expectReplay(ring(''), join(root, 'skip.itf.json'), { root }).catch(String);
  };

  test("is refused in the binding's own model, and may be outdated", async () => {
    const error = await replay('behaviour 1 of seed 1');
    expect(error).toMatch(/may be outdated.*generate the traces again.*Model +Ring\/default/s);
    expect(error).not.toContain('changes the specification');
  });

  test('is refused in that configuration if it is a counterexample', async () => {
    const error = await replay('Invariant Low is violated');
    expect(error).toContain('changes the specification');
    expect(error).not.toContain('outdated');
  });
});

describe('expectRefusal', () => {
  const broken = { root, config: join(root, 'Ring_bug.cfg') };
  folder.write({ 'Ring_bug.cfg': 'CONSTANTS Top = 3 Add <- Skip\nSPECIFICATION Spec' });

  test('passes a refusal of the last step, or of any step that the broken specification takes', async () => {
    expect((await expectRefusal(ring(''), counts([0, 1, 7]), { root })).stateNumber).toBe(3);
    expect((await expectRefusal(ring(''), counts([0, 3, 0]), broken)).stateNumber).toBe(2);
  });

  test.each([[[5]], [[5, 6]]])('fails if the first state of %j is not initial', async (values) => {
    await expect(expectRefusal(ring(''), counts(values), { root })).rejects.toThrow(
      'does not start in an initial state',
    );
  });

  test('fails if the broken specification no longer allows the trace', async () => {
    await expect(expectRefusal(ring(''), counts([0, 3, 7]), broken)).rejects.toThrow(
      'no longer fits the broken specification',
    );
  });

  test('needs the number of an earlier state if no broken specification is known', async () => {
    const refusal = (more: object) => expectRefusal(ring(''), counts([0, 7, 8]), { root, ...more });
    await expect(refusal({})).rejects.toThrow('stateNumber: 2,');
    await expect(refusal({ stateNumber: 3 })).rejects.toThrow('is refused at state 2, but');
    expect((await refusal({ stateNumber: 2 })).stateNumber).toBe(2);
  });

  test('fails if an invariant is violated before the refusal', async () => {
    await expect(
      expectRefusal(ring('INVARIANT Low'), counts([0, 1, 2, 7]), { root }),
    ).rejects.toThrow('invariant Low does not hold');
  });
});
