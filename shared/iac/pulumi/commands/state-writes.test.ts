import { describe, expect, it } from 'vitest';
import { parsePreviewOutput } from './preview.ts';
import { line, recordedPreview, recording } from './pulumi.fixture.ts';

const file = 'pulumi-nodejs:dynamic:Resource';
const provider = 'pulumi:providers:pulumi-nodejs';

describe('a preview in which Pulumi counts no update', () => {
  it.each([
    [
      'new and removed options',
      'state-options',
      [
        `update ${file}::a resourceOptions.protect resourceOptions.retainOnDelete`,
        `update ${file}::b resourceOptions.customTimeouts resourceOptions.dependencies resourceOptions.ignoreChanges`,
      ],
    ],
    ['a move by an alias, and nothing for what depends on it', 'state-alias', [`none ${file}::c (was ${file}::a)`]],
    [
      'a move to another parent',
      'state-parent',
      [`update shop:index:Group$${file}::b (was ${file}::b) resourceOptions.parent`, 'create shop:index:Group::group'],
    ],
    ['another provider', 'state-provider', [`update ${file}::b resourceOptions.provider`, `create ${provider}::own`]],
    [
      'a new version of a default provider, and nothing for its resources',
      'state-provider-version',
      [`update ${provider}::default_1_1_0 (was ${provider}::default_1_0_0) version`],
    ],
    ['a rotated secret in an input and an output', 'state-secret', ['update output.key', `update ${file}::a note`]],
    [
      'a stack reference and the dependency on it, but not its default provider',
      'state-reference',
      [`update ${file}::b resourceOptions.dependencies`, 'read pulumi:pulumi:StackReference::organization/shop/base'],
    ],
  ])('shows %s', (_, name, expected) => {
    expect(parsePreviewOutput(recording(`${name}.ndjson`)).summary?.counts.get('update')).toBeUndefined();
    expect(recordedPreview(name).changes.map(line)).toEqual(expected);
  });

  it('shows the values of options without a `show` pattern', () => {
    expect(recordedPreview('state-options').changes.flatMap(({ shown }) => shown)).toEqual([
      { path: 'resourceOptions.protect', before: false, after: true },
      { path: 'resourceOptions.retainOnDelete', before: false, after: true },
      { path: 'resourceOptions.customTimeouts.delete', after: 300 },
      { path: 'resourceOptions.dependencies[0]', before: `urn:pulumi:dev::shop::${file}::a` },
      { path: 'resourceOptions.ignoreChanges[0]', after: 'mode' },
    ]);
  });

  it('marks a rotated secret as sensitive, and shows no form of it', () => {
    const { changes } = recordedPreview('state-secret', { show: ['*'] });
    expect(changes[1]?.withheld).toEqual([{ path: 'note', sensitive: true }]);
    expect(recording('state-secret.plan.json').toString()).toContain('"ciphertext": "v1:');
    expect(JSON.stringify(changes)).not.toMatch(/CANARY|v1:/);
  });
});
