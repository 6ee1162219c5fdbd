/**
 * Lets a specification write files and start programs, as it can with TLC, if the user allows it.
 */
import { spawnSync } from 'node:child_process';
import { constants, mkdirSync, writeFileSync } from 'node:fs';
import { constants as system } from 'node:os';
import { dirname, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type Model, TlaError } from '../../checker/index.ts';
import { reason } from '../../support/index-node.ts';
import { withFile } from './bytes.ts';

type Effects = NonNullable<NonNullable<Model['run']['outside']>['effects']>;
type OpenOption = Parameters<Effects['write']>[2]['open'][number];

/** Maps Java's open options to the system's flags. */
const FLAGS: Readonly<Record<OpenOption, number>> = {
  WRITE: constants.O_WRONLY,
  APPEND: constants.O_APPEND,
  CREATE: constants.O_CREAT,
  CREATE_NEW: constants.O_CREAT | constants.O_EXCL,
  TRUNCATE_EXISTING: constants.O_TRUNC,
  SPARSE: 0,
  SYNC: constants.O_SYNC,
  DSYNC: constants.O_DSYNC,
};

/**
 * Lets the specification write files and start programs.
 * @param cwd the folder in which it does so
 */
export function allowEffects({ run }: Model, cwd: string): void {
  if (run.outside !== undefined) run.outside = { ...run.outside, effects: effectsIn(cwd) };
}

function effectsIn(cwd: string): Effects {
  return {
    write(path, content, { open, folders = false, compressed = false }) {
      const target = resolve(cwd, path);
      // These two are Java's defaults if no option is given.
      const flags = (open.length === 0 ? (['CREATE', 'TRUNCATE_EXISTING'] as const) : open).map(
        (option) => FLAGS[option],
      );
      try {
        if (folders) mkdirSync(dirname(target), { recursive: true });
        const mode = flags.reduce((all, flag) => all | flag, constants.O_WRONLY);
        withFile(target, mode, (file) =>
          writeFileSync(file, compressed ? gzipSync(content) : content),
        );
      } catch (error) {
        throw new TlaError('evaluation', `The file ${path} cannot be written: ${reason(error)}`);
      }
    },
    execute([program = '', ...args], environment) {
      const done = spawnSync(program, args, {
        cwd,
        env: { ...process.env, ...environment },
        maxBuffer: Number.POSITIVE_INFINITY,
        encoding: 'utf8',
        windowsHide: true,
      });
      if (done.error !== undefined)
        throw new TlaError(
          'evaluation',
          `The program ${program} cannot be started: ${reason(done.error)}`,
        );
      // Shells and Java report a signal as 128 plus its number.
      const exitValue =
        done.status ?? 128 + (done.signal === null ? 0 : system.signals[done.signal]);
      return { exitValue, stdout: done.stdout, stderr: done.stderr };
    },
  };
}
