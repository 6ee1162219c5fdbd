/** Backs up a counter, starts a new cluster from the file, and prints 5. */
import { replicate, restore } from 'lockstep-consensus';

const options = {
  name: 'a',
  members: { a: '127.0.0.1:7001' },
  protocol: 'raft' as const,
  initial: 0,
  apply: (sum: number, amount: number) => ({ state: sum + amount }),
};
const original = await replicate({ ...options, data: 'counter/original', bootstrap: true });
await original.submit(5);
await original.exportSnapshot('counter.backup');
await original.stop();

const restored = await restore('counter.backup', {
  ...options,
  data: 'counter/restored',
  cluster: 'restored',
});
console.log(await restored.read((sum) => sum));
await restored.stop();
