/** Runs the command in this process, on files that the test writes. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { run } from '../../../conformance/cli/run.ts';
import type { OutputOnAbort } from '../../../conformance/cli/shared/host.ts';

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  /** The fallback output for a forced stop, as last set by the command. */
  readonly setOutputOnAbort: OutputOnAbort | undefined;
}

export interface Surroundings {
  /** Replaces the command's sources, for example with their build. */
  readonly program?: typeof run;
  readonly colors?: boolean;
  readonly live?: boolean;
  readonly isRead?: boolean;
  readonly columns?: number;
  readonly ask?: () => Promise<string | undefined>;
  readonly interrupted?: () => boolean;
}

/** A temporary folder in which to run commands. */
export class Folder {
  readonly path: string;

  constructor(path: string = mkdtempSync(join(tmpdir(), 'lockstep-cli-'))) {
    this.path = path;
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.path, name)), { recursive: true });
      writeFileSync(join(this.path, name), text);
    }
  }

  read(name: string): string {
    return readFileSync(join(this.path, name), 'utf8');
  }

  /** Every file, hidden ones too. */
  list(): readonly string[] {
    return readdirSync(this.path, { recursive: true, encoding: 'utf8' }).sort();
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }

  async run(argv: readonly string[], around: Surroundings = {}): Promise<Ran> {
    let out = '';
    let err = '';
    let setOutputOnAbort: OutputOnAbort | undefined;
    const code = await (around.program ?? run)(argv, {
      cwd: this.path,
      columns: around.columns ?? 100,
      colors: around.colors ?? false,
      live: around.live ?? false,
      isRead: around.isRead ?? false,
      out: (text) => {
        out += text;
      },
      // Progress lines depend on the host's speed, so they are dropped by default.
      err: (text) => {
        if (around.live === false || !text.startsWith('... ')) err += text;
      },
      ...(around.ask && { ask: around.ask }),
      interrupted: around.interrupted ?? (() => false),
      setOutputOnAbort: (words) => {
        setOutputOnAbort = words;
      },
    });
    return { code, out, err, setOutputOnAbort };
  }
}

/** A module with one variable `x` and its configuration. */
export function spec(
  name: string,
  body: string,
  config: string = 'INIT Init\nNEXT Next\n',
): Readonly<Record<string, string>> {
  return {
    [`${name}.tla`]: `---- MODULE ${name} ----\nEXTENDS Integers, Sequences, FiniteSets, TLC\nVARIABLE x\n${body}\n====\n`,
    [`${name}.cfg`]: config,
  };
}
