import { describe, expect, test } from 'vitest';
import { spec } from '../../cli/support.ts';
import { Dial, type Files, reviewArgs } from './support.ts';

const GATE = String.raw`Init == x = 0
Enter == x < 2 /\ x' = x + 1
Leave == x > 0 /\ x' = x - 1
Next == Enter \/ Leave`;

interface Gate {
  /** The expression that a refused call returns. */
  readonly refused: string;
  readonly top?: string;
  readonly modifier?: string;
}

function codeOf({ refused, top = '', modifier = '' }: Gate): string {
  return `import { randomInt, randomUUID } from 'node:crypto';
${top}
export class Gate {
  x = 0;
  refusals = 0;
  ${modifier} enter() {
    if (this.x < 2) return ++this.x;
    this.refusals += 1;
    return ${refused};
  }
  leave() { if (this.x > 0) this.x -= 1; }
}`;
}

function bindingOf(options: string = ''): string {
  return `import { liveBinding } from 'lockstep-consensus/live';
import { Gate } from './gate.js';
export const gate = liveBinding({
  spec: 'Gate.tla',
  create: () => new Gate(),
  handlers: { Enter: (gate) => gate.enter(), Leave: (gate) => gate.leave() },
  read: ({ x }) => ({ x }),
  key: ({ x }) => String(x),
  ${options}
});`;
}

function edited(before: Gate, after: Partial<Gate>, files: Files = {}): Dial {
  const project = new Dial({
    ...spec('Gate', GATE, 'INIT Init\nNEXT Next\n'),
    'binding.js': bindingOf(),
    'gate.js': codeOf(before),
    ...files,
  }).commit();
  project.write({ 'gate.js': codeOf({ ...before, ...after }).replace('x -= 1', 'x--') });
  return project;
}

async function reviewed(project: Dial): Promise<{ verdict: string; changes: unknown[] }> {
  const { out } = await project.run(reviewArgs('HEAD', '--json'));
  return JSON.parse(out);
}

const FULL = [{ label: 'Enter' }, { label: 'Enter' }];
const WALKS = "models: [{ name: 'one', config: 'Gate.cfg', walks: { count: 3, depth: 20 } }],";
const COPY = 'copy: (gate) => Object.assign(new Gate(), gate),';

describe('a review finds a changed result', () => {
  test('and shows it with a shortest path, in every format', async () => {
    const project = edited({ refused: '{ ok: false }' }, { refused: '{ ok: true }' });
    const formats = ['--markdown', 'out.md', '--report', 'report', '--reporter', 'sarif=out.sarif'];
    const { code, out } = await project.run(reviewArgs('HEAD', ...formats));
    expect(code).toBe(20);
    expect(out).toContain('Enter returns a different result, in the code\n');
    expect(out).toMatch(
      /after Enter, Enter:\n +Enter\n +- before: result.ok is false\n +\+ now: result.ok is true\n/,
    );
    expect(out).toContain('CHANGED  The results of Enter differ from before');
    expect(project.read('out.md')).toContain('+ now: result.ok is true');
    expect(project.read('out.sarif')).toContain('Enter returns a different result');
  });

  test.each<[string, Gate, string, string?]>([
    ['of an async call', { refused: '0', modifier: 'async' }, '1'],
    ['in random walks', { refused: '0' }, '1', WALKS],
    ['in the random walks of async code', { refused: '0', modifier: 'async' }, '1', WALKS],
    ['with `copy`', { refused: '0' }, '1', COPY],
    ['beside a random id', { refused: '[randomUUID(), 0]' }, '[randomUUID(), 1]'],
    ['if a random id has become constant', { refused: 'randomUUID()' }, "'id'"],
    ['if a random id has become a number', { refused: 'randomUUID()' }, 'randomInt(1e9)'],
    [
      'beside an id that the module makes as it loads',
      { top: 'const id = randomUUID();', refused: '[id, 0]' },
      '[id, 1]',
    ],
    ['in a time of the virtual clock', { refused: 'Date.now() + 5' }, 'Date.now() + 6'],
    ['in a returned error', { refused: "new Error('full')" }, "new RangeError('full')"],
  ])('%s', async (_, before, refused, options) => {
    const project = edited(before, { refused }, { 'binding.js': bindingOf(options) });
    expect(await reviewed(project)).toMatchObject({
      verdict: 'changed',
      changes: [{ action: 'Enter', kind: 'result', path: FULL }],
    });
  });

  test('that depends on a count outside the key', async () => {
    const project = edited({ refused: 'false' }, { refused: 'this.refusals > 12' });
    expect(await reviewed(project)).toMatchObject({
      verdict: 'changed',
      changes: [{ kind: 'result', before: ['result is false'], after: ['result is true'] }],
    });
  });

  test('in the error of a call that `world.calls` tracks', async () => {
    const binding = bindingOf(`
      create: (_, world) => Object.assign(new Gate(), {
        calls: world.calls(['c'], { resolved: 'idle', rejected: 'idle' }),
      }),
      handlers: {
        Enter: (gate) => gate.calls.start('c', () => gate.enter()),
        Leave: (gate) => gate.leave(),
      },
      concurrency: 1,`);
    const project = edited(
      { modifier: 'async', refused: "Promise.reject(new Error('full'))" },
      { refused: "Promise.reject(new Error('closed'))" },
      { 'binding.js': binding },
    );
    expect((await reviewed(project)).changes).toMatchObject([
      { kind: 'result', after: ['result.rejected.message is "closed"'] },
    ]);
  });
});

describe('a review does not report a result', () => {
  test.each<[string, Gate, Partial<Gate>?, string?]>([
    ['with a random id', { refused: '({ id: randomUUID(), [randomUUID()]: 1 })' }],
    ['that is a coin flip', { refused: 'randomInt(2) === 0' }],
    ['with a count of the module', { top: 'let made = 0;', refused: "'id' + ++made" }],
    ['with an id of the module', { top: 'const id = randomUUID();', refused: 'id' }],
    ['with the time of loading', { top: 'const start = Date.now();', refused: 'start' }],
    ['with the real time', { refused: '[new Date(), performance.now()]' }, {}, COPY],
    ['with the path of the module', { refused: 'import.meta.url' }],
    [
      'whose random id has another source',
      { refused: 'Math.random().toString(36)' },
      { refused: 'randomUUID()' },
    ],
    [
      'after a further random number was drawn',
      { refused: 'Math.random()' },
      { refused: '(Math.random(), Math.random())' },
    ],
    [
      'that is the system with another representation',
      { refused: 'Object.assign(this, { seen: [] })' },
      { refused: 'Object.assign(this, { seen: new Set() })' },
    ],
  ])('%s', async (_, before, after = {}, options = '') => {
    const accept = "accept: { hidden: ['made'] },";
    const project = edited(before, after, { 'binding.js': bindingOf(accept + options) });
    expect(await reviewed(project)).toMatchObject({ verdict: 'unchanged', changes: [] });
  });

  test('but names the actions with parts that it could not compare', async () => {
    const { code, out } = await edited({ refused: 'randomUUID()' }, {}).run(reviewArgs('HEAD'));
    expect(code).toBe(0);
    expect(out).toMatch(/Not compared +the parts of the results of Enter that differ between runs/);
  });
});
