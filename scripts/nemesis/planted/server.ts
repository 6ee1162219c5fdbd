/**
 * A server without the rest of the command, so that it can be built with a bug in it. It takes the
 * arguments of `lockstep node`.
 */
import { parseArgs } from 'node:util';
import { startNode } from '../../../src/node/store/start-node.ts';
import { protocolName } from '../../../src/replica/protocols/index.ts';

const text = { type: 'string', default: '' } as const;
const { values } = parseArgs({
  allowPositionals: true,
  options: {
    ...{ name: text, peers: text, members: text, data: text, 'resp-port': text, 'http-port': text },
    ...{ heartbeat: text, election: text, protocol: text, trace: text, 'clock-drift': text },
    ...{
      new: { type: 'boolean', default: false },
      'lease-reads': { type: 'boolean', default: false },
    },
  },
});
const node = await startNode({
  self: values.name,
  peers: Object.fromEntries(
    values.peers.split(',').map((pair) => [pair.split('=')[0] ?? '', pair.split('=')[1] ?? '']),
  ),
  data: values.data,
  respPort: Number(values['resp-port']),
  httpPort: Number(values['http-port']),
  isNew: values.new,
  bootstrap: true,
  ...(values.members === '' ? {} : { members: values.members.split(',') }),
  protocol: protocolName(values.protocol) ?? 'raft',
  leaseReads: values['lease-reads'],
  ...(values['clock-drift'] === '' ? {} : { clockDrift: Number(values['clock-drift']) }),
  tuning: { heartbeat: Number(values.heartbeat), election: Number(values.election) },
  ...(values.trace === '' ? {} : { trace: values.trace }),
  log: (message) => console.error(message),
});
console.error((await node.failed).message);
process.exit(70);
