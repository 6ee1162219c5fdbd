/** The page of `lockstep explore` in a real browser, as someone would use it. */
import type { Page } from 'playwright-core';
import { afterAll, describe, expect, it } from 'vitest';
import { Folder } from '../cli/support.ts';
import { tracedRun } from '../runner/validate/traced-run.ts';
import { drop, Explorer } from './browser.ts';

const TICK = `---- MODULE Tick ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Up == x < 3 /\\ x' = x + 1
Reset == x = 3 /\\ x' = 0
Next == Up \\/ Reset
Small == x < 3
====
`;
const CONFIG = 'INIT Init\nNEXT Next\nINVARIANT Small\n';

const folder = new Folder();
folder.write({ 'Tick.tla': TICK, 'Tick.cfg': CONFIG });
const explorer = new Explorer(folder.path, 'Tick.tla');
afterAll(async () => {
  await explorer.close();
  folder.remove();
});

/** s1 is elected in term 1. */
const ELECTION = '0.0.0.2.1.2.3.4.5.4';

const rows = (page: Page) => page.locator('.events li');
/** Finds a step's button by its label in the path. */
const step = (page: Page, name: string) =>
  page.getByRole('button', {
    name: `take ${name.replace('(', ' ').replace(')', '')}`,
    exact: true,
  });
/** The texts of one row of entries, with one text for each server. */
const entries = (page: Page, row: number) =>
  page.locator('.board [data-kind=entry]').nth(row).locator('td').allTextContents();
/** Everything that the panels show. */
const shown = async (page: Page): Promise<string> =>
  String(await page.locator('.panels').textContent()).replace(/\s+/g, ' ');

describe('a path', () => {
  it('stepping back and taking another step forks the path, and the old branch can be restored', async (ctx) => {
    const page = await explorer.open(ctx, '#raft/replication');
    await step(page, 'Timeout(s1)').click();
    await step(page, 'UpdateTerm(s2, 1)').click();
    await expect
      .poll(() => rows(page).allTextContents())
      .toEqual([
        expect.stringContaining('Initial'),
        expect.stringContaining('Timeout(s1)'),
        expect.stringContaining('UpdateTerm(s2, 1)'),
      ]);
    await page.getByRole('button', { name: 'Step back' }).click();
    await step(page, 'UpdateTerm(s3, 1)').click();
    await expect.poll(() => rows(page).last().textContent()).toContain('UpdateTerm(s3, 1)');
    await page.locator('.forks button').click();
    await expect.poll(() => rows(page).last().textContent()).toContain('UpdateTerm(s2, 1)');
  });

  it("opening a copy of the explorer's URL in another page shows the same steps and state", async (ctx) => {
    const page = await explorer.open(ctx, '#raft/replication');
    await page.getByRole('button', { name: 'Walk' }).click();
    await expect.poll(() => rows(page).count()).toBe(11);
    await page.getByRole('button', { name: 'Step back' }).click();
    await expect.poll(() => page.locator('[aria-current=step]').textContent()).toMatch(/^9/);
    const other = await explorer.open(ctx, new URL(page.url()).hash);
    await expect.poll(() => shown(other)).toBe(await shown(page));
    expect(await other.getByRole('alert').count()).toBe(0);
    const stale = await explorer.open(
      ctx,
      new URL(page.url()).hash.replace(/state=\w+/, 'state=0123456789abcdef'),
    );
    expect(await stale.getByRole('alert').textContent()).toContain(
      'the specification has changed since',
    );
  });

  it('keyboard shortcuts take steps, move along the path and open the help', async (ctx) => {
    const page = await explorer.open(ctx);
    await page.keyboard.press('j');
    await page.keyboard.press('Enter');
    await expect.poll(() => rows(page).count()).toBe(2);
    await page.keyboard.press('h');
    await expect.poll(() => page.locator('[aria-current=step]').textContent()).toContain('Initial');
    await page.keyboard.press('l');
    await expect.poll(() => page.locator('[aria-current=step]').textContent()).toContain('Up');
    await page.keyboard.press('?');
    await expect
      .poll(() => page.getByRole('dialog', { name: 'Keyboard shortcuts' }).isVisible())
      .toBe(true);
    await page.keyboard.press('Escape');
    await expect.poll(() => page.getByRole('dialog').count()).toBe(0);
  });

  it("the browser's Back button undoes a step", async (ctx) => {
    const page = await explorer.open(ctx, '#raft/replication');
    await step(page, 'Timeout(s1)').click();
    await expect.poll(() => page.locator('.player output').textContent()).toContain('1 of 1');
    await step(page, 'UpdateTerm(s2, 1)').click();
    await expect.poll(() => page.locator('.player output').textContent()).toContain('2 of 2');
    await page.goBack();
    await expect.poll(() => page.locator('.player output').textContent()).toContain('1 of 1');
    expect(await page.locator('.board thead th').first().textContent()).toContain('candidate');
  });

  it('Play runs the path to its end, and the slider jumps to a step', async (ctx) => {
    const page = await explorer.open(ctx, `#raft/replication?path=${ELECTION}&at=0`);
    await page.getByRole('button', { name: 'Play' }).click();
    await expect.poll(() => page.locator('.player output').textContent()).toContain('9 of 9');
    expect(await page.locator('.marks li').allTextContents()).toEqual([
      expect.stringContaining('s1 leads term 1'),
    ]);
    await page.getByRole('slider', { name: 'Step' }).fill('2');
    await expect.poll(() => page.locator('.player output').textContent()).toContain('2 of 9');
  });
});

describe('the logs', () => {
  it('the diagram shows log entry 2 in the same row for two servers, even if one has compacted entry 1', async (ctx) => {
    const page = await explorer.open(ctx, '#raft/snapshots');
    await page.keyboard.press('/');
    await page
      .getByRole('textbox')
      .fill('snapshot[s1].lastIncludedIndex = 1 /\\ Len(log[s1]) = 1 /\\ Len(log[s2]) = 2');
    await page.getByRole('button', { name: 'Search', exact: true }).last().click();
    await expect.poll(async () => (await entries(page, 0))[0]).toBe('snapshot ');
    const [first, second] = (await entries(page, 1)).map((text) => text.replace(' decided', ''));
    expect([first, second]).toEqual([expect.stringContaining('term'), first]);
  });

  it("when the explorer shows the source of the action that was just taken, none of the action's guards is marked as false", async (ctx) => {
    const taken = await explorer.open(ctx, `#raft/replication?path=${ELECTION}`);
    await taken.locator('.listing [data-guard=holds]').first().waitFor();
    expect(await taken.locator('.listing [data-guard=fails]').count()).toBe(0);
  });
});

it('on a laptop, the specification and the code are side by side on the first screen, and no line is cut off', async (ctx) => {
  const page = await explorer.open(ctx, `#raft/replication?path=${ELECTION}`, {
    viewport: { width: 1400, height: 900 },
  });
  for (const side of [0, 1]) {
    const listing = page.locator('.listing > .scroll').nth(side);
    const box = await listing.boundingBox();
    expect(box?.width).toBeGreaterThan(650);
    expect(box?.y).toBeLessThan(600);
    expect(await listing.evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0);
  }
});

describe('a failure', () => {
  it("a violation's description is the largest text on the page, and sits above the highlighted servers", async (ctx) => {
    const page = await explorer.open(ctx, '#story/figure-8/end');
    const headline = page.locator('.failure h2');
    expect(await headline.textContent()).toBe(
      'The committed entry v1 is gone from s3, and the leader s2 lacks it',
    );
    const largest = await page.evaluate(`[...document.querySelectorAll('body *')]
      .reduce((a, b) => (parseFloat(getComputedStyle(b).fontSize) > parseFloat(getComputedStyle(a).fontSize) ? b : a)).textContent`);
    expect(largest).toBe(await headline.textContent());
    expect(await page.locator('.board thead th').allTextContents()).toEqual([
      's1 old leader',
      's2 leader',
      's3 follower',
    ]);
    expect(await page.locator('[data-mark=involved] b').allTextContents()).toEqual(['s2', 's3']);
    expect(await entries(page, 0)).toEqual(['v1 term 1 decided', 'v2 term 2', 'v2 term 2']);
    expect(await entries(page, 1)).toEqual(['', 'v1 term 1 missing', 'v1 term 1 lost']);
    const [top, board] = await Promise.all([
      headline.boundingBox(),
      page.locator('.board').boundingBox(),
    ]);
    expect(await page.locator('.flight').count()).toBe(0);
    await page.getByRole('button', { name: /^show \d+ messages$/ }).click();
    await expect.poll(() => page.locator('.flight').count()).toBeGreaterThan(0);
    expect(top?.y).toBeLessThan(board?.y ?? 0);
    await page.keyboard.press('g');
    await expect
      .poll(() => page.locator('.failure, [data-mark=involved], [data-mark=lost]').count())
      .toBe(0);
  });

  it('a differing step that has not been taken is called the next step, and has no number', async (ctx) => {
    const story = await explorer.open(ctx, '#story/figure-8');
    await story.getByRole('slider').fill('25');
    await expect.poll(() => story.url()).toContain('at=25');
    const page = await explorer.open(ctx, new URL(story.url()).hash.replace('&story=figure-8', ''));
    expect(await page.locator('.cause').textContent()).toMatch(
      /^Likely cause, in the next step: AdvanceCommitIndex/,
    );
    expect(await page.locator('.refusal h3').textContent()).toMatch(/^The next step is the first/);
    expect(await page.locator('.why li').last().textContent()).toMatch(/^nextAdvanceCommitIndex/);
  });

  it('two leaders of the same term are both drawn as leaders and marked as conflicting', async (ctx) => {
    const page = await explorer.open(ctx, '#raft/VolatileVote_bug?path=0.0.0.0.1.4.5.6.3.4.5');
    expect(await page.locator('[data-leads=true][data-mark=involved]').allTextContents()).toEqual([
      's1 leader',
      's2 leader',
    ]);
  });

  it("a link to an older version of the guided story of Raft's Figure 8 still shows the violation, without the story's captions", async (ctx) => {
    const steps = '0.0.0.0.0.3.1.3.4.5.6.5.4.0.0.1.3.6.7.6.0.0.9.10.11.9.11.1.7.8.9.14.16';
    const page = await explorer.open(ctx, `#raft/Figure8_bug/R16?path=${steps}&story=figure-8`);
    expect(await page.locator('.failure h2').textContent()).toBe(
      's1 committed the entry at index 1, although s2 had won term 4 without it',
    );
    expect(await page.locator('.story, .notice').count()).toBe(0);
  });
});

describe('a message in flight', () => {
  it('a message in flight can be dropped, duplicated and delivered', async (ctx) => {
    const page = await explorer.open(ctx, '#raft/replication');
    const flying = page.locator('.stage .flight');
    const labels = () => page.locator('.stage .flight .for-readers').allTextContents();
    await step(page, 'Timeout(s1)').click();
    await expect.poll(() => flying.count()).toBe(2);
    await page.getByRole('button', { name: 'RequestVoteRequest from s1 to s3' }).click();
    await page.getByRole('button', { name: 'Drop', exact: true }).click();
    await expect.poll(() => flying.count()).toBe(1);
    await page.getByRole('button', { name: 'RequestVoteRequest from s1 to s2' }).click();
    await page.getByRole('button', { name: 'Duplicate', exact: true }).click();
    await expect.poll(labels).toEqual(['RequestVoteRequest from s1 to s2, 2 copies']);
    await page
      .locator('.handling')
      .getByRole('button', { name: 'UpdateTerm', exact: true })
      .click();
    await page.getByRole('button', { name: 'Deliver', exact: true }).click();
    await expect
      .poll(() => rows(page).last().textContent())
      .toContain('HandleRequestVoteRequest(s2, s1)');
    await expect
      .poll(async () => (await labels()).sort())
      .toEqual(['RequestVoteRequest from s1 to s2', 'RequestVoteResponse from s2 to s1']);
  });
});

describe('a search', () => {
  it("the explorer's search dialog finds a path to a state that violates an invariant", async (ctx) => {
    const page = await explorer.open(ctx);
    await page.keyboard.press('/');
    await page.getByRole('textbox').fill('x = unknown');
    await page.getByRole('button', { name: 'Search', exact: true }).last().click();
    await expect.poll(() => page.locator('dialog .bad').textContent()).toMatch(/line 1/);
    await page.getByLabel('A violated invariant').check();
    await page.getByRole('button', { name: 'Search', exact: true }).last().click();
    await expect.poll(() => rows(page).count()).toBe(4);
    expect(await page.locator('.properties').textContent()).toContain('Small is violated');
  });
});

describe('dropped files', () => {
  const states = [0, 1, 2];
  const traces = {
    'a.itf.json': JSON.stringify({ vars: ['x'], states: states.map((x) => ({ x })) }),
    'tlc.txt': states
      .map(
        (x) =>
          `State ${x + 1}: <${x === 0 ? 'Initial predicate' : 'Up line 5, col 7 to line 5, col 25 of module Tick'}>\nx = ${x}\n`,
      )
      .join('\n'),
    'tlc.json': JSON.stringify({
      counterexample: { state: states.map((x) => [x + 1, { x }]), action: [] },
    }),
  };

  it.for(Object.entries(traces))(
    'dragging the trace file %s onto the page loads its steps',
    async ([name, text], ctx) => {
      const page = await explorer.open(ctx);
      await drop(page, { name, text });
      await expect.poll(() => rows(page).count()).toBe(states.length);
      await page.getByRole('button', { name: 'To the end' }).click();
      await expect.poll(() => page.locator('.variable').textContent()).toContain('1 → 2');
    },
  );

  it('cluster logs dragged onto the page are validated, and open at the first rejected line', async (ctx) => {
    const logs = [...(await tracedRun({ protocol: 'raft', seed: 1, steps: 300 }))].map(
      ([name, lines]) => ({
        name: `${name}.ndjson`,
        text: lines.join('\n'),
      }),
    );
    const page = await explorer.open(ctx, '');
    await drop(page, ...logs);
    await expect
      .poll(() => page.getByRole('alert').textContent())
      .toMatch(/explains all [\d,]+ lines/);
    await page.getByRole('button', { name: 'Step forward' }).click();
    await expect.poll(() => page.locator('[aria-current=step]').textContent()).toContain('Restart');
    const broken = logs.map(({ name, text }) => ({
      name,
      text: text.replace('"state":"Leader"', '"state":"Follower"'),
    }));
    await drop(page, ...broken);
    await expect
      .poll(() => page.getByRole('alert').textContent())
      .toMatch(/n\d\.ndjson:\d+: the specification and the log disagree on state/);
    expect(await page.locator('.steps').textContent()).toContain(
      'the log has "Follower", the specification "Leader"',
    );
    const link = new URL(page.url()).hash;
    const other = await explorer.open(ctx, link);
    await expect
      .poll(() => other.getByRole('alert').textContent())
      .toContain('drop n1.ndjson, n2.ndjson, n3.ndjson');
  });

  it('dragging a truncated trace file onto the page shows an error', async (ctx) => {
    const page = await explorer.open(ctx);
    await drop(page, { name: 'broken.itf.json', text: '{"vars": ["x"], "states": [{"x": ' });
    await expect
      .poll(() => page.getByRole('alert').textContent())
      .toMatch(/broken\.itf\.json.*ends/);
  });

  it('the `lockstep explore` command that a failed check prints opens the counterexample in the browser', async (ctx) => {
    const { out } = await folder.run(['check', 'Tick.tla']);
    const [, words = ''] = /^See it +lockstep explore (.*) --open$/m.exec(out) ?? [];
    const shown = new Explorer(folder.path, ...words.split(' '));
    const page = await shown.open(ctx);
    await expect.poll(() => rows(page).allTextContents()).toHaveLength(4);
    expect(await page.locator('.panels').textContent()).toContain('Small is violated');
    await shown.close();
  });

  it('a specification dragged onto the page is embedded in the URL, so the link works in another browser', async (ctx) => {
    const page = await explorer.open(ctx, '');
    await drop(
      page,
      { name: 'Other.tla', text: TICK.replace('Tick', 'Other') },
      { name: 'Other.cfg', text: CONFIG },
    );
    await step(page, 'Up').click();
    await expect.poll(() => page.locator('[aria-current=step]').textContent()).toContain('Up');
    const other = await explorer.open(ctx, new URL(page.url()).hash);
    expect(await other.locator('h1').textContent()).toBe('Other');
    await expect.poll(() => shown(other)).toBe(await shown(page));
  });
});

describe('the playground', () => {
  it('the playground checks a typed specification and opens its counterexample', async (ctx) => {
    const page = await explorer.open(ctx, '#check');
    const run = page.getByRole('button', { name: 'Check', exact: true });
    await run.click();
    await expect
      .poll(() => page.locator('.verdict').textContent())
      .toContain('Alone does not hold after 4 steps, on a shortest path.');
    expect(await page.locator('.verdict').textContent()).toContain(
      'Bounds: noneAudited: 6 states and the counterexample, by a second interpreterStates: 9 distinct, 13 generated, depth 5',
    );
    await page.getByRole('textbox', { name: 'Module' }).fill(TICK.replace('x = 0', 'x = y'));
    await page.getByRole('textbox', { name: 'Configuration' }).fill(CONFIG);
    await run.click();
    await expect
      .poll(() => page.locator('.verdict').textContent())
      .toMatch(/Tick\.tla:4:13: .*y.*\n4 \| Init == x = y\n {16}\^/);
    await page.getByRole('textbox', { name: 'Module' }).fill(TICK);
    await run.click();
    await expect
      .poll(() => page.locator('.verdict').textContent())
      .toContain('Small does not hold after 3 steps');
    await page.getByRole('button', { name: 'See how it happens' }).click();
    await expect.poll(() => rows(page).count()).toBe(4);
  });
});

it('no page threw an uncaught error in the earlier tests', () => {
  expect(explorer.complaints).toEqual([]);
});
