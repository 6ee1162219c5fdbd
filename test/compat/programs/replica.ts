/** One replica without I/O, with a Map as its storage. */
import assert from 'node:assert/strict';
import { createRawNode, PROTOCOLS } from 'lockstep-consensus/replica';

for (const protocol of PROTOCOLS) {
  const stored = new Map<string, string>();
  const run = (value: string): readonly string[] => {
    const node = createRawNode({ name: 'a', members: ['a'], protocol, stored });
    const applied: string[] = [];
    for (let n = 0; n < 20; n++) {
      node.tick(100);
      if (n === 10) assert.ok(node.propose(value).accepted);
      for (let ready = node.ready(); ready !== undefined; ready = node.ready()) {
        for (const change of ready.write) change.value === undefined ? stored.delete(change.key) : stored.set(change.key, change.value);
        applied.push(...ready.apply.map((entry) => entry.value));
        node.advance();
      }
    }
    return applied;
  };
  assert.deepEqual(run('x'), ['x']);
  assert.deepEqual(run('y'), ['x', 'y']);
}
