import { describe, expect, it } from 'vitest';
import { stackTool, stackTools } from '../stack-tools.ts';
import { versionFault } from './version.ts';

describe('the version of a tool', () => {
  it.each([
    ['terraform', '1.5.0', undefined],
    ['terraform', '1.4.99', 'too-old'],
    ['terraform', '0.99.9', 'too-old'],
    ['terraform', '2.0.0', undefined],
    ['tofu', '1.6.0-rc1', undefined],
    ['tofu', '1.5.7', 'too-old'],
    ['pulumi', 'v3.229.0', undefined],
    ['pulumi', 'v3.228.9', 'too-old'],
    ['pulumi', 'unknown', 'unknown'],
    ['pulumi', undefined, 'unknown'],
  ] as const)('is validated: %s %s', (tool, version, fault) => {
    expect(versionFault(stackTool(tool), version, undefined)).toBe(fault);
  });

  it('must equal the pinned version', () => {
    expect(versionFault(stackTools.terraform, '1.11.4', '1.11.4')).toBeUndefined();
    expect(versionFault(stackTools.pulumi, 'v3.259.0', '3.259.0')).toBeUndefined();
    expect(versionFault(stackTools.terraform, '1.12.0', '1.11.4')).toBe('wrong');
    expect(versionFault(stackTools.terraform, '1.4.0', '1.4.0')).toBe('too-old');
  });
});
