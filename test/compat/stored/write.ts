/**
 * Writes what a release stores: for each protocol the folders of three servers with two groups, and
 * their trace logs. Copy this folder into a built clone of that release, and run it there:
 *
 *     node --import tsx test/compat/stored/write.ts FOLDER
 *
 * Each folder in FOLDER is packed beside itself. The checkpoint was made with
 * `lockstep check Jugs.tla --checkpoint saved`, interrupted after a moment.
 */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROTOCOLS } from 'lockstep-consensus';
import { type KvOp, type ProtocolName, type RunningNode, startNode } from 'lockstep-consensus/node';
import { pack } from './pack.ts';
import { freePorts, NAMES, submit, untilLed } from './servers.ts';

const BYTES = String.fromCharCode(...Array.from({ length: 256 }, (_, n) => n));

/** The operations before and after the first restart. */
const OPS: readonly (readonly KvOp[])[] = [
  [
    { type: 'set', key: 'greeting', value: 'hello' },
    { type: 'set', key: 'zebra', value: BYTES },
    { type: 'set', key: 'gone', value: 'soon' },
    ...Array.from({ length: 12 }, (_, n): KvOp => ({ type: 'increment', key: 'count', by: n })),
    { type: 'delete', key: 'gone' },
  ],
  [
    { type: 'compareAndSet', key: 'greeting', expected: 'hello', value: 'hello again' },
    {
      type: 'transaction',
      ops: [
        { type: 'set', key: 'yes', value: '' },
        { type: 'increment', key: 'year', by: 2026 },
      ],
    },
  ],
];

async function write(protocol: ProtocolName, folder: string): Promise<void> {
  const ports = await freePorts(NAMES.length);
  const peers = Object.fromEntries(NAMES.map((name, n) => [name, `127.0.0.1:${ports[n]}`]));
  for (const [round, ops] of OPS.entries()) {
    const traces = join(folder, protocol, 'traces');
    mkdirSync(traces, { recursive: true });
    const nodes: readonly RunningNode[] = await Promise.all(
      NAMES.map((self) =>
        startNode({
          ...{
            self,
            peers,
            protocol,
            data: join(folder, protocol, self),
            respPort: 0,
            httpPort: 0,
          },
          boundaries: ['m'],
          ...(round === 0 ? { trace: join(traces, `${self}.ndjson`) } : {}),
          // So small that Raft takes snapshots.
          tuning: { heartbeat: 200, election: 600, snapshotSize: 400 },
        }),
      ),
    );
    await untilLed(nodes);
    for (const op of ops) await submit(nodes[0], op);
    await Promise.all(nodes.map((node) => node.stop()));
  }
}

const [, , folder = 'stored'] = process.argv;
for (const protocol of PROTOCOLS) await write(protocol, folder);
for (const name of readdirSync(folder))
  writeFileSync(join(folder, `${name}.gz`), pack(join(folder, name)));
