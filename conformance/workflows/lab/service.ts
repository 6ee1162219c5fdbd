/**
 * Decides how the service above a solution behaves. It follows the tests of the solution's year,
 * which are in the same package.
 */
import { codeOf } from './go-source.ts';
import type { Scope } from './parts.ts';

/** The fields of `Lab` in lab.go, which explains them. */
export interface Service {
  readonly snapshots: boolean;
  readonly asksToInstall: boolean;
  readonly isLenient: boolean;
  readonly readsLog: boolean;
}

/** @param sources the files of the Raft's package, by their names */
export function serviceFor(sources: ReadonlyMap<string, string>, wantsSnapshots: boolean): Service {
  const code = [...sources.values()].map(codeOf).join('\n');
  const tests = codeOf(sources.get('config.go') ?? '');
  const hasMethod = (name: string): boolean =>
    new RegExp(`\\bfunc\\s*\\([^)]*\\)\\s*${name}\\s*\\(`).test(code);
  // Before 2021, each solution had its own interface for snapshots. In the course's skeleton, the
  // method is empty.
  const hasSnapshots = /\bSnapshotValid\b/.test(code) || /\braftapi\./.test(code);
  const isEmpty = /\bRaft\s*\)\s*Snapshot\s*\([^)]*\)\s*\{\s*\}/.test(code);
  const hasOlderTests = /\bmake_config\b/.test(tests) && !/\.Snapshot\(/.test(tests);
  const snapshots =
    wantsSnapshots && hasSnapshots && hasMethod('Snapshot') && !isEmpty && !hasOlderTests;
  // Some later solutions still have the method, which their tests never call.
  const isUncalled = /\bmake_config\b/.test(tests) && !/\.CondInstallSnapshot\(/.test(tests);
  const asksToInstall =
    snapshots && hasMethod('CondInstallSnapshot') && !isUncalled && !/\braftapi\./.test(code);
  // Only the tests with snapshots reject a repeated index, and only since 2022.
  const isLenient = !snapshots || (asksToInstall && !/\bingestSnap\b/.test(code));
  return { snapshots, asksToInstall, isLenient, readsLog: hasMethod('LockstepLog') };
}

/** The course's own files, which use the persister too. */
const OF_COURSE = /^(config|persister|server|proxy|test)\.go$/;

/**
 * The parts that the student has begun. Only the state of the course's skeleton counts as not
 * begun, so in doubt a part is tested.
 */
export function writtenParts(sources: ReadonlyMap<string, string>): Scope {
  const own = [...sources].filter(([name]) => !OF_COURSE.test(name));
  const code = own.map(([, text]) => codeOf(text)).join('\n');
  const isPersistEmpty = /\bRaft\s*\)\s*persist\s*\(\s*\)\s*\{\s*\}/.test(code);
  return {
    commands: !ignoresLastParameter(code, 'Start'),
    restarts: !isPersistEmpty || /\.Save\w*\b/.test(code),
    snapshots: serviceFor(sources, true).snapshots && !ignoresLastParameter(code, 'Snapshot'),
  };
}

/** Whether a method of the Raft at most prints its last parameter. */
function ignoresLastParameter(code: string, method: string): boolean {
  const head = `^func\\s*\\([^)]*\\bRaft\\s*\\)\\s*${method}\\s*\\((?:[^(),]*,)*\\s*(\\w+)\\s[^(),]*\\)`;
  const [, name, body = ''] = new RegExp(`${head}.*\\{\\s*$([^]*?)^\\}`, 'm').exec(code) ?? [];
  const uses = body.replace(/^\s*(?:_ = \w+|[\w.]*(?:print|debug)\w*\(.*)\s*$/gim, '');
  return name === '_' || (name !== undefined && !uses.split(/\W+/).includes(name));
}
