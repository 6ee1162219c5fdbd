/** `lockstep completion`: the candidates that it prints, and its script in a real bash. */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BETWEEN, NAMES } from '../../../conformance/cli/commands/completion.ts';
import { addAllCommands } from '../../../conformance/cli/run.ts';
import { shellWords } from '../../../conformance/support/text/escape.ts';
import { LOCKSTEP } from '../../processes.ts';
import { Folder } from './support.ts';

let folder: Folder;
beforeAll(() => {
  folder = new Folder();
});
afterAll(() => folder.remove());

/** Returns the completion candidates without their descriptions. */
async function answers(...words: readonly string[]): Promise<readonly string[]> {
  const { out, code } = await folder.run(['completion', 'bash', `--line=${words.join(BETWEEN)}`]);
  expect(code).toBe(0);
  return out.split('\n').flatMap((line) => (line === '' ? [] : [line.replace(/\t.*/, '')]));
}

describe('completion candidates', () => {
  const cases: readonly (readonly [
    words: readonly string[],
    some: readonly string[],
    not: readonly string[],
  ])[] = [
    [['che'], ['check', 'conform', 'completion'], ['--json']],
    [['check', '--'], ['--invariant', '--config', '--json'], ['check']],
    [['check', ''], [':file tla'], [':dir']],
    [['check', 'M.tla', '--config', ''], [':file cfg'], ['--json']],
    [['check', 'M.tla', '--checkpoint', ''], [':dir'], []],
    [['conform', ''], ['raft', 'storage/log-file', 'all', ':file'], []],
    [['conform', '--json', 'raft', '--model', ''], ['small', 'reads'], ['raft']],
    [['conform', '--model', ''], ['paxos/small'], ['small']],
    [['conform', '--mode', '=', 'si'], ['simulate'], []],
    [['conform', '--mode=si'], ['--mode=simulate'], []],
    [['engines', ''], ['install', 'doctor'], []],
    [['engines', 'install', ''], ['tlc', 'apalache'], ['install']],
    [['mutate', 'paxos', '--only', ''], ['X1'], ['R1']],
    [['completion', '--'], [], ['--line']],
    [['nothing', ''], [], ['check']],
    // The completion command must not treat these words as its own options.
    [['check', '--reporter', 'junit', '--json', '--re'], ['--report'], []],
  ];
  it.each(cases)(
    'shell completion offers only the words that can follow the partial command line %j',
    async (words, some, not) => {
      const found = await answers(...words);
      expect(found).toEqual(expect.arrayContaining([...some]));
      for (const word of not) expect(found).not.toContain(word);
    },
  );

  it('every argument or option for which shell completion suggests values exists in the CLI', async () => {
    const program = new Command();
    const nothing = (): void => {};
    const io = {
      cwd: '.',
      columns: 80,
      colors: false,
      live: false,
      out: nothing,
      err: nothing,
      interrupted: () => false,
      setOutputOnAbort: nothing,
    };
    await addAllCommands(program, { io, argv: [], exit: nothing, report: nothing });
    const takers = program.commands.flatMap((command) =>
      [
        ...command.registeredArguments.map((a) => a.name()),
        ...command.options.map((o) => o.long),
      ].map((name) => `${command.name()} ${name}`),
    );
    expect(takers).toEqual(expect.arrayContaining(Object.keys(NAMES)));
  });
});

describe('in bash', () => {
  it('the bash script completes commands, files and options without executing the typed text', () => {
    folder.write({
      lockstep: `#!/bin/sh\nexec ${shellWords([process.execPath, ...LOCKSTEP])} "$@"\n`,
      'a b.tla': '',
      'c.txt': '',
    });
    chmodSync(join(folder.path, 'lockstep'), 0o755);
    const script = `source <(lockstep completion bash)
try() { COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _lockstep; (IFS='|'; echo "\${COMPREPLY[*]}"); }
try lockstep chec
try lockstep check ''
try lockstep check '$(touch ran)' --no-d
complete -p lockstep`;
    const env = { ...process.env, PATH: `${folder.path}:${process.env.PATH}` };
    const { stdout, stderr } = spawnSync('bash', ['-c', script], {
      cwd: folder.path,
      env,
      encoding: 'utf8',
    });
    expect(stdout, stderr).toBe('check\na b.tla\n--no-deadlock\ncomplete -F _lockstep lockstep\n');
    expect(existsSync(join(folder.path, 'ran'))).toBe(false);
  });
});
