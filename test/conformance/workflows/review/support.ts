/** A small project under git, for reviews. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { Folder, spec } from '../../cli/support.ts';

export type Files = Readonly<Record<string, string>>;
export type Edit = readonly [file: string, before: string, after: string];

const DIAL = String.raw`CONSTANT Size
Init == x = 0
Turn == x' = (x + 1) % Size
Rest == x' = x
Top == 5
All(P(_)) == P(x)
Low(n) == n < Top
Safe == All(Low)
Nested == /\ \/ x = 1
             \/ x >= 0
          /\ x < 9
Returns == []<>(x = 0)
Spec == Init /\ [][Turn]_x /\ WF_x(Turn)
Idle == Init /\ [][Rest]_x /\ WF_x(Rest)`;

const BINDING = `import { liveBinding } from 'lockstep-consensus/live';
import { stride } from './stride.js';
export const dial = liveBinding({
  spec: 'Dial.tla',
  models: [{ name: 'one', config: 'Dial.cfg' }],
  create: ({ Size }) => ({ x: 0, Size }),
  handlers: { Turn(dial) { dial.x = (dial.x + stride) % dial.Size; } },
  read: ({ x }) => ({ x }),
});`;

/** The code matches the specification if `stride` is 1. */
export class Dial extends Folder {
  constructor(files: Files = {}, links: Files = {}) {
    super();
    onTestFinished(() => this.remove());
    this.write({
      ...spec(
        'Dial',
        DIAL,
        'CONSTANT Size = 4\nSPECIFICATION Spec\nINVARIANT Safe Nested\nPROPERTY Returns\n',
      ),
      'package.json':
        '{ "type": "module", "imports": { "#own": "./own.js" }, "dependencies": { "gear": "7.0.0" } }',
      '.gitignore': 'made\n',
      'binding.js': BINDING,
      'stride.js': 'export const stride = 1;',
      ...files,
    });
    for (const [link, target] of Object.entries(links)) {
      mkdirSync(dirname(join(this.path, link)), { recursive: true });
      symlinkSync(target, join(this.path, link));
    }
  }

  git(...args: readonly string[]): void {
    execFileSync('git', ['-c', 'user.name=A', '-c', 'user.email=a@example.org', ...args], {
      cwd: this.path,
      stdio: 'ignore',
    });
  }

  commit(): this {
    this.git('init');
    // Git refuses to leave out a path that it ignores anyway.
    const isIgnored = this.read('.gitignore').includes('node_modules');
    this.git('add', '--all', '--', isIgnored ? '.' : ':!node_modules');
    this.git('commit', '--message', 'Work');
    return this;
  }

  edit(...edits: readonly Edit[]): this {
    for (const [file, before, after] of edits) {
      expect(this.read(file)).toContain(before);
      this.write({ [file]: this.read(file).replace(before, after) });
    }
    return this;
  }
}

/** The arguments of a review on one thread, without mutants. A quick review has none anyway. */
export function reviewArgs(...more: readonly string[]): readonly string[] {
  const mutants = more.includes('--quick') ? [] : ['--mutant-seconds', '0'];
  return ['review', '--workers', '1', '--time-limit', '600', '--exit-code', ...mutants, ...more];
}

/** The option with which a review offers to accept an edit. */
export function printedAcceptance(out: string): readonly string[] {
  const [, value = ''] = /--accept\s+(\S+@[0-9a-f]{8})/.exec(out) ?? [];
  return ['--accept', value];
}
