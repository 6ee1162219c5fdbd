/** Runs typical commands on small files, and collects their output. */
import { Folder } from '../../conformance/cli/support.ts';
import type { RELEASES } from '../releases.ts';

const FILES: Readonly<Record<string, string>> = {
  'Door.tla': `---- MODULE Door ----
EXTENDS Naturals
VARIABLES open, uses
Init == open = FALSE /\\ uses = 0
Open == ~open /\\ uses < 3 /\\ open' = TRUE /\\ uses' = uses + 1
Close == open /\\ open' = FALSE /\\ UNCHANGED uses
Next == Open \\/ Close
Spec == Init /\\ [][Next]_<<open, uses>>
Few == uses <= 3
Two == uses <= 2
Worn == <>(uses = 3)
====
`,
  'Door.cfg': 'SPECIFICATION Spec\nINVARIANT Few\nCHECK_DEADLOCK FALSE\n',
  'Two.cfg': 'SPECIFICATION Spec\nINVARIANT Two\n',
  'Stuck.cfg': 'SPECIFICATION Spec\n',
  'Worn.cfg': 'SPECIFICATION Spec\nPROPERTY Worn\nCHECK_DEADLOCK FALSE\n',
  'Typo.tla': '---- MODULE Typo ----\nInit == x = 0\n====\n',
  'Add.tla': `---- MODULE Add ----
EXTENDS Naturals
(* --algorithm Add
variable x = 0;
begin
  A: x := x + 1;
end algorithm *)
====
`,
  'Door.mjs': `import { anyBinding } from '${new URL('../../../conformance/index.ts', import.meta.url)}';
export default anyBinding({
  protocol: 'door',
  spec: 'Door.tla',
  models: [{ name: 'default', config: 'Door.cfg', size: 'default' }],
  code: () => ({
    init: () => [{ open: false, uses: 0 }],
    actions: () => [{ type: 'Open' }, { type: 'Close' }],
    next: (s, { type }) => (s.open === (type === 'Open') ? undefined : { open: !s.open, uses: s.uses + (s.open ? 0 : 1) }),
  }),
  refinement: (t) => ({
    variables: { open: (s) => t.bool(s.open), uses: (s) => t.int(s.uses) },
    actions: { Open: () => [{ name: 'Open', parameters: [] }], Close: () => [{ name: 'Close', parameters: [] }] },
  }),
  source: () => ({ file: 'Door.mjs', name: 'next' }),
});
`,
  'Typo.cfg': 'INIT Init\nNEXT Init\n',
};

interface Case {
  readonly argv: readonly string[];
  /**
   * Compares only the fields and not their values, because a protocol may gain actions or states.
   */
  readonly fieldsOnly?: true;
  /** Matches the parts of stdout that scripts parse. */
  readonly parsed?: RegExp;
}

const FIRST: readonly Case[] = [
  { argv: ['check', 'Door.tla', '--json'] },
  { argv: ['check', 'Door.tla', '--config', 'Two.cfg', '--json'] },
  { argv: ['check', 'Door.tla', '--config', 'Stuck.cfg', '--json'] },
  { argv: ['check', 'Door.tla', '--config', 'Worn.cfg', '--json'] },
  { argv: ['check', 'Door.tla', '--max-states', '2', '--json'] },
  {
    argv: ['check', 'Door.tla', '--simulate', '3', '--depth', '5', '--seed', '1', '--json'],
    fieldsOnly: true,
  },
  { argv: ['check', 'Door.tla', '--coverage', '--json'] },
  { argv: ['check', 'Typo.tla', '--json'], fieldsOnly: true },
  { argv: ['check', 'Nowhere.tla', '--json'], fieldsOnly: true },
  { argv: ['conform', 'paxos', '--model', 'small', '--json'], fieldsOnly: true },
  { argv: ['mutate', 'paxos', '--only', 'X1', '--workers', '1', '--json'], fieldsOnly: true },
  {
    argv: ['simulate', 'raft', '--seeds', '1', '--steps', '200', '--workers', '1', '--json'],
    fieldsOnly: true,
  },
  { argv: ['codegen', 'Door.tla', '--out', 'door.ts'] },
  { argv: ['init', 'counter'] },
  { argv: ['init', 'commit', '--example', 'two-phase-commit'] },
  { argv: ['init', 'queue', '--example', 'bounded-queue'] },
];

/** TLC's verdicts, counts and states. */
const TLC_LINES =
  /^(Model checking completed.*|Error: (Invariant|Deadlock|Temporal).*|\d+ states generated.*|The depth of .*|State \d+: .*|\/\\ .*)$/gm;
/** The codes of `-tool` for the start, the verdicts, the states, the counts and the end. */
const TOOL_CODES =
  /^@!@!@STARTMSG (2185|2193|2110|2114|2116|2121|2217|2218|2199|2194|2186):\d+ @!@!@$/gm;

const SECOND: readonly Case[] = [
  ...FIRST,
  { argv: ['check', 'Door.tla', '--invariant', 'Two', '--json'] },
  { argv: ['check', 'Door.tla', '--invariant', 'Nope', '--json'], fieldsOnly: true },
  {
    argv: ['check', 'Door.tla', '--config', 'Two.cfg', '--reporter', 'github'],
    parsed: /^::error file=[^,]+,line=\d+/gm,
  },
  { argv: ['conform', 'Door.mjs', '--json'], fieldsOnly: true },
  { argv: ['pcal', 'Add.tla', '--json'], fieldsOnly: true },
  { argv: ['init', 'door', '--from', 'Door.tla'] },
  ...['Door', 'Two', 'Stuck', 'Worn'].flatMap((config) => [
    {
      argv: ['tlc', '-config', `${config}.cfg`, '-noGenerateSpecTE', 'Door.tla'],
      parsed: TLC_LINES,
    },
    {
      argv: ['tlc', '-tool', '-config', `${config}.cfg`, '-noGenerateSpecTE', 'Door.tla'],
      parsed: TOOL_CODES,
    },
  ]),
  { argv: ['tlc', 'Typo.tla'] },
  {
    argv: [
      'tlc',
      '-config',
      'Two.cfg',
      '-noGenerateSpecTE',
      '-dumpTrace',
      'json',
      'trace.json',
      'Door.tla',
    ],
  },
];

/** The recorded cases of each release, oldest first. */
export const CASES: Readonly<Record<(typeof RELEASES)[number], readonly Case[]>> = {
  f39d29c: FIRST,
  '13ecaca0': SECOND,
  '8a0980c2': SECOND,
  bb10dfab: SECOND,
  d55e0be5: SECOND,
  dd98f8b7: SECOND,
};

export interface Answer {
  readonly code: number;
  /** The output of --json. */
  readonly document?: unknown;
  readonly lines?: readonly string[];
  /** The files that were written. */
  readonly written: readonly string[];
}

export async function answerTo({ argv, parsed }: Case): Promise<Answer> {
  const folder = new Folder();
  try {
    folder.write(FILES);
    const { code, out } = await folder.run(argv);
    const written = folder.list().filter((name) => FILES[name] === undefined);
    return {
      code,
      ...(argv.includes('--json') ? { document: JSON.parse(out) } : {}),
      ...(parsed && { lines: out.match(parsed) ?? [] }),
      written,
    };
  } finally {
    folder.remove();
  }
}

/** The resources that a run needs, and explanations, which may be reworded. */
const NOT_PROMISED: ReadonlySet<string> = new Set([
  'seconds',
  'memory',
  'collisionProbability',
  'message',
  'time',
  'claim',
  'explorer',
]);

/**
 * Lists the fields of the old document that are now missing or changed. Added fields are allowed.
 */
export function missing(
  old: unknown,
  now: unknown,
  fieldsOnly: boolean,
  path = '',
): readonly string[] {
  const isSame = fieldsOnly ? typeof old === typeof now : old === now;
  if (typeof old !== 'object' || old === null || typeof now !== 'object' || now === null) {
    return isSame ? [] : [`${path} was ${JSON.stringify(old)} and is ${JSON.stringify(now)}`];
  }
  const today = new Map(Object.entries(now));
  return Object.entries(old).flatMap(([key, value]) => {
    if (!today.has(key)) return [`${path}.${key} is gone`];
    const isFree = key !== 'verdict' && (fieldsOnly || NOT_PROMISED.has(key));
    return missing(value, today.get(key), isFree, `${path}.${key}`);
  });
}
