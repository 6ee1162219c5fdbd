import { expect, it, onTestFinished } from 'vitest';
import { Ports } from '../../../conformance/clusters/local/nodes.ts';
import { Folder } from './support.ts';

it.each(['--new', '--no-bootstrap', '--config=node.json'])(
  'with %s, lockstep node refuses to found a cluster, and creates nothing',
  async (flag) => {
    const folder = new Folder();
    onTestFinished(() => folder.remove());
    folder.write({ 'node.json': '{"no-bootstrap": true}' });
    const [port] = await new Ports().any(1);
    const ran = await folder.run([
      'node',
      '--name',
      'n1',
      '--peers',
      `n1=127.0.0.1:${port}`,
      '--data',
      'data',
      flag,
    ]);
    expect(ran).toMatchObject({
      code: 1,
      err: expect.stringMatching(/data contains no cluster.*new name.*--bootstrap/s),
    });
    expect(folder.list()).toEqual(['node.json']);
  },
);
