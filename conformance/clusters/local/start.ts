/** Starts the nodes of a cluster on this machine. */

import { mkdirSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { PRIVATE } from '../../../src/node/server/disk/files.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { usageError } from '../../checker/index.ts';
import { checkSeries, checkWritable } from '../../support/index-node.ts';
import { TRACE_LOGS } from '../trace-logs.ts';
import { type Folder, openFolder, Roster } from './folder.ts';
import { Members, Nodes, Ports } from './nodes.ts';

/** More nodes on one machine would demonstrate nothing new. */
const MAX_NODES = 9;

/** @throws TlaError `usage` if there is no such node, or if the other nodes are not a majority */
function replaceIn(roster: Roster, name: string): void {
  const { names } = roster.now;
  if (!names.includes(name))
    throw usageError(`--replace ${name}: the nodes are ${names.join(', ')}`);
  if (names.length < 3)
    throw usageError(
      `--replace ${name}: the other nodes are no majority, so they cannot add a node`,
    );
  roster.replace(name);
}

export interface ClusterOptions {
  readonly nodes?: number;
  readonly protocol?: ProtocolName;
  readonly groups?: number;
  readonly data?: string;
  readonly respPort: number;
  readonly httpPort?: number;
  readonly leaseReads?: true;
  readonly acceptQuorum?: number;
  readonly trace?: string;
  readonly replace?: string;
}

export interface Cluster {
  readonly folder: Folder;
  readonly members: Members;
  readonly nodes: Nodes;
}

/** @param program the arguments with which Node runs `lockstep` @throws TlaError `usage` */
export async function startCluster(
  cwd: string,
  options: ClusterOptions,
  program: readonly string[],
): Promise<Cluster> {
  const { nodes, protocol, groups, data, respPort, httpPort, replace } = options;
  if (nodes !== undefined && nodes > MAX_NODES)
    throw usageError(`--nodes ${nodes}: at most ${MAX_NODES}`);
  if (data !== undefined) checkWritable(cwd, data);
  if (options.trace !== undefined) checkSeries(cwd, options.trace, TRACE_LOGS);
  const trace = options.trace === undefined ? undefined : resolve(cwd, options.trace);
  const wanted = {
    ...(nodes && { nodes }),
    ...(protocol && { protocol }),
    ...(groups && { groups }),
  };
  const folder = openFolder(data === undefined ? undefined : resolve(cwd, data), wanted);
  try {
    // The trace folder may be inside the data directory, so it is created after that directory is
    // opened.
    if (trace !== undefined) mkdirSync(trace, { recursive: true, mode: PRIVATE.directory });
    const count = folder.shape.nodes;
    const ports = new Ports();
    const resp = await ports.from('--resp-port', respPort, count);
    const http = await ports.from(
      '--http-port',
      httpPort ?? (respPort === 0 ? 0 : respPort + 100),
      count,
    );
    const roster = new Roster(folder);
    if (replace !== undefined) replaceIn(roster, replace);
    const places = resp.map((port, n) => ({ resp: port, http: http[n] ?? 0 }));
    const members = new Members(
      folder,
      roster,
      ports,
      await ports.any(roster.all.length),
      places,
      program,
      trace,
      options,
    );
    const launches = members.places.map((place) => members.launch(place));
    return {
      folder,
      members,
      nodes: new Nodes(launches, folder.isTemporary ? folder.path : undefined),
    };
  } catch (error) {
    // The keeper would remove a temporary folder, but it has not started.
    if (folder.isTemporary) rmSync(folder.path, { recursive: true, force: true });
    throw error;
  }
}
