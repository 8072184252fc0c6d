import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { testSession } from '../session/session.fixture.ts';
import { withMinistack } from './ministack.ts';

it('starts MiniStack on loopback only, without the caller’s credential variables [SEC-217]', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-trial-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'ministack'), '#!/bin/sh\n/usr/bin/env > "$HOME/variables"\nexit 3\n', { mode: 0o755 });
  const session = testSession({}, { environment: { PATH: folder, HOME: folder, AWS_SECRET_ACCESS_KEY: 'canary' } });
  await expect(withMinistack(session, vi.fn())).rejects.toThrow('exited with 3');
  const variables = readFileSync(join(folder, 'variables'), 'utf8');
  expect(variables.split('\n')).toEqual(
    expect.arrayContaining(['BIND_HOST=127.0.0.1', 'SFTP_ENABLED=0', 'IOT_MTLS_ENABLED=0']),
  );
  expect(variables).not.toContain('canary');
});
