/** A kind of job that knows nothing of stacks needs only a driver and its line in the registry. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import type { JobWork } from '../../shared/model/iac/tool-work.ts';
import { pathInSource } from './checkout/source.ts';
import { ToolFailed } from './diagnostics/tool-failed.ts';
import type { JobDriver } from './driver/driver.ts';
import { drivers } from './drivers.ts';
import { openJobFixture } from './job.fixture.ts';
import { isSuccess } from './process/run-tool.ts';

interface ScriptWork extends JobWork {
  readonly script: string;
}

const scriptResult = z.object({ did: z.literal('ran'), lines: z.number() });

const scriptJob: JobDriver<ScriptWork> = {
  async run({ work, source, checkOut, runIn, log }): Promise<z.infer<typeof scriptResult>> {
    await checkOut();
    const run = runIn(pathInSource(source, source, work.root.path, 'folder'));
    const end = await run({ program: 'sh', args: [work.script] });
    const printed = end.end === 'exited' ? end.stdout.toString('utf8').trim() : '';
    log.append(printed);
    if (!isSuccess(end)) throw new ToolFailed({ cause: 'apply-failed', message: 'The script failed.' });
    return { did: 'ran', lines: printed.split('\n').length };
  },
};

beforeAll(() => void Object.assign(drivers, { script: scriptJob }));
afterAll(() => void Reflect.deleteProperty(drivers, 'script'));

async function runScript(text: string, tool = 'script') {
  const jobs = openJobFixture();
  const work: ScriptWork = {
    format: 1,
    tool,
    do: 'run',
    script: 'job.sh',
    root: { path: 'app' },
    source: await jobs.source({ 'app/job.sh': text, 'app/note.txt': 'from the commit\n' }),
    variables: {},
    secretVariables: [],
    environment: { TOKEN: 'CANARY-token-1' },
    mask: ['CANARY-token-1'],
    timeoutMs: 60_000,
  };
  const ended = await jobs.advance(work, scriptResult);
  const outcome = 'outcome' in ended ? ended.outcome : ended;
  expect(jobs.leftBehind()).toEqual([]);
  expect(JSON.stringify(outcome)).not.toContain('CANARY');
  return outcome;
}

test('a new driver runs on the commit, and returns its own result with masked output', async () => {
  const outcome = await runScript('cat note.txt; echo "token $TOKEN"');
  expect(outcome).toMatchObject({
    did: 'ran',
    lines: 2,
    toolOutput: expect.stringMatching(/^from the commit\ntoken \S/),
  });
});

test('its failure reaches the worker with the output', async () => {
  const outcome = await runScript('echo "refused $TOKEN"; exit 3');
  expect(outcome).toMatchObject({
    did: 'failed',
    cause: 'apply-failed',
    toolOutput: expect.stringContaining('refused'),
  });
});

test('a tool without a driver fails the job', async () => {
  expect(await runScript('', 'other')).toMatchObject({ did: 'failed', cause: 'tool-missing' });
});
