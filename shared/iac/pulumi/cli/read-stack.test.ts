import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { CommandOutcome } from '../../../ports/command-outcome.ts';
import { failed, fakeToolRead, printed, recording, type ToolResponses } from '../../definition/drift-reader.fixture.ts';
import { readPulumi } from './read-stack.ts';

const version = ['pulumi version', printed('v3.259.0\n')] as const;
const line = { tool: 'pulumi', root: { path: 'infra', stack: 'dev', varFiles: [] } } as const;
const read = (answers: ToolResponses, resource?: string) => {
  const { request, calls } = fakeToolRead(line, [version, ...answers], {
    read: 'refresh',
    ...(resource === undefined ? {} : { resource }),
  });
  return { found: readPulumi(request), calls };
};
const down = readFileSync(
  join(import.meta.dirname, '../../../../test/recordings/pulumi/refresh-provider-down.ndjson'),
  'utf8',
);

/** The recorded refresh, reduced to one resource, the stack and a summary. */
function targeted(urn: string, end: 'same' | 'failed'): CommandOutcome {
  const lines = readFileSync(
    join(import.meta.dirname, '../../../../test/recordings/pulumi/refresh-clean.ndjson'),
    'utf8',
  )
    .trim()
    .split('\n');
  const events = lines.map((text) => JSON.parse(text) as Record<string, { metadata?: { urn?: string } }>);
  const of = events.filter((event) => (event['resourcePreEvent'] ?? event['resOutputsEvent'])?.metadata?.urn === urn);
  const emitted = end === 'same' ? of : of.filter((event) => event['resourcePreEvent'] !== undefined);
  const summary = {
    sequence: 9,
    timestamp: 1796005127,
    summaryEvent: {
      resourceChanges: end === 'same' ? { same: 1 } : {},
      ...(end === 'same' ? {} : { result: 'failed' }),
    },
  };
  const text = [...emitted, summary].map((event) => JSON.stringify(event)).join('\n');
  return end === 'same' ? printed(text) : failed('', text);
}

describe('reading a Pulumi stack', () => {
  it('streams a refresh of the line’s stack without a lock', async () => {
    const { found, calls } = read([['pulumi refresh', recording('pulumi/refresh-drift.ndjson')]]);
    const { records } = await found;
    expect(records.map(({ status }) => status).sort()).toEqual([
      'drifted',
      'drifted',
      'drifted',
      'in-sync',
      'in-sync',
      'missing',
    ]);
    expect(JSON.stringify(records)).not.toContain('CANARY');
    expect(calls).toHaveLength(2);
    expect(calls[1]).toEqual({
      line: 'pulumi refresh --preview-only --json --non-interactive --color never --stack dev',
      variables: expect.objectContaining({ PULUMI_ENABLE_STREAMING_JSON_PREVIEW: 'true' }),
    });
  });

  it('retries unread resources individually after a failed refresh', async () => {
    const whole = await read([['pulumi refresh', failed('', down)]]).found.catch((error: unknown) => error);
    const missed = (whole as { records: { address: string; status: string }[] }).records?.filter(
      ({ status }) => status === 'not-observed',
    );
    const [broken, ...others] = missed.map(({ address }) => address);
    expect(others.length).toBeGreaterThan(0);
    const one = (urn: string) =>
      `pulumi refresh --preview-only --json --non-interactive --color never --stack dev --target ${urn}`;
    const { found, calls } = read([
      ...others.map((urn): ToolResponses[number] => [one(urn), targeted(urn, 'same')]),
      [one(broken ?? ''), targeted(broken ?? '', 'failed')],
      ['pulumi refresh', failed('', down)],
    ]);
    const { records } = await found;
    expect(records.filter(({ status }) => status === 'not-observed').map(({ address }) => address)).toEqual([broken]);
    expect(calls.filter(({ line: output }) => output.includes('--target'))).toHaveLength(missed.length);
  });

  it('reads only the requested resource', async () => {
    const urn = 'urn:pulumi:dev::drift-demo::demo:index:Group::grp';
    const { found, calls } = read([['pulumi refresh', targeted(urn, 'same')]], urn);
    expect((await found).records.map(({ address, status }) => [address, status])).toEqual([[urn, 'in-sync']]);
    expect(calls.at(-1)?.line).toMatch(/--target urn:pulumi:dev::drift-demo::demo:index:Group::grp$/);
    const none = read([['pulumi refresh', targeted(urn, 'same')]], `${urn}2`);
    expect((await none.found).records).toEqual([
      expect.objectContaining({
        status: 'not-observed',
        unobserved: expect.objectContaining({ reason: 'not-reached' }),
      }),
    ]);
  });

  it('fails if the stack does not exist', async () => {
    const { found } = read([['pulumi refresh', failed("error: no stack named 'dev' found", '', 'exit 6')]]);
    await expect(found).rejects.toMatchObject({
      code: 'no-drift-read',
      message: expect.stringContaining('stack dev was not found'),
    });
  });

  it.each([
    [
      'a wrong passphrase',
      'error: getting stack configuration: get stack secrets manager: incorrect passphrase',
      'PULUMI_CONFIG_PASSPHRASE',
    ],
    ['something else', 'error: CANARY-in-clear', 'run `pulumi refresh --preview-only --stack dev` in infra'],
  ])('explains %s without quoting Pulumi', async (_, stderr, says) => {
    const { records } = await read([['pulumi refresh', failed(stderr)]]).found;
    expect(records[0]?.unobserved).toEqual({ reason: 'read-failed', detail: expect.stringContaining(says) });
    expect(JSON.stringify(records)).not.toContain('CANARY');
  });

  it('observes nothing if Pulumi is too old to stream', async () => {
    const { request } = fakeToolRead(line, [['pulumi version', printed('v3.228.0')]], { read: 'refresh' });
    expect((await readPulumi(request)).unread).toContain('3.229.0 or newer');
  });
});
