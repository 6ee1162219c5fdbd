/** Opens the engines that are installed on this machine. */

import { lockstepCommand } from '../../support/index-node.ts';
import { apalacheEngine } from '../apalache/engine.ts';
import { type Apalache, apalache } from '../apalache/index.ts';
import { embeddedEngine } from '../embedded/engine.ts';
import { type ByName, type Engine, EngineFailure, type EngineName } from '../engine.ts';
import { tlcEngine } from '../tlc/index.ts';
import {
  type Environment,
  type Found,
  javaProgram,
  locateApalache,
  locateJava,
  locateTlc,
} from '../tools/locate.ts';

/** An engine, or the reason why it is not available. */
export type Opened = { readonly engine: Engine } | NotThere;

export interface NotThere {
  readonly why: string;
}

const tlcMissing = (): string =>
  `run ${lockstepCommand()} engines install tlc, or set TLA2TOOLS_JAR to your own tla2tools.jar`;
const apalacheMissing = (): string =>
  `run ${lockstepCommand()} engines install apalache, or set APALACHE_HOME to its folder`;
const JAVA_MISSING = 'it needs Java: install a Java runtime, or set JAVA_HOME to the folder of one';

/**
 * Opens an engine.
 * @param asked options for Apalache
 * @throws TlaError `usage` if the user named a wrong location; EngineFailure if the engine is
 *   installed but does not respond
 */
export async function openEngine(
  name: EngineName,
  env: Environment,
  asked: ByName = {},
): Promise<Opened> {
  switch (name) {
    case 'embedded':
      return { engine: embeddedEngine() };
    case 'tlc':
      return withJava(env, locateTlc(env), tlcMissing(), (classPath, java) =>
        tlcEngine({ java, classPath }),
      );
    case 'apalache':
      return withJava(env, locateApalache(env), apalacheMissing(), (path, java) =>
        apalacheEngine(path, { ...asked, java }),
      );
  }
}

/**
 * Opens Apalache's own API, for commands other than a check.
 * @throws TlaError `usage` if the user named a wrong location
 */
export async function openApalache(
  env: Environment,
): Promise<{ readonly program: Apalache } | NotThere> {
  const found = locateApalache(env);
  if (found === undefined) return { why: apalacheMissing() };
  const java = await locateJava(env);
  return java === undefined
    ? { why: JAVA_MISSING }
    : { program: apalache(found.path, { java: java.program }) };
}

/**
 * Opens an engine that runs on Java. Java itself is tested only if the engine fails, because each
 * test starts a virtual machine.
 * @param missing the advice to give if the tool is not installed
 */
async function withJava(
  env: Environment,
  found: Found | undefined,
  missing: string,
  open: (path: string, java: string) => Promise<Engine>,
): Promise<Opened> {
  if (found === undefined) return { why: missing };
  const java = javaProgram(env);
  if (java === undefined) return { why: JAVA_MISSING };
  try {
    return { engine: await open(found.path, java) };
  } catch (error) {
    if (!(error instanceof EngineFailure) || (await locateJava(env)) !== undefined) throw error;
    return { why: JAVA_MISSING };
  }
}
