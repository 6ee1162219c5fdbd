/** Immutable images of a simulated directory, and the images that a power failure can leave. */
import {
  SECTOR,
  SimulatedDirectory,
  SimulatedFile,
} from '../../../../../src/node/server/simulation/directory.ts';

const EMPTY: Buffer = Buffer.alloc(0);

interface Layers<T> {
  readonly cache: T;
  readonly disk: T;
}

/** The directory at one moment. Names refer to positions in `inodes`. */
export interface Image {
  readonly names: Layers<Readonly<Record<string, number>>>;
  readonly inodes: readonly Layers<Buffer>[];
}

export type Files = readonly (readonly [name: string, bytes: Buffer])[];

export function filesOf({ names, inodes }: Image, layer: keyof Layers<unknown>): Files {
  return Object.entries(names[layer]).map(([name, inode]) => [
    name,
    inodes[inode]?.[layer] ?? EMPTY,
  ]);
}

/** A directory in which everything is durable. */
export function imageOf(files: Files): Image {
  const names = Object.fromEntries(files.map(([name], inode) => [name, inode]));
  return {
    names: { cache: names, disk: names },
    inodes: files.map(([, bytes]) => ({ cache: bytes, disk: bytes })),
  };
}

function overwritten(old: Buffer, bytes: Uint8Array, at: number): Buffer {
  const result = Buffer.concat([old], Math.max(old.length, at + bytes.length));
  result.set(bytes, at);
  return result;
}

/** Of the unsynced sectors, the disk gets none, all, only the first, or all but the first. */
function survivors({ cache, disk }: Layers<Buffer>): readonly Buffer[] {
  if (cache.equals(disk)) return [disk];
  let end = SECTOR;
  while (cache.subarray(end - SECTOR, end).equals(disk.subarray(end - SECTOR, end))) end += SECTOR;
  if (cache.subarray(end).equals(disk.subarray(end))) return [disk, cache];
  return [
    disk,
    cache,
    overwritten(disk, cache.subarray(0, end), 0),
    overwritten(disk, cache.subarray(end), end),
  ];
}

/**
 * The directories that a power failure can leave. Each name and each file is affected
 * independently.
 */
export function afterPowerFailure({ names, inodes }: Image): readonly Image[] {
  let folders: readonly Files[] = [[]];
  for (const name of Object.keys({ ...names.disk, ...names.cache })) {
    const choices = [...new Set([names.disk[name], names.cache[name]])].flatMap(
      (inode): readonly Files[] => {
        const file = inodes[inode ?? -1];
        return file === undefined ? [[]] : survivors(file).map((bytes) => [[name, bytes]]);
      },
    );
    folders = folders.flatMap((files) => choices.map((choice) => [...files, ...choice]));
  }
  return folders.map(imageOf);
}

export function folderOf({ names, inodes }: Image): SimulatedDirectory {
  const files = inodes.map(({ cache, disk }) => new SimulatedFile(cache, disk));
  const layer = (own: Image['names']['cache']) =>
    new Map(Object.entries(own).map(([name, inode]) => [name, files[inode] as SimulatedFile]));
  return new SimulatedDirectory(layer(names.cache), layer(names.disk));
}

/** Unchanged contents keep their buffer, because the parsed records are cached by buffer. */
const latest: WeakMap<object, Buffer> = new WeakMap();

function frozen(bytes: SimulatedFile['cache']): Buffer {
  const known = latest.get(bytes);
  const copy = known?.equals(bytes.all) ? known : Buffer.from(bytes.all);
  latest.set(bytes, copy);
  return copy;
}

export function imageNow({ cache, disk }: SimulatedDirectory): Image {
  const files = [...new Set([...cache.values(), ...disk.values()])];
  const layer = (own: SimulatedDirectory['disk']) =>
    Object.fromEntries([...own].map(([name, file]) => [name, files.indexOf(file)]));
  return {
    names: { cache: layer(cache), disk: layer(disk) },
    inodes: files.map((file) => ({ cache: frozen(file.cache), disk: frozen(file.disk) })),
  };
}
