/** Every way to tell a command where to write, and a project in which to try them. */
import { spec } from './support.ts';

export interface Writer {
  /** `PLACE` stands for the file or folder, `URL` and `PORT` for a server, and `~` for a space. */
  readonly line: string;
  readonly kind: 'file' | 'folder';
  /** The files in the folder whose names Lockstep chooses. */
  readonly chosen?: readonly string[];
  /** Set if the command ends by itself, and accepts a folder with its earlier output. */
  readonly repeats?: true;
}

const file = (line: string): Writer => ({ line, kind: 'file' });
const folder = (line: string, ...chosen: readonly string[]): Writer => ({
  line,
  kind: 'folder',
  chosen,
});
const repeated = (writer: Writer): Writer => ({ ...writer, repeats: true });

const NODE = 'node --name n1 --peers n1=127.0.0.1:PORT --resp-port 0 --http-port 0 --bootstrap';

export const WRITERS: readonly Writer[] = [
  file('backup URL --out PLACE'),
  file('check Ring.tla --reporter junit=PLACE'),
  file('check Ring.tla --trace-out PLACE'),
  file('codegen Ring.tla --out PLACE'),
  file('conform binding.json --export PLACE'),
  file('conform paxos --model small --trace-out PLACE'),
  file('lab --schedule nodes~3 --prints PLACE'),
  file(`${NODE} --data data --trace PLACE`),
  file('review --markdown PLACE'),
  file('tlc -dump PLACE Ring.tla'),
  file('tlc -dumpTrace json PLACE Ring.tla'),
  file('tlc -userFile PLACE Ring.tla'),
  repeated(folder('check Ring.tla --cache PLACE')),
  repeated(
    folder('check Ring.tla --checkpoint PLACE', 'a', 'a/control', 'b/names', 'checkpoint.json.tmp'),
  ),
  repeated(folder('check Ring.tla --report PLACE', 'index.html', 'summary.md')),
  repeated(folder('check Ring.tla --runs 2 --trace-out PLACE', 'behaviour-2.itf.json')),
  repeated(folder('explore Ring.tla --out PLACE', 'index.html')),
  repeated(folder('simulate raft --seed 1 --trace PLACE', 'raft-1', 'raft-1/n2.ndjson')),
  repeated(folder('tlc -checkpoint 1 -metadir PLACE Ring.tla')),
  repeated(folder('tlc -dump dot,snapshot PLACE/all Ring.tla', 'all_snapshot.dot')),
  repeated(folder('tlc -simulate num=2,file=PLACE/walk Ring.tla', 'walk_0_1')),
  folder('check Ring.tla --misspelled --report PLACE', 'index.html', 'summary.md'),
  folder('check Ring.tla --engine apalache --runs 2 --trace-out PLACE', 'behaviour-1.itf.json'),
  folder('check Ring.tla --engine tlc --runs 2 --trace-out PLACE', 'behaviour_0_1'),
  folder('cluster --nodes 1 --resp-port 0 --data PLACE', 'cluster.json', 'n1'),
  folder('cluster --nodes 1 --resp-port 0 --trace PLACE', 'n1.ndjson'),
  folder('init PLACE', 'package.json'),
  folder(`${NODE} --data PLACE`, 'log-1'),
  folder('replay paxos --runs 1 --trace-out PLACE', 'behaviour-1.itf.json'),
];

export const PROJECT: Readonly<Record<string, string>> = {
  ...spec('Ring', "Init == x = 0\nNext == x' = (x + 1) % 3\nLow == x < 2"),
  'binding.json': JSON.stringify({ protocol: 'ring', spec: 'Ring.tla', command: ['true'] }),
};

export const MINE = 'Opening hours\n';
