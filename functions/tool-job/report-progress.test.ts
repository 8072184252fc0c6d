import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { stackResult } from '../../shared/iac/jobs/outcome-codec.ts';
import type { CommandWork } from '../../shared/model/iac/command-work.ts';
import { type JobProgress, progressLimits } from '../../shared/model/iac/job-progress.ts';
import { type JobFixture, openJobFixture } from './job.fixture.ts';
import { reportProgress } from './report-progress.ts';

describe('the reports of a job', () => {
  function reporting(text: () => string, send: () => Promise<void> = async () => undefined) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const sent = vi.fn(send);
    return { sent, end: reportProgress({ read: () => ({ output: { text: text(), isCut: false } }), send: sent }) };
  }

  test('are none if it ends quickly', async () => {
    const { sent, end } = reporting(() => 'a\n');
    await vi.advanceTimersByTimeAsync(2900);
    end();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(sent).not.toHaveBeenCalled();
  });

  test('are about 200 in 50 minutes of constant output', async () => {
    let count = 0;
    const { sent } = reporting(() => `${count++}\n`);
    await vi.advanceTimersByTimeAsync(50 * 60_000);
    expect(sent.mock.calls.length).toBeGreaterThan(150);
    expect(sent.mock.calls.length).toBeLessThan(230);
  });

  test('repeat one that failed, and no other', async () => {
    const { sent } = reporting(() => 'a\n');
    sent.mockRejectedValueOnce(new Error('no bucket'));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(sent).toHaveBeenCalledTimes(2);
  });
});

/** Runs a script in which `pause <text>` waits until a report shows that text. Returns the output of every report. */
async function running(script: string, more: Partial<CommandWork> = {}, prepare?: (jobs: JobFixture) => void) {
  const jobs = openJobFixture({ times: { progressMs: 5 } });
  prepare?.(jobs);
  const pauses = [...script.matchAll(/pause (\w+)/g)].map(([, text]) => text as string);
  const work: CommandWork = {
    ...{ format: 1, tool: 'command', do: 'run', root: { path: '.' }, variables: {}, secretVariables: [] },
    ...{ environment: {}, outputs: {}, mask: [], timeoutMs: 600_000, ...more },
    source: await jobs.source({
      script: `pause() { until [ -e ${jobs.folder}/$1 ]; do sleep 0.01; done; }\n${script}`,
    }),
    command: { text: 'sh script', environment: {} },
  };
  let all = async (): Promise<JobProgress[]> => [];
  const outcome = await jobs.run(work, stackResult, async ({ reports }) => {
    all = reports;
    for (const text of pauses) {
      await expect.poll(async () => (await reports()).at(-1)?.output.text).toContain(text);
      writeFileSync(join(jobs.folder, text), '');
    }
  });
  expect(outcome.did, outcome.toolOutput).toBe('applied');
  return { outcome, shown: (await all()).map(({ output }) => output.text) };
}

test('a secret that is split across chunks, streams and reports stays masked [SEC-1040]', async () => {
  const { shown } = await running(
    `printf 'token CANA'; echo one >&2; pause one
     printf 'RY-split-in-two\\n'; printf 'two\\nZQXJ\\nKVWY\\n'; pause two
     printf 'QQZX\\nthree\\n'; pause three`,
    { mask: ['CANARY-split-in-two', 'ZQXJ\nKVWY\nQQZX'] },
  );
  expect(shown.join('')).not.toMatch(/CANA|RY-|ZQXJ|KVWY|QQZX/);
  expect(shown.at(-1)).toBe('$ sh script\none\ntoken [REDACTED]\ntwo\n[REDACTED]\nthree\n');
});

test('a command with a sensitive output shows nothing before it ends [SEC-1071]', async () => {
  const { shown, outcome } = await running(
    'echo made CANARY-late; sleep 0.1; pause sensitive; echo key=CANARY-late > "$LOCKKEEPER_OUTPUT"',
    { outputs: { key: { sensitive: true } } },
  );
  expect(shown).toEqual(['This command has sensitive outputs, so its output appears when it ends.\n']);
  expect(outcome.toolOutput).toContain('made [REDACTED]');
});

test('a flood of output is reported by its end', async () => {
  const { shown } = await running('seq 200000; head -c 900000 /dev/zero | tr "\\0" x; echo; echo last; pause last');
  expect(Math.max(...shown.map(({ length }) => length))).toBeLessThanOrEqual(progressLimits.sentOutput);
});

test('reports go on after one whose response was lost', async () => {
  const { shown } = await running('echo one; pause one; echo two; pause two', {}, ({ objects }) => {
    const { put } = objects;
    let isLost = false;
    objects.put = async (key, ...rest) => {
      const result = await put(key, ...rest);
      if (isLost || !key.endsWith('/progress')) return result;
      isLost = true;
      throw new Error('no response');
    };
  });
  expect(shown.at(-1)).toContain('one\ntwo\n');
});
