/**
 * Checks that the commands in docs/questions.md name existing models, and that their documented
 * exit codes match the expected verdicts. `lockstep check spec/` confirms the verdicts of the small
 * models.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { folders, type ModelEntry, modelsOf } from '../../scripts/models/manifest.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const [, ...sections] = readFileSync(join(root, 'docs/questions.md'), 'utf8').split(/^## /m);

const EXIT: Readonly<Record<ModelEntry['result'], number>> = {
  ok: 0,
  assumption: 10,
  deadlock: 11,
  safety: 12,
  liveness: 13,
};

interface Command {
  readonly argv: readonly string[];
  /** The documented exit code, if there is one. */
  readonly exit: number | undefined;
}

/** The commands of a page. */
function commands(page: string): readonly Command[] {
  return [...page.matchAll(/^npx lockstep ([^#\n]*)(?:#(?: exit (\d+))?.*)?$/gm)].map(
    ([, line = '', exit]) => ({
      argv: line.trim().split(/\s+/),
      exit: exit === undefined ? undefined : Number(exit),
    }),
  );
}

/** The entry of the manifest for a `check`, or why there is none. */
function entryOf({ argv }: Command): ModelEntry | string {
  const [, spec = '', option, config = ''] = argv;
  if (option !== '--config' || argv.length !== 4)
    return `not \`check SPEC --config FILE\`: ${argv.join(' ')}`;
  if (!existsSync(join(root, spec))) return `${spec} is not there`;
  if (!existsSync(join(root, config))) return `${config} is not there`;
  const folder = folders.find((name) => dirname(spec) === `spec/${name}`);
  const entry = modelsOf(folder ?? '').find((model) => config === `spec/${folder}/${model.config}`);
  if (entry === undefined) return `${config} is in no manifest`;
  return spec === `spec/${folder}/${entry.module}.tla`
    ? entry
    : `${config} is a model of ${entry.module}`;
}

const all = sections.flatMap(commands).map((command) => [command.argv.join(' '), command] as const);
const checks = all.filter(([, { argv }]) => argv[0] === 'check');

it('each answer in docs/questions.md has an example command and its sources', () => {
  expect(sections.length).toBeGreaterThan(0);
  for (const section of sections) {
    expect(commands(section).length, section).toBeGreaterThan(0);
    expect(section).toMatch(/^Sources:\n\n- /m);
  }
});

describe('the commands of docs/questions.md', () => {
  it.each(checks)(
    'the exit code that the page gives for the command `%s` matches the manifest',
    (_, command) => {
      const entry = entryOf(command);
      expect(typeof entry === 'string' ? entry : EXIT[entry.result]).toBe(command.exit);
    },
  );

  it('the commands are check, conform or mutate, and name only existing protocols', () => {
    for (const [, { argv }] of all) {
      const [kind = '', protocol = ''] = argv;
      expect(['check', 'conform', 'mutate']).toContain(kind);
      if (kind !== 'check')
        expect(existsSync(join(root, 'conformance/bindings', protocol)), protocol).toBe(true);
    }
    expect(checks.length).toBeGreaterThan(15);
  });
});

describe('the helpers of this file', () => {
  const page =
    'npx lockstep check spec/a/A.tla --config spec/a/A.cfg  # exit 12: no\nnpx lockstep conform a # yes';

  it('the parser extracts each lockstep command with the exit code that the page gives for it', () => {
    expect(commands(page)).toEqual([
      { argv: ['check', 'spec/a/A.tla', '--config', 'spec/a/A.cfg'], exit: 12 },
      { argv: ['conform', 'a'], exit: undefined },
    ]);
    expect(commands(page).map(entryOf)[0]).toBe('spec/a/A.tla is not there');
  });

  it('a documented command is flagged if its .cfg file is missing or belongs to another module', () => {
    const check = (spec: string, config: string): Command => ({
      argv: ['check', spec, '--config', config],
      exit: 0,
    });
    expect(entryOf(check('spec/paxos/MCPaxos.tla', 'spec/paxos/bugs/Paxos_TypeOK_bug.cfg'))).toBe(
      'spec/paxos/bugs/Paxos_TypeOK_bug.cfg is a model of MCPaxosBug',
    );
    expect(entryOf(check('spec/paxos/MCPaxos.tla', 'spec/paxos/No.cfg'))).toBe(
      'spec/paxos/No.cfg is not there',
    );
    expect(entryOf(check('spec/paxos/MCPaxos.tla', 'spec/paxos/MCPaxos.cfg'))).toMatchObject({
      result: 'ok',
    });
  });
});
