/**
 * One member of the cluster. It reads commands from its input: `add ITEM`, `done ITEM`, `list`,
 * `join NAME HOST:PORT`.
 */
import { createInterface } from 'node:readline';
import { replicate } from 'lockstep-consensus';
import { list } from './list.ts';

const [name = 'a', more] = process.argv.slice(2);
const member = await replicate({
  ...list,
  name,
  bootstrap: more === 'bootstrap', // only for the first start, which founds the cluster
  address: more?.includes(':') ? more : undefined, // only for a member that joins later
  members: { a: '127.0.0.1:7001', b: '127.0.0.1:7002', c: '127.0.0.1:7003' },
  data: `data/${name}`,
  protocol: 'raft', // or 'pull-raft', or 'multi-paxos'
});
member.on('role', ({ role }) => console.log(`${name} (process ${process.pid}): ${role}`));

for await (const line of createInterface({ input: process.stdin })) {
  const [verb, ...words] = line.split(' ');
  try {
    if (verb === 'add' || verb === 'done') await member.submit({ verb, item: words.join(' ') });
    else if (verb === 'join') await member.addMember(words[0] ?? '', words[1] ?? '');
    else if (verb !== 'list') throw new Error('type add, done, list or join');
    console.log(verb === 'join' ? `${words[0]} has joined` : await member.read());
  } catch (error) {
    console.log(String(error));
  }
}
