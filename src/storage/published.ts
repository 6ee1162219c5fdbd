/** A model of a disk, on which a power failure keeps any part of the unsynced data. */
export {
  type Blocks,
  clean,
  type Disk,
  fsync,
  type Left,
  powerFails,
  write,
} from './disk/index.ts';
