/**
 * `lockstep check --engine tlc --distributed`, with a shell script in place of Java, and with a
 * real TLC 1.7 if there is one.
 */
import { spawn } from 'node:child_process';
import { chmodSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LOCKSTEP } from '../../processes.ts';
import { realTlc17 } from '../engines/real.ts';
import { linesOf, RECORDED, SPECS } from '../engines/tlc/recorded.ts';
import { Folder, type Ran, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

const DISTRIBUTED = ['--engine', 'tlc', '--distributed', '--host', '127.0.0.1', '--port', '21997'];
const OLD_TLC = ['--accept', 'unsound=tlc'];
const small = (config: string): readonly string[] => [
  'check',
  join(SPECS, 'MCSmall.tla'),
  '--config',
  join(SPECS, `${config}.cfg`),
];

const message = (code: number, text: string, kind = 0): string =>
  `@!@!@STARTMSG ${code}:${kind} @!@!@\n${text}\n@!@!@ENDMSG ${code} @!@!@\n`;
const JOINED = message(7001, 'Registration for worker at rmi://localhost:0/0 completed');
const DISMISSED = message(7003, 'Worker: rmi://localhost:0/0 Sent: 79 Rcvd: 78');
const LOST = message(7006, 'TLC worker connection lost rmi://far:0/0');
const REPEATED = message(
  7007,
  'Trying to limit max block size (to recover from transport failure): 4',
);
const FINISHED = message(2186, 'Finished in 01s') + message(2211, 'work completed. Thank you!');
/** The server's figure for the 137 generated states of ok.cfg, in three blocks. */
const SUCCESS = [
  DISMISSED,
  message(2193, 'Model checking completed. No error has been found.'),
  message(2199, '212 states generated, 79 distinct states found, 0 states left on queue.'),
  message(2194, 'The depth of the complete state graph search is 9.'),
  FINISHED,
].join('');
const VIOLATION =
  message(2121, 'The behavior up to this point is:', 1) +
  message(2217, '1: <Initial predicate>\n/\\ owner = p2\n', 4) +
  FINISHED;

interface Script {
  readonly version?: string;
  /** The recording that an ordinary TLC prints. */
  readonly local?: string;
  /** The server's output before and after the worker has started. */
  readonly start?: string;
  readonly end?: string;
  /** The worker's last shell command. By default neither program ends by itself. */
  readonly worker?: string;
}

function pretend({
  version = '2.19 of 08 August 2024',
  local = 'ok',
  start = message(7000, 'ready'),
  end = '',
  worker,
}: Script): void {
  const recording = RECORDED.find(({ name }) => name === local);
  if (recording === undefined) throw new Error(`there is no recording ${local}`);
  const java = `#!/bin/sh
note() { echo "$PWD $ARGS" > "$HERE/$1.args"; echo $$ > "$HERE/$1.tmp"; mv "$HERE/$1.tmp" "$HERE/$1.pid"; }
HERE='${folder.path}'; ARGS="$*"
case " $* " in
  *' -h '*) echo 'TLC - Version ${version}' ;;
  *'.TLCServer '*) note server; cat "$HERE/start"
    until [ -e "$HERE/worker.pid" ]; do sleep 0.02; done
    for block in 1 2 3; do echo 'FINER: RMI TCP Connection(3): FPSetRMI.containsBlock(LongVec)' >&2; done
    cat "$HERE/end"; exec sleep 100 ;;
  *'.TLCWorker '*) echo 'TLC Worker Version'; echo '"printed"'; note worker; ${worker ?? 'exec sleep 100'} ;;
  *) note local; cat "$HERE/local"; exit ${recording.exit} ;;
esac
`;
  folder.write({
    'bin/java': java,
    'tla2tools.jar': '',
    local: `${linesOf(recording).join('\n')}\n`,
    start,
    end: JOINED + end,
  });
  chmodSync(join(folder.path, 'bin/java'), 0o755);
  vi.stubEnv('JAVA_HOME', folder.path);
  vi.stubEnv('TLA2TOOLS_JAR', join(folder.path, 'tla2tools.jar'));
}

const started = (name: string): boolean => existsSync(join(folder.path, `${name}.pid`));

function isAlive(name: string): boolean {
  try {
    return process.kill(Number(folder.read(`${name}.pid`)), 0);
  } catch {
    return false;
  }
}

/** Waits until the programs have ended and their scratch folders are gone. */
async function expectReaped(names: readonly string[] = ['server', 'worker']): Promise<void> {
  expect(['server', 'worker'].filter(started)).toEqual(names);
  const hasFolder = (name: string): boolean =>
    existsSync(folder.read(`${name}.args`).split(' ')[0] ?? '');
  await expect.poll(() => names.filter((name) => isAlive(name) || hasFolder(name))).toEqual([]);
}

function check(script: Script, ...flags: readonly string[]): Promise<Ran> {
  pretend(script);
  return folder.run([...small(script.local ?? 'ok'), ...DISTRIBUTED, ...flags]);
}

describe('a distributed search', () => {
  it('a distributed TLC run prints the command that starts an additional worker', async () => {
    const ran = await check({ end: SUCCESS }, ...OLD_TLC, '--workers', '3', '--json');
    const document = JSON.parse(ran.out);
    expect(document).toMatchObject({
      verdict: 'ok',
      complete: true,
      generated: 137,
      distinct: 79,
      depth: null,
    });
    expect(document.distributed).toEqual({
      workers: 1,
      workerCommand: expect.stringMatching(/port=21997 \S+TLCWorker 127\.0\.0\.1$/),
    });
    expect(ran.err).toContain(document.distributed.workerCommand);
    expect(ran.err).toContain('"printed"\n');
    expect(ran.err).not.toContain('TLC Worker Version');
    // The server ignores CHECK_DEADLOCK in the configuration.
    expect(folder.read('server.args')).toContain(' -deadlock ');
    expect(folder.read('worker.args')).toContain('threadCount=3');
    // Release 1.7.4 needs a path from the specification's folder.
    expect(folder.read('local.args')).toContain(' -config ok.cfg ');
    await expectReaped();
  });

  it('a distributed TLC run omits the count of generated states if the connection to a worker was lost', async () => {
    const ran = await check({ end: REPEATED + LOST + SUCCESS }, ...OLD_TLC);
    expect(ran.out).toMatch(/\nstates +79 distinct\ntime /);
    expect(ran.out).toMatch(/ 79 states\nLimits .*This is not exhaustive/s);
    expect(ran.err).toContain('connection lost');
    expect(ran.code).toBe(0);
  });

  it('a distributed TLC run warns that states may have been missed if a worker hit an error and carried on', async () => {
    expect(await check({ end: REPEATED + SUCCESS })).toMatchObject({
      code: 21,
      out: expect.stringContaining('may have been missed'),
    });
  });

  it('after distributed TLC finds a violation, check runs TLC locally to get the property name and the trace', async () => {
    const ran = await check({ local: 'safety', end: VIOLATION }, '--json');
    expect(ran.code).toBe(12);
    expect(JSON.parse(ran.out)).toMatchObject({
      property: 'Few',
      generated: 4,
      depth: 2,
      trace: { states: [{}, {}] },
    });
    expect(ran.err).toContain('in this state:\n/\\ owner = p2\n');
    expect(folder.read('server.args')).not.toContain(' -deadlock ');
    await expectReaped();
  });

  it('check exits with 255 if distributed TLC reports a violation that a local TLC run does not find', async () => {
    expect(await check({ end: VIOLATION })).toMatchObject({
      code: 255,
      err: expect.stringContaining('found none'),
    });
  });

  it('a distributed TLC run fails if its local worker process exits early', async () => {
    const ran = await check({ worker: 'echo no memory >&2' });
    expect(ran).toMatchObject({
      code: 255,
      err: expect.stringMatching(/local worker ended before the search did[\s\S]*no memory/),
    });
    await expectReaped();
  });

  it("a distributed TLC run starts no worker if the server's port is in use", async () => {
    const ran = await check({
      start: message(
        1000,
        'java.rmi.server.ExportException: Port already in use: 21997; nested',
        1,
      ),
    });
    expect(ran).toMatchObject({
      code: 255,
      err: expect.stringContaining('Port already in use: 21997; choose another with --port'),
    });
    await expectReaped(['server']);
  });

  it('Ctrl-C during a distributed TLC run stops both the server process and the worker process', async () => {
    pretend({});
    const ran = await folder.run([...small('ok'), ...DISTRIBUTED], {
      interrupted: () => started('worker'),
    });
    expect(ran).toMatchObject({
      code: 21,
      out: expect.stringContaining('INCOMPLETE  Inconclusive: interrupted'),
    });
    await expectReaped();
  });

  it('a distributed TLC run that reaches --time-limit stops and exits with code 21', async () => {
    const ran = await check({}, '--time-limit', '1');
    expect(ran).toMatchObject({
      code: 21,
      out: expect.stringContaining('INCOMPLETE  Inconclusive: the time limit of 1 s is reached'),
    });
  });

  it('check --distributed leaves no processes or scratch folders behind if the command is killed', async () => {
    pretend({});
    const command = spawn(process.execPath, [...LOCKSTEP, ...small('ok'), ...DISTRIBUTED], {
      stdio: 'ignore',
    });
    try {
      await expect.poll(() => isAlive('worker') && isAlive('server')).toBe(true);
    } finally {
      command.kill('SIGKILL');
    }
    await expectReaped();
  });

  it("a distributed run fails on a false ASSUME, although TLC's distributed server does not check assumptions", async () => {
    pretend({ local: 'Assumes' });
    expect((await folder.run(['check', join(SPECS, 'Assumes.tla'), ...DISTRIBUTED])).code).toBe(10);
    await expectReaped([]);
  });
});

describe('usage errors of --distributed', () => {
  it.each([
    [['--distributed'], '--distributed needs --engine tlc'],
    [['--engine', 'tlc', '--port', '5'], '--port needs --distributed'],
    [[...DISTRIBUTED, '--runs', '5'], 'does not support random walks'],
    [[...DISTRIBUTED, '--coverage'], 'does not count how often'],
    [[...DISTRIBUTED, '--port', '65536'], 'a port from 1 to 65535'],
    [[...DISTRIBUTED, '--host', 'a b'], 'a host name or an IPv4 address'],
  ])(
    'check exits with 1 and explains why the options %j are invalid for a distributed run',
    async (flags, why) => {
      expect(await folder.run([...small('ok'), ...flags])).toMatchObject({
        code: 1,
        err: expect.stringContaining(why),
      });
    },
  );

  it('--distributed rejects a TLC version after 1.7', async () => {
    const ran = await check({ version: '2026.04.29.170100' });
    expect(ran).toMatchObject({
      code: 1,
      err: expect.stringMatching(/needs TLC 1\.7\.4, but .* is version 2026\.04\.29/),
    });
  });

  it('check --distributed rejects a model with features that distributed TLC mishandles, and lists them all', async () => {
    pretend({});
    const body = `Init == x = 0\nNext == x' = RandomElement({0, 1})\nLive == <>(x = 1)\nUp == [][x' >= x]_x\nStep == x' > x\nV == x
Near == TLCGet("level") < 3\nPost == TRUE`;
    folder.write(
      spec(
        'M',
        body,
        'INIT Init NEXT Next PROPERTY Live Up ACTION_CONSTRAINT Step VIEW V CONSTRAINT Near POSTCONDITION Post',
      ),
    );
    const ran = await folder.run(['check', 'M.tla', ...DISTRIBUTED]);
    const parts = [...ran.err.matchAll(/^ +(.+?): /gm)].map(([, name]) => name);
    expect(parts).toEqual(['Live', 'Up', 'Step', 'V', 'Post', 'TLCGet, TLCSet', 'random choices']);
    expect(ran.code).toBe(1);
    await expectReaped([]);
  });
});

describe('with a real TLC 1.7', () => {
  const body = `Init == \\E n \\in 0..3 : x = <<n % 2, 0, 0>>
Next == \\E i \\in 1..3, d \\in 1..2 : x[i] < 9 /\\ x' = [x EXCEPT ![i] = @ + d]
Low == x[1] + x[2] < 12\nSmall == x[3] < 5\nDefined == 1 \\div (5 - x[1]) < 2`;

  it.for([
    ['ok', 'CONSTRAINT Small CHECK_DEADLOCK FALSE \\* accept unchecked: properties'],
    ['safety', 'INVARIANT Low'],
    ['deadlock', ''],
    ['error', 'INVARIANT Defined'],
  ] as const)(
    'distributed TLC gives the same verdict (%s), counts and trace as a local TLC run',
    async ([verdict, config], ctx) => {
      await realTlc17(ctx);
      // The configuration beside the module has the same name, and must not reach the workers.
      folder.write({
        ...spec('spec/M', ''),
        'spec/M.tla': spec('M', body)['M.tla'] ?? '',
        'M.cfg': `INIT Init NEXT Next ${config}`,
      });
      const result = async (flags: readonly string[]): Promise<object> => {
        const { code, out } = await folder.run([
          'check',
          'spec/M.tla',
          '--config',
          'M.cfg',
          '--json',
          '--accept',
          'unsound=tlc',
          ...flags,
        ]);
        const { verdict, property, generated, distinct, trace } = JSON.parse(out);
        return { code, verdict, property, generated, distinct, trace };
      };
      const local = await result(['--engine', 'tlc']);
      expect(local).toMatchObject({ verdict });
      expect(await result([...DISTRIBUTED, '--workers', verdict === 'ok' ? '2' : '1'])).toEqual(
        local,
      );
    },
  );
});
