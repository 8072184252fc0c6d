import { describe, expect, it } from 'vitest';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { appEvents, appPermissions } from '../../../../shared/platform/github/client/app-permissions.ts';
import { policyOf } from '../../../../shared/policy/policy.ts';
import { deploymentFindings, deploymentFindingsInCi } from './github-deployments.ts';

const policyWith = (asked: boolean): Policy =>
  policyOf({ version: 1, environments: { staging: { github_deployments: asked } } });
const granting = (deployments: string, login = 'acme') => ({
  slug: 'lockkeeper',
  account: { login },
  permissions: { ...appPermissions, deployments },
  events: [...appEvents],
});
const [reads, writes] = [granting('read'), granting('write')];

describe('doctor and GitHub deployments', () => {
  it('asks nothing of an App or a CI job unless the policy opts in', () => {
    for (const policy of [undefined, policyWith(false)])
      expect([...deploymentFindings(policy, reads, [reads]), ...deploymentFindingsInCi(policy)]).toEqual([]);
  });

  it.each([
    [reads, [reads], false, 'set Deployments to read and write'],
    [writes, [reads], false, 'accept the new permissions'],
    [writes, [writes, granting('read', 'other')], true, 'not accepted by other'],
    [writes, [writes], true, 'recorded for staging'],
  ])('says who must grant write access (%#)', (app, installations, ok, text) => {
    const [finding] = deploymentFindings(policyWith(true), app, installations);
    expect(finding?.ok).toBe(ok);
    expect(JSON.stringify(finding)).toContain(text);
  });

  it('warns that CI records none', () => {
    expect(deploymentFindingsInCi(policyWith(true))).toMatchObject([
      { ok: true, says: expect.stringContaining('needs an installation') },
    ]);
  });
});
