import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { handledEvents } from '../../../functions/github-webhook/parse-event.ts';
import { awsTiming } from '../../../infra/constructs/timing.ts';
import { stackRoles } from '../../../infra/constructs/tool-projects.ts';
import { synthesizeTemplate } from '../../../infra/template.ts';
import { stackTool } from '../../../shared/iac/stack-tools.ts';
import {
  type Access,
  appEvents,
  appPermissions,
  covers,
  deploymentsAccess,
} from '../../../shared/platform/github/client/app-permissions.ts';
import { ofType } from '../../support/template/reading.ts';

const root = join(import.meta.dirname, '../../..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');
const page = read('docs/guides/deploy.md') + read('docs/reference/installation.md');
const template = synthesizeTemplate({ timing: awsTiming });
const withConsole = synthesizeTemplate({ timing: awsTiming, console: true });

/** Required permission by route. docs.github.com/rest/authentication/permissions-required-for-github-apps */
const needed: Readonly<Record<string, readonly [string, Access] | 'the app itself' | 'a person’s token'>> = {
  'GET /commits/{commit}/check-runs': ['checks', 'read'],
  'GET /commits/{commit}/check-suites': ['checks', 'read'],
  'GET /commits/{commit}/statuses': ['statuses', 'read'],
  'GET /deployments': ['deployments', 'read'],
  'POST /deployments': ['deployments', 'write'],
  'GET /deployments/{id}/statuses': ['deployments', 'read'],
  'POST /deployments/{id}/statuses': ['deployments', 'write'],
  'POST /check-runs': ['checks', 'write'],
  'PATCH /check-runs/{id}': ['checks', 'write'],
  'GET /commits/{commit}/pulls': ['pull_requests', 'read'],
  'GET /pulls': ['pull_requests', 'read'],
  'GET /pulls/{number}': ['pull_requests', 'read'],
  'GET /issues/{pullRequest}/comments': ['pull_requests', 'read'],
  'POST /issues/{pullRequest}/comments': ['pull_requests', 'write'],
  'GET /issues/comments/{id}': ['issues', 'read'],
  'PATCH /issues/comments/{id}': ['pull_requests', 'write'],
  'DELETE /issues/comments/{id}': ['pull_requests', 'write'],
  'GET /activity': ['contents', 'read'],
  'GET /installation/repositories': 'the app itself',
  'GET /issues/{number}/timeline': ['pull_requests', 'read'],
  'GET /issues': ['issues', 'read'],
  'GET /issues/{number}': ['issues', 'read'],
  'POST /issues': ['issues', 'write'],
  'PATCH /issues/{number}': ['issues', 'write'],
  'POST /graphql': ['issues', 'read'],
  'GET /compare/{base}...{commit}': ['contents', 'read'],
  'GET /contents/{path}': ['contents', 'read'],
  'GET /tarball/{commit}': ['contents', 'read'],
  'GET /git/trees/{sha}': ['contents', 'read'],
  'GET /git/blobs/{sha}': ['contents', 'read'],
  'GET /git/ref/{ref}': ['contents', 'read'],
  'GET /commits': ['contents', 'read'],
  'GET /commits/{commit}': ['contents', 'read'],
  'GET /collaborators/{username}/permission': ['metadata', 'read'],
  'GET /orgs/{org}/teams/{team_slug}/memberships/{username}': ['members', 'read'],
  'GET /repos/{owner}/{repo}/installation': 'the app itself',
  'POST /app/installations/{installation}/access_tokens': 'the app itself',
  'GET /app': 'the app itself',
  'POST /app-manifests/{code}/conversions': 'the app itself',
  'POST /login/oauth/access_token': 'the app itself',
  'PATCH /app/hook/config': 'the app itself',
  'GET /app/hook/config': 'the app itself',
  'GET /app/hook/deliveries': 'the app itself',
  'POST /app/hook/deliveries/{delivery}/attempts': 'the app itself',
  'GET /app/installations': 'the app itself',
  'DELETE /applications/{client_id}/token': 'the app itself',
  'GET /user': 'a person’s token',
  'GET /user/installations': 'a person’s token',
  'GET /user/installations/{id}/repositories': 'a person’s token',
};

/** GitHub routes that appear as literals in the client. */
function routes(): string[] {
  const files = globSync('shared/platform/github/**/*.ts', { cwd: root }).filter((file) => !file.endsWith('.test.ts'));
  const found = files.flatMap((file) =>
    [...read(file).matchAll(/['"`]((?:GET|POST|PATCH|PUT|DELETE) \/[^'"`?\s]*)/g)].map(([, route = '']) => route),
  );
  return [...new Set(found)].filter((route) => !route.includes('${')).sort();
}

describe('the deployment guide and its reference', () => {
  it('names the default tool versions and the role to trust', () => {
    const [terraform, tofu, terragrunt, pulumi] = (['terraform', 'tofu', 'terragrunt', 'pulumi'] as const).map(
      (tool) => stackTool(tool).defaultVersion,
    );
    for (const version of [terraform, tofu, terragrunt, pulumi]) expect(page).toContain(version);
    expect(Object.keys(template.Outputs ?? {})).toContain('LineWorkerRoleArn');
    expect(page).toContain('`LineWorkerRoleArn`');
    expect(stackRoles).toMatch(/:iam::\*:role\/lockkeeper-stack-\*$/);
  });

  it('lists every permission of the App', () => {
    for (const [name, access] of Object.entries(appPermissions))
      expect(page).toMatch(new RegExp(`\`${name}\`[^|]*\\(${access}\\)`));
  });

  it('covers every GitHub route and event in use', () => {
    expect(routes().length).toBeGreaterThan(8);
    const unknown = routes().filter((route) => needed[route] === undefined);
    expect(unknown).toEqual([]);
    const optedIn: typeof appPermissions = { ...appPermissions, deployments: deploymentsAccess };
    for (const route of routes()) {
      const what = needed[route];
      if (Array.isArray(what)) expect([route, covers(optedIn[what[0]], what[1])]).toEqual([route, true]);
    }
    expect(handledEvents.toSorted()).toEqual([...appEvents].sort());
  });

  it('names every secret, parameter and output by the name it has in the template', () => {
    const secrets = ofType(withConsole, 'AWS::SecretsManager::Secret').map(([, { Properties }]) =>
      String(Properties?.['Name']),
    );
    for (const name of secrets) expect(page).toContain(`\`${name}\``);
    expect(secrets).toHaveLength(6);
    expect(Object.keys(template.Parameters ?? {}).filter((name) => name !== 'BootstrapVersion')).toEqual([
      'Repositories',
      'MaxFunctionMemory',
      'ControlConcurrency',
      'LineConcurrency',
    ]);
    for (const [, name] of page.matchAll(/`([A-Z][A-Za-z]+(?:Url|Arn|Name))`/g))
      expect(Object.keys(withConsole.Outputs ?? {})).toContain(name);
  });

  it('retains only the table, bucket and keys on removal', () => {
    const kept = Object.values(template.Resources).filter(({ DeletionPolicy }) => DeletionPolicy?.startsWith('Retain'));
    expect(kept.map(({ Type, Properties }) => Properties?.['Name'] ?? Type).sort()).toEqual([
      'AWS::DynamoDB::Table',
      'AWS::S3::Bucket',
      'lockkeeper/fingerprint-key',
      'lockkeeper/sealing-key',
    ]);
  });

  it('retains only the table after a failed first deployment', () => {
    const left = Object.values(template.Resources).filter(({ DeletionPolicy }) => DeletionPolicy === 'Retain');
    expect(left.map(({ Type }) => Type)).toEqual(['AWS::DynamoDB::Table']);
  });
});

describe('idle cost', () => {
  it('depends on a known number of billed resources', () => {
    // Alarms are billed per metric.
    for (const [, { Properties }] of ofType(template, 'AWS::CloudWatch::Alarm'))
      expect(Properties).toHaveProperty('MetricName');
    const counts = [
      'AWS::SecretsManager::Secret',
      'AWS::Lambda::EventSourceMapping',
      'AWS::CloudWatch::Alarm',
      'AWS::Logs::MetricFilter',
    ].map((type) => ofType(template, type).length);
    expect(counts, 'Update the documented idle cost when these counts change').toEqual([5, 4, 14, 5]);
  });
});

describe('the npm package called localstack', () => {
  it('is in no list of dependencies and started by no script', () => {
    const { scripts, ...lists } = JSON.parse(read('package.json')) as { scripts: Record<string, string> } & Record<
      string,
      Record<string, string>
    >;
    const named = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies'].flatMap((list) =>
      Object.keys(lists[list] ?? {}),
    );
    expect(named).not.toContain('localstack');
    expect(read('package-lock.json')).not.toContain('"node_modules/localstack"');
    for (const script of Object.values(scripts)) expect(script).not.toMatch(/\bnpx\b.*\blocalstack\b/);
  });
});
