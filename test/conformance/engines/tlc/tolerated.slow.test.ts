/** What a real TLC passes, although the embedded engine refuses it. */
import { join } from 'node:path';
import { expect, it, onTestFinished, type TestContext } from 'vitest';
import type { Answer } from '../../../../conformance/engines/engine.ts';
import { counters } from '../../checker/explore/symmetric-counters.ts';
import { Folder } from '../../cli/support.ts';
import { realTlc } from '../real.ts';

async function answerTo(ctx: TestContext, definitions: string, lines: string): Promise<Answer> {
  const tlc = await realTlc(ctx);
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const [body, cfg] = counters(definitions, lines);
  folder.write({ 'M.tla': `---- MODULE M ----\n${body}\n====\n`, 'M.cfg': cfg });
  const spec = join(folder.path, 'M.tla');
  return tlc.check({ spec, config: join(folder.path, 'M.cfg'), libraries: [] });
}

it('a false SYMMETRY is refused after TLC has passed it', async (ctx) => {
  const { verdict, error } = await answerTo(ctx, 'Next == Count\nP == x[Last] < 3', 'CONSTRAINT P');
  expect(verdict).toBe('error');
  expect(error?.message).toMatch(/^SYMMETRY Sym does not hold for .*the constraint P/);
});

it("TLC's warning about an EXCEPT is an error until the configuration accepts it", async (ctx) => {
  const definitions = "Idle == x' = [x EXCEPT ![0] = 1]\nNext == Count \\/ Idle";
  const line = '\\* accept outside: Idle';
  expect((await answerTo(ctx, definitions, '')).error?.render()).toContain(line);
  expect((await answerTo(ctx, definitions, line)).verdict).toBe('ok');
});
