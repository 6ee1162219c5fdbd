/** A class with state, bound as a live system. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { liveBinding } from 'lockstep-consensus/live';
import { expectLockstep } from 'lockstep-consensus/vitest';

class Switch {
  isOn = false;

  async flip(): Promise<void> {
    this.isOn = !this.isOn;
  }
}

const root = mkdtempSync(join(tmpdir(), 'lockstep-live-'));
try {
  writeFileSync(
    join(root, 'Switch.tla'),
    "---- MODULE Switch ----\nVARIABLE isOn\nInit == isOn = FALSE\nFlip == isOn' = ~isOn\nNext == Flip\n====\n",
  );
  writeFileSync(join(root, 'Switch.cfg'), 'INIT Init\nNEXT Next\n');
  const binding = liveBinding({ spec: 'Switch.tla', create: () => new Switch(), act: (s) => s.flip(), read: ({ isOn }) => ({ isOn }) });
  assert.equal((await expectLockstep(binding, { root })).states, 2);
} finally {
  rmSync(root, { recursive: true });
}
