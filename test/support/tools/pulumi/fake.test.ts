import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { splitJsonValues } from '../../../../shared/iac/pulumi/commands/json-splitter.ts';
import { recording } from '../../../../shared/iac/pulumi/commands/pulumi.fixture.ts';
import { isMap, type Json } from '../../../../shared/json/json-value.ts';
import { inThisProcess } from './in-this-process.ts';
import { openBackend } from './stack.ts';

/**
 * All key paths in the output, such as `resourcePreEvent.metadata.new.urn`, excluding user-defined keys. An old state counts as a new one,
 * since both have one type.
 */
function placesIn(value: Json, at = '', found = new Set<string>()): Set<string> {
  if (Array.isArray(value)) for (const one of value) placesIn(one, `${at}[]`, found);
  else if (isMap(value) && !/\.(?:inputs|outputs|config|resourceChanges|changeSummary|resourcePlans|state)$/.test(at))
    for (const [key, held] of Object.entries(value)) {
      const place = `${at}.${key.replace(/^old(?=State$|$)/, 'new')}`;
      placesIn(held, place, found.add(place));
    }
  return found;
}

const recorded = new Set(
  [
    'preview-replace.ndjson',
    'refresh-drift.ndjson',
    'refresh-provider-down.ndjson',
    'preview-replace.json',
    'up.json',
    'up.ndjson',
    'state-options.json',
    'state-options.ndjson',
    'state-reference.json',
    'state-reference.ndjson',
    'up-violates-plan.ndjson',
  ].flatMap((name) => splitJsonValues(recording(name)).flatMap((value) => [...placesIn(value)])),
);

describe('the fake Pulumi', () => {
  it('emits only fields that the recordings contain, in every output format', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-pulumi-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const states = join(folder, 'backend');
    mkdirSync(states);
    openBackend(states).write('dev', { resources: [], outputs: {}, pending: [] });
    const program = (size: number) =>
      JSON.stringify({
        name: 'shop',
        runtime: 'yaml',
        resources: {
          a: { type: 'aws:s3/bucket:Bucket', properties: { key: size, size } },
          b: { type: 'aws:s3/bucket:Bucket', options: { protect: size > 1, retainOnDelete: size > 1 } },
          c: { type: 'aws:s3/bucket:Bucket', get: { id: 'c' } },
        },
        outputs: { size },
      });
    const run = inThisProcess({ folder, environment: { PULUMI_BACKEND_URL: pathToFileURL(states).href }, calls: [] });
    const streaming = { PULUMI_ENABLE_STREAMING_JSON_PREVIEW: 'true' };
    const written: string[] = [];
    for (const size of [1, 2]) {
      writeFileSync(join(folder, 'Pulumi.yaml'), program(size));
      for (const [args, environment] of [
        [['preview', '--json', '--stack', 'dev'], streaming],
        [['preview', '--json', '--stack', 'dev', '--show-sames', '--show-replacement-steps'], {}],
        [['up', '--yes', '--json', '--stack', 'dev'], size === 1 ? {} : streaming],
        [['refresh', '--preview-only', '--json', '--stack', 'dev'], streaming],
      ] as const) {
        const end = await run({ program: 'pulumi', args, environment });
        if (end.end === 'exited') written.push(...splitJsonValues(end.stdout).flatMap((value) => [...placesIn(value)]));
      }
    }
    writeFileSync(join(states, 'mischief.json'), JSON.stringify({ fails: { 'preview:a': 'it fails' } }));
    writeFileSync(join(folder, 'Pulumi.yaml'), program(3));
    const failed = await run({
      program: 'pulumi',
      args: ['preview', '--json', '--stack', 'dev'],
      environment: streaming,
    });
    if (failed.end === 'exited')
      written.push(...splitJsonValues(failed.stdout).flatMap((value) => [...placesIn(value)]));
    expect(written.length).toBeGreaterThan(200);
    expect([...new Set(written)].filter((place) => !recorded.has(place))).toEqual([]);
  });
});
