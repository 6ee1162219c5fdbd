/** The folder of a cluster: one for each node, what the cluster is, and which node is in which place. So it is found again as it was. */

import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { asRecord } from '../../src/core/assert.ts';
import { read } from '../../src/core/index.ts';
import { foreignFiles } from '../../src/node/server/disk/foreign-files.ts';
import { type ProtocolName, protocolName } from '../../src/replica/protocols/index.ts';
import { usageError } from '../checker/common/errors.ts';
import { readTextFile } from '../engines/read.ts';

/** What cannot change while there is data. */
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
  try {
    const { nodes, protocol, groups } = asRecord(Object(JSON.parse(text)));
    const known = protocolName(String(protocol));
    if (Number.isInteger(nodes) && Number.isInteger(groups) && known !== undefined)
      return { nodes: Number(nodes), protocol: known, groups: Number(groups) };
  } catch {
    // It is no JSON; the same error.
  }
  throw usageError(`${join(path, FILE)} does not describe the cluster in this folder`);
}

/**
 * Makes the folder, or finds the cluster in it.
 * @param wanted what was asked for; the rest is as it was, or as it is by default
 * @throws TlaError of the class `usage` where the folder has something else in it, or another cluster
 */
export function openFolder(path: string | undefined, wanted: Partial<Shape>): Folder {
  const isTemporary = path === undefined;
  const folder = path ?? mkdtempSync(join(tmpdir(), 'lockstep-cluster-'));
  mkdirSync(folder, { recursive: true });
  if (existsSync(join(folder, FILE))) {
    const shape = shapeIn(folder);
    const { nodes = shape.nodes, protocol = shape.protocol, groups = shape.groups } = wanted;
    if (nodes !== shape.nodes || protocol !== shape.protocol || groups !== shape.groups) {
      const is = `${shape.nodes} nodes, ${shape.protocol}, groups: ${shape.groups}`;
      throw usageError(`${folder} has a different cluster (${is}): leave out those options, or use another folder`);
    }
    return { path: folder, isTemporary, shape };
  }
  const [foreign] = foreignFiles(folder);
  if (foreign !== undefined) throw usageError(`${folder} has no cluster, but is not empty: it contains ${JSON.stringify(foreign)}`);
  const shape = { ...DEFAULT, ...wanted };
  writeFileSync(join(folder, FILE), `${JSON.stringify(shape)}\n`);
  return { path: folder, isTemporary, shape };
}

/** What is kept of it, beside the shape of the cluster. */
interface Kept {
  /** Those that are there, by their places. */
  readonly names: readonly string[];
  /** How many there have been. */
  readonly count: number;
  /** Those that are to have a vote, and those that are to have none any more. */
  readonly joining: readonly string[];
  readonly leaving: readonly string[];
  /** Those that never had a vote, so that nothing is lost with their folders. */
  readonly fresh: readonly string[];
}

const nameOf = (_: unknown, n: number): string => `n${n + 1}`;
const without = (names: readonly string[], name: string): readonly string[] => names.filter((other) => other !== name);

function keptIn(x: unknown, nodes: number): Kept {
  const { index, list, peek, text } = read;
  const names = (field: string): readonly string[] => list(text)(peek(x, field)) ?? [];
  const now = names('names');
  const [joining, leaving, fresh] = [names('joining'), names('leaving'), names('fresh')];
  return {
    names: now.length === nodes ? now : Array.from({ length: nodes }, nameOf),
    count: index(peek(x, 'count')) ?? nodes,
    joining,
    leaving,
    fresh,
  };
}

export class Roster {
  /** The names that the cluster began with. */
  readonly members: readonly string[];
  private readonly folder: Folder;
  private kept: Kept;

  constructor(folder: Folder) {
    this.folder = folder;
    this.members = Array.from({ length: folder.shape.nodes }, nameOf);
    this.kept = keptIn(JSON.parse(readTextFile(join(folder.path, FILE))), folder.shape.nodes);
  }

  get now(): Kept {
    return this.kept;
  }

  /** Those that have left, too: the others still know them. */
  get all(): readonly string[] {
    return Array.from({ length: this.kept.count }, nameOf);
  }

  /** @returns the name of the one that comes */
  replace(old: string): string {
    const { names, count, joining, leaving, fresh } = this.kept;
    const next = nameOf(undefined, count);
    this.keep({
      names: names.map((name) => (name === old ? next : name)),
      count: count + 1,
      joining: [...without(joining, old), next],
      leaving: [...leaving, old],
      fresh: [...without(fresh, old), next],
    });
    return next;
  }

  /** It is about to get a vote: from now on its folder must not be lost. */
  votes(name: string): void {
    if (this.kept.fresh.includes(name)) this.keep({ ...this.kept, fresh: without(this.kept.fresh, name) });
  }

  /** All have come and gone. */
  settled(): void {
    this.keep({ ...this.kept, joining: [], leaving: [] });
  }

  private keep(kept: Kept): void {
    const { path, shape } = this.folder;
    this.kept = kept;
    writeFileSync(join(path, FILE), `${JSON.stringify({ ...shape, ...kept })}\n`);
  }
}
