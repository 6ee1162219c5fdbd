/**
 * Decides how the service above a solution behaves. It follows the tests of the solution's year,
 * which are in the same package.
 */
import { codeOf, type Method, raftMethods } from './go-source.ts';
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
  const isEmpty = isStub(code, 'Snapshot', hasEmptyBody);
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

export interface Progress {
  /** The parts that are tested. In doubt, a part counts as begun. */
  readonly begun: Scope;
  /** The parts that can pass. Snapshots that are never stored can only fail. */
  readonly written: Scope;
}

/** How far the student has got. */
export function progressOf(sources: ReadonlyMap<string, string>): Progress {
  const own = [...sources].filter(([name]) => !OF_COURSE.test(name));
  const code = own.map(([, text]) => codeOf(text)).join('\n');
  const ignoresAll = ({ parameters, body }: Method): boolean => ignores(body, parameters);
  const ignoresLast = ({ parameters, body }: Method): boolean =>
    ignores(body, parameters.slice(-1));

  const begun = {
    commands: !isStub(code, 'Start', ignoresAll),
    restarts: !isStub(code, 'persist', hasEmptyBody) || /\.Save\w*\b/.test(code),
    snapshots: serviceFor(sources, true).snapshots && !isStub(code, 'Snapshot', ignoresAll),
  };
  const snapshots = begun.snapshots && !isStub(code, 'Snapshot', ignoresLast);
  return { begun, written: { ...begun, snapshots } };
}

/** Go may build only one of several declarations, so all of them must look like a stub. */
function isStub(code: string, name: string, test: (method: Method) => boolean): boolean {
  const methods = raftMethods(code, name);
  return methods.length > 0 && methods.every(test);
}

function hasEmptyBody({ body }: Method): boolean {
  return body.trim() === '';
}

/** Whether a function's body at most prints these parameters. */
function ignores(body: string, parameters: readonly string[]): boolean {
  const uses = body.replace(/^\s*(?:_ = \w+|[\w.]*(?:print|debug)\w*\([^;\n]*)\s*$/gim, '');
  const words = uses.split(/[^\p{L}\p{N}_]+/u);
  return parameters.every((name) => name === '_' || !words.includes(name));
}
