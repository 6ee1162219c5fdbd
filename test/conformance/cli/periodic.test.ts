import { expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

it('check warns that it ignores the _PERIODIC section of a configuration', async () => {
  const folder = new Folder();
  try {
    folder.write(
      spec(
        'M',
        "Init == x = 0\nNext == x' = x\nStop == FALSE",
        'INIT Init\nNEXT Next\n_PERIODIC Stop\n',
      ),
    );
    const { code, out } = await folder.run(['check', 'M.tla', '--json']);
    expect([code, JSON.parse(out).warnings]).toEqual([
      0,
      ['M.cfg:3:11: _PERIODIC Stop is never evaluated'],
    ]);
  } finally {
    folder.remove();
  }
});
