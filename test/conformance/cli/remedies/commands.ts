/** The remedies that `check`, `replay` and `mutate` suggest. */

import { unwrapped } from '../../../unwrapped.ts';
import { Folder, spec } from '../support.ts';
import type { Check, Remedy } from './remedy.ts';

/**
 * The model may stop at 1. Its planted bugs are that it reaches 5, and that it gets stuck there.
 */
const MODULE = `Init == x = 0
Next == (x = 0 /\\ x' \\in {1, 2}) \\/ (x \\in 2..4 /\\ x' = x + 1)
Natural == x >= 0
Tiny == x < 2
Small == x < 5
None == CHOOSE n : n \\notin Nat
Defined == x # None
Guarded == x > 9 => x = 0`;

const LIVE = new URL('../../../../conformance/runner/stateful/index.ts', import.meta.url);
const MAY_STOP = 'CHECK_DEADLOCK FALSE';
const SMALL = `INVARIANT Small ${MAY_STOP}`;
const FOLDER = 'check . --workers 1';
const IMPORTS = {
  ...spec('M', `${MODULE}\nINSTANCE Limits`, `INIT Init NEXT Next ${SMALL}`),
  'shared/Limits.tla': '---- MODULE Limits ----\n====',
};

/** The trace goes beyond the limit of the default model. The binding's code stops at `limit`. */
function counterUpTo(limit: string): Readonly<Record<string, string>> {
  return {
    ...spec('M', "CONSTANT Top\nInit == x = 0\nAdd == x < Top /\\ x' = x + 1\nNext == Add"),
    'M_bug.cfg': 'CONSTANT Top = 9 INIT Init NEXT Next',
    'far.itf.json': JSON.stringify({ vars: ['x'], states: [{ x: 0 }, { x: 1 }, { x: 2 }] }),
    'binding.mjs': `import { liveBinding } from ${JSON.stringify(LIVE.href)};
      export const counter = liveBinding({
        spec: 'M.tla',
        create: ({ Top }) => ({ x: 0, limit: ${limit} }),
        handlers: { Add(s) { if (s.x < s.limit) s.x += 1; } },
        read: ({ x }) => ({ x }),
      });`,
  };
}

function run(command: string, config: string, files: Readonly<Record<string, string>> = {}): Check {
  return async () => {
    const folder = new Folder();
    folder.write({ ...spec('M', MODULE), ...files, 'M.cfg': `${config}\nINIT Init NEXT Next\n` });
    const { code, out, err } = await folder.run(command.split(' ')).finally(() => folder.remove());
    return {
      passed: code === 0,
      text: err + (code === 0 ? unwrapped(out.split('\n\n').slice(-2).join('\n')) : out),
    };
  };
}

export const OF_COMMANDS: readonly Remedy[] = [
  {
    name: 'CHECK_DEADLOCK FALSE, with a violated invariant',
    before: run(FOLDER, 'INVARIANT Small'),
    advice: MAY_STOP,
    after: run(FOLDER, SMALL),
    finds: 'violates Small',
  },
  {
    name: 'CHECK_DEADLOCK FALSE, with a real deadlock',
    before: run(FOLDER, 'INVARIANT Natural'),
    advice: MAY_STOP,
    after: run(FOLDER, `INVARIANT Natural ${MAY_STOP}`),
    loses: 'Not checked deadlock in 1 configuration',
  },
  {
    name: '--no-deadlock',
    before: run('check M.tla', 'INVARIANT Natural'),
    advice: 'use --no-deadlock',
    after: run('check M.tla --no-deadlock', 'INVARIANT Natural'),
    loses: 'Not checked deadlock',
  },
  {
    name: 'expect: deadlock',
    before: run(FOLDER, 'INVARIANT Small'),
    advice: '\\* expect: deadlock',
    after: run(FOLDER, '\\* expect: deadlock\nINVARIANT Small'),
    finds: 'also violates Small',
  },
  {
    name: 'expect: violates',
    before: run(FOLDER, `INVARIANT Tiny ${SMALL}`),
    advice: '\\* expect: violates Tiny',
    after: run(FOLDER, `\\* expect: violates Tiny\nINVARIANT Tiny ${SMALL}`),
    finds: 'Small, because the search of M.cfg stops at its expected violation',
  },
  {
    name: 'expect: skip',
    before: run(FOLDER, `\\* expect: nothing\n${SMALL}`),
    advice: 'or skip and a reason',
    after: run(FOLDER, `\\* expect: skip, because it fails\n${SMALL}`, {
      'M_other.cfg': `INIT Init NEXT Next INVARIANT Natural ${MAY_STOP}`,
    }),
    loses: '1 skipped (add --include all): M.cfg',
  },
  {
    name: 'expect: holds (slow)',
    before: run(FOLDER, `\\* expect: nothing\n${SMALL}`),
    advice: 'followed by (slow)',
    after: run(FOLDER, `\\* expect: holds (slow)\n${SMALL}`, {
      'M_other.cfg': `INIT Init NEXT Next INVARIANT Natural ${MAY_STOP}`,
    }),
    loses: '1 slow (add --include slow): M.cfg',
  },
  {
    name: 'expect: holds (simulate N)',
    before: run(FOLDER, `\\* expect: holds (briefly)\n${SMALL}`),
    advice: 'simulate N, depth N',
    after: run(FOLDER, `\\* expect: holds (simulate 5, depth 2)\n${SMALL}`),
    loses: 'only simulated: M.cfg',
  },
  {
    name: 'expect: holds (states N)',
    before: run(FOLDER, `\\* expect: holds (briefly)\n${SMALL}`),
    advice: 'states N',
    after: run(FOLDER, `\\* expect: holds (states 4)\n${SMALL}`),
    loses: 'cut short at a number of states: M.cfg',
  },
  {
    name: 'expect vacuous',
    before: run(FOLDER, `\\* expect vacuous:\nINVARIANT Guarded ${MAY_STOP}`),
    advice: 'write the names of properties',
    after: run(
      `${FOLDER} --fail-on-vacuity`,
      `\\* expect vacuous: Guarded\nINVARIANT Guarded ${MAY_STOP}`,
    ),
    finds: 'VACUOUS M.cfg: Guarded',
  },
  {
    name: '--max-depth',
    before: run('check M.tla --length 2', SMALL),
    advice: 'use --max-depth',
    after: run('check M.tla --max-depth 2', SMALL),
    finds: 'Inconclusive:',
  },
  {
    name: '--runs and --depth',
    before: run('check M.tla --runs 5 --max-depth 2', SMALL),
    advice: 'use --runs and --depth',
    after: run('check M.tla --runs 5 --depth 2', SMALL),
    loses: 'the states that these behaviours did not reach',
  },
  {
    name: 'a model value for CHOOSE',
    before: run('check M.tla', `INVARIANT Defined ${SMALL}`),
    advice: 'give the definition a model value',
    after: run('check M.tla', `CONSTANT None = None INVARIANT Defined ${SMALL}`),
    finds: 'Small does not hold',
  },
  {
    name: 'options in place of a configuration',
    before: run('check N.tla', '', { 'N.tla': '---- MODULE N ----\nEXTENDS M\n====' }),
    advice: 'check N.tla --init Init --next Next',
    after: run('check N.tla --init Init --next Next --no-deadlock', '', {
      'N.tla': '---- MODULE N ----\nEXTENDS M\n====',
    }),
    finds: 'Not checked: any property',
  },
  {
    name: '--skip-java',
    before: run('check M.tla', MAY_STOP, { 'M.class': '' }),
    advice: '--skip-java',
    after: run('check M.tla --skip-java', `INVARIANT Natural ${MAY_STOP}`, { 'M.class': '' }),
    loses: 'M.class is beside its module but does not run',
  },
  {
    name: '--library',
    before: run(FOLDER, SMALL, IMPORTS),
    advice: '--library',
    after: run(`${FOLDER} --library shared`, SMALL, IMPORTS),
    finds: 'violates Small',
  },
  {
    name: 'a library comment',
    before: run('check M.tla', SMALL, IMPORTS),
    advice: '\\* library: ./FOLDER',
    after: run('check M.tla', `\\* library: ./shared\n${SMALL}`, IMPORTS),
    finds: 'Small does not hold',
  },
  {
    name: 'replay in a bug model',
    before: run('replay binding.mjs far.itf.json', 'CONSTANT Top = 1', counterUpTo('Top')),
    advice: 'add --config M_bug.cfg',
    after: run(
      'replay binding.mjs far.itf.json --config M_bug.cfg',
      'CONSTANT Top = 1',
      counterUpTo('99'),
    ),
    loses: 'Top = 9',
  },
  {
    name: 'mutate --max-states',
    // The message that suggests it needs a thread that runs out of memory.
    after: run(
      'mutate M.tla --workers 1 --max-states 6 --time-limit 600',
      `INVARIANT Natural ${MAY_STOP}`,
    ),
    finds: 'No property notices',
  },
];
