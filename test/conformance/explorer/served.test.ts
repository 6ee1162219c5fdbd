/** The end-to-end test of `lockstep explore`, in a process of the built program. */
import { expect, it, onTestFinished } from 'vitest';
import { startServing } from '../../serving.ts';
import { Folder } from '../cli/support.ts';

it('explore: the page is served with its script and data', async () => {
  const folder = new Folder();
  const { firstLine, stop } = startServing('explore --port 0', folder.path);
  onTestFinished(async () => {
    await stop();
    folder.remove();
  });
  const url = await firstLine();
  const [script] =
    /(?<=src=")[^"]+\.js/.exec(await (await fetch(url)).text()) ??
    expect.fail('The page has no script');
  for (const path of [script, 'specifications.json.gz', 'code.json.gz']) {
    const response = await fetch(new URL(path, url));
    expect([response.status, (await response.arrayBuffer()).byteLength > 0], path).toEqual([
      200,
      true,
    ]);
  }
  expect(await stop()).toBe(0);
});
