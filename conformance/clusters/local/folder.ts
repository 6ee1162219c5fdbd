/**
 * The data directory of a cluster. It contains a directory for each node, and `cluster.json`, which
 * records the settings and the members for the next start.
 */

import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { propertiesOf } from '../../../src/core/assert.ts';
import { read } from '../../../src/core/index.ts';
import { parsed } from '../../../src/core/json.ts';
import { PRIVATE } from '../../../src/node/server/disk/files.ts';
import { foreignFiles } from '../../../src/node/server/disk/foreign-files.ts';
import { type ProtocolName, protocolName } from '../../../src/replica/protocols/index.ts';
import { usageError } from '../../checker/index.ts';
import { readTextFile } from '../../support/index-node.ts';

/** The settings that cannot change once there is data. */
interface Shape {
  readonly nodes: number;
  readonly protocol: ProtocolName;
  readonly groups: number;
}

export interface Folder {
  readonly path: string;
  readonly isTemporary: boolean;
  readonly shape: Shape;
}

const DEFAULT: Shape = { nodes: 3, protocol: 'raft', groups: 1 };
const FILE = 'cluster.json';

function shapeIn(path: string): Shape {
  const text = readTextFile(join(path, FILE));
  const { nodes, protocol, groups } = propertiesOf(parsed(text));
  const known = protocolName(String(protocol));
  if (Number.isInteger(nodes) && Number.isInteger(groups) && known !== undefined)
    return { nodes: Number(nodes), protocol: known, groups: Number(groups) };
  throw usageError(`${join(path, FILE)} does not describe the cluster in this folder`);
}

/**
 * Creates the folder, or opens the cluster in it.
 * @param wanted the requested settings. The others keep their recorded or default values.
 * @throws TlaError `usage` if the folder contains other files or a different cluster
 */
export function openFolder(path: string | undefined, wanted: Partial<Shape>): Folder {
  const isTemporary = path === undefined;
  const folder = path ?? mkdtempSync(join(tmpdir(), 'lockstep-cluster-'));
  mkdirSync(folder, { recursive: true, mode: PRIVATE.directory });
  if (existsSync(join(folder, FILE))) {
    const shape = shapeIn(folder);
    const { nodes = shape.nodes, protocol = shape.protocol, groups = shape.groups } = wanted;
    if (nodes !== shape.nodes || protocol !== shape.protocol || groups !== shape.groups) {
      const is = `${shape.nodes} nodes, ${shape.protocol}, groups: ${shape.groups}`;
      throw usageError(
        `${folder} has a different cluster (${is}): leave out those options, or use another folder`,
      );
    }
    return { path: folder, isTemporary, shape };
  }
  const [foreign] = foreignFiles(folder);
  if (foreign !== undefined)
    throw usageError(
      `${folder} has no cluster, but is not empty: it contains ${JSON.stringify(foreign)}`,
    );
  const shape = { ...DEFAULT, ...wanted };
  writeFileSync(join(folder, FILE), `${JSON.stringify({ ...shape, isFounding: true })}\n`, {
    mode: PRIVATE.file,
  });
  return { path: folder, isTemporary, shape };
}

/** The members, as `cluster.json` records them. */
interface Membership {
  /** The current nodes, in the order of their ports. */
  readonly names: readonly string[];
  /** The number of nodes that have ever existed. */
  readonly count: number;
  /** The nodes that will become voters. `leaving` lists the voters that will be removed. */
  readonly joining: readonly string[];
  readonly leaving: readonly string[];
  /** The nodes that have never been voters, so that they may safely start with an empty folder. */
  readonly fresh: readonly string[];
  /** Set until all nodes have run. Afterwards, empty folders must not found another cluster. */
  readonly isFounding: boolean;
}

const nameOf = (_: unknown, n: number): string => `n${n + 1}`;
const without = (names: readonly string[], name: string): readonly string[] =>
  names.filter((other) => other !== name);

function membershipIn(x: unknown, nodes: number): Membership {
  const { index, list, peek, text } = read;
  const names = (field: string): readonly string[] => list(text)(peek(x, field)) ?? [];
  const now = names('names');
  const joining = names('joining');
  const leaving = names('leaving');
  const fresh = names('fresh');
  return {
    names: now.length === nodes ? now : Array.from({ length: nodes }, nameOf),
    count: index(peek(x, 'count')) ?? nodes,
    joining,
    leaving,
    fresh,
    isFounding: peek(x, 'isFounding') === true,
  };
}

export class Roster {
  /** The names that the cluster began with. */
  readonly members: readonly string[];
  private readonly folder: Folder;
  private kept: Membership;

  constructor(folder: Folder) {
    this.folder = folder;
    this.members = Array.from({ length: folder.shape.nodes }, nameOf);
    this.kept = membershipIn(JSON.parse(readTextFile(join(folder.path, FILE))), folder.shape.nodes);
  }

  get now(): Membership {
    return this.kept;
  }

  /** All nodes, including removed ones, because the others still know them. */
  get all(): readonly string[] {
    return Array.from({ length: this.kept.count }, nameOf);
  }

  /** @returns the name of the new node */
  replace(old: string): string {
    const { names, count, joining, leaving, fresh } = this.kept;
    const next = nameOf(undefined, count);
    this.keep({
      ...this.kept,
      names: names.map((name) => (name === old ? next : name)),
      count: count + 1,
      joining: [...without(joining, old), next],
      leaving: [...leaving, old],
      fresh: [...without(fresh, old), next],
    });
    return next;
  }

  /** Records that a node is about to become a voter. From now on its folder must not be lost. */
  votes(name: string): void {
    if (this.kept.fresh.includes(name))
      this.keep({ ...this.kept, fresh: without(this.kept.fresh, name) });
  }

  founded(): void {
    this.keep({ ...this.kept, isFounding: false });
  }

  /** Records that all changes of members are complete. */
  settled(): void {
    this.keep({ ...this.kept, joining: [], leaving: [] });
  }

  private keep(kept: Membership): void {
    const { path, shape } = this.folder;
    this.kept = kept;
    writeFileSync(join(path, FILE), `${JSON.stringify({ ...shape, ...kept })}\n`);
  }
}
