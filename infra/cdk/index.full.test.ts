import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { App, CliCredentialsStackSynthesizer, type IStackSynthesizer, Stack } from 'aws-cdk-lib';
import { Annotations, Match, Template } from 'aws-cdk-lib/assertions';
import { type IVpc, SecurityGroup, SubnetType, Vpc } from 'aws-cdk-lib/aws-ec2';
import { afterAll, expect, it, vi } from 'vitest';
import { renderTemplate } from '../../functions/cli/setup/deploy/package.ts';
import { summarize } from '../../functions/cli/setup/deploy/summary.ts';
import { allEntries, entries } from '../bundle.ts';
import { awsTiming } from '../constructs/timing.ts';
import { synthesizeSetupPackage } from '../setup-package.ts';
import { synthesizeTemplate } from '../template.ts';
import { Lockkeeper, type LockkeeperProps, LockkeeperStack } from './index.ts';
import releasedIds from './released-ids.json' with { type: 'json' };

// Stand-in bundles spare this test a build. `npm run test:package` links and runs real ones.
const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-cdk-'));
for (const entry of [...allEntries, 'tool-job']) {
  mkdirSync(join(folder, entry));
  writeFileSync(join(folder, entry, 'index.mjs'), `// ${entry}`);
}
vi.mock('./function-code.ts', () => ({ prepareFunctions: () => folder }));
afterAll(() => rmSync(folder, { recursive: true }));

const props = { repositories: ['acme/storefront', 'tools/*'], adapters: 'adapters.ts' };
const createApp = (): App =>
  new App({
    outdir: mkdtempSync(join(folder, 'out-')),
    analyticsReporting: false,
    builtinCloudFormationValidation: false,
  });
const packaged = synthesizeSetupPackage(folder);

it('keeps the released logical ids with cdk deploy and setup', () => {
  const ids = Object.keys(synthesizeTemplate({ timing: awsTiming }).Resources);
  expect(ids).toEqual(expect.arrayContaining(releasedIds));
  expect(Object.keys(packaged.template.Resources)).toEqual(ids);
});

it.each([
  ['Lockkeeper-Staging', false],
  ['ReleaseEvents', true],
])('gives %s the same resources with setup and with the public stack (console: %s)', (stack, hasConsole) => {
  const synthesizer = new CliCredentialsStackSynthesizer({ fileAssetsBucketName: 'code' }) as IStackSynthesizer;
  const own = new LockkeeperStack(createApp(), stack, {
    ...props,
    synthesizer,
    console: hasConsole,
    repositories: ['a/b'],
    githubUrl: 'https://github.com',
    secretsPrefix: 'other',
  });
  const { body } = renderTemplate(hasConsole ? packaged.withConsole : packaged, {
    installation: stack,
    codeBucket: 'code',
    githubApiUrl: 'https://api.github.com',
    secretsPrefix: 'other',
  });
  expect(JSON.parse(body.replaceAll('{"Ref":"Repositories"}', '"a/b"')).Resources).toEqual(
    Template.fromStack(own).toJSON()['Resources'],
  );
});

it('packages a template that needs no bootstrap and has the documented cost', () => {
  expect(JSON.stringify(packaged.template)).not.toMatch(/bootstrap|hnb659fds/i);
  expect(Object.values(packaged.assets).sort()).toEqual([...entries, 'tool-job'].sort());
  expect(summarize({ resources: Object.values(packaged.template.Resources) }, 0).monthlyDollars).toBe(6.2);
  expect(Object.values(packaged.withConsole.assets).sort()).toEqual([...allEntries, 'tool-job'].sort());
  expect(summarize({ resources: Object.values(packaged.withConsole.template.Resources) }, 0).monthlyDollars).toBe(6.6);
});

it('applies every prop inside a stack of the user’s own', () => {
  const stack = new Stack(createApp(), 'Platform');
  const lockkeeper = new Lockkeeper(stack, 'Releases', {
    ...props,
    console: true,
    maxFunctionMemory: 600,
    githubUrl: 'https://git.example.com',
    toolJobs: { vpc: new Vpc(stack, 'Vpc') as IVpc },
  });
  const template = Template.fromStack(stack);
  const functionsWith = (Variables: object): string[] =>
    Object.keys(template.findResources('AWS::Lambda::Function', { Properties: { Environment: { Variables } } }));
  const ref = (pattern: string): object => ({ Ref: Match.stringLikeRegexp(pattern) });

  expect(functionsWith({ REPOSITORIES: 'acme/storefront,tools/*' })).toHaveLength(3);
  expect(functionsWith({ GITHUB_API_URL: 'https://git.example.com/api/v3' })).toEqual(
    ['GITHUB_APP_SECRET_ID', 'CONSOLE_SECRET_ID'].flatMap((name) => functionsWith({ [name]: Match.anyValue() })),
  );
  template.allResourcesProperties('AWS::Lambda::Function', { MemorySize: 512 });
  template.hasOutput('ConsoleUrl', { Value: stack.resolve(lockkeeper.consoleUrl) });
  template.hasOutput('GithubApiUrl', { Value: 'https://git.example.com/api/v3' });
  template.allResources('AWS::CodeBuild::Project', {
    DependsOn: [Match.stringLikeRegexp('ToolsNetwork')],
    Properties: { VpcConfig: { VpcId: ref('Vpc'), Subnets: [ref('PrivateSubnet1'), ref('PrivateSubnet2')] } },
  });
  template.hasResourceProperties('AWS::IAM::Policy', { Roles: [ref('PlanRole'), ref('ApplyRole')] });
  Annotations.fromStack(stack).hasNoWarning('*', Match.stringLikeRegexp('isolated subnets'));
  expect(lockkeeper.toolJobConnections?.securityGroups).toHaveLength(1);
});

it.each<[string, (stack: Stack) => Partial<LockkeeperProps>]>([
  ['repositories=', () => ({ repositories: [] })],
  ['maxFunctionMemory=', () => ({ maxFunctionMemory: 128 })],
  ['secretsPrefix=', () => ({ secretsPrefix: 'a/b' })],
  ['one to five', (stack) => ({ toolJobs: { vpc: new Vpc(stack, 'Vpc') as IVpc, environments: { production: {} } } })],
  ['HTTPS', () => ({ githubUrl: 'git.example.com' })],
  [
    'private subnets',
    (stack) => ({ toolJobs: { vpc: new Vpc(stack, 'Vpc') as IVpc, subnets: { subnetType: SubnetType.PUBLIC } } }),
  ],
])('refuses an invalid prop: %s', (message, invalid) => {
  const stack = new Stack(createApp(), 'Platform');
  expect(() => new Lockkeeper(stack, 'Releases', { ...props, ...invalid(stack) })).toThrow(message);
});

it('warns about tool jobs in a VPC without a NAT gateway', () => {
  const stack = new Stack(createApp(), 'Platform');
  new Lockkeeper(stack, 'Releases', { ...props, toolJobs: { vpc: new Vpc(stack, 'Vpc', { natGateways: 0 }) as IVpc } });
  expect(Annotations.fromStack(stack).findWarning('*', Match.stringLikeRegexp('isolated subnets'))).toHaveLength(1);
});

it('gives only an environment’s own jobs its security groups', () => {
  const stack = new Stack(createApp(), 'Platform');
  const vpc = new Vpc(stack, 'Vpc') as IVpc;
  const environments = { production: { apply: [new SecurityGroup(stack, 'Migrations', { vpc })] } };
  new Lockkeeper(stack, 'Default', { ...props, toolJobs: { vpc, environments } });
  const template = Template.fromStack(stack);
  const mentioning = (type: string, text: string): string[] =>
    Object.entries(template.findResources(type)).flatMap(([id, one]) =>
      JSON.stringify(one).includes(text) ? [id] : [],
    );

  const [own = 'missing', ...others] = mentioning('AWS::CodeBuild::Project', 'Migrations');
  expect(others).toEqual([]);
  expect(mentioning('AWS::CodeBuild::Project', 'ToolsSecurityGroup')).toHaveLength(2);
  expect(mentioning('AWS::Lambda::Function', 'apply:production')).toEqual([expect.stringContaining('LineWorker')]);
  expect(mentioning('AWS::Events::Rule', own)).toHaveLength(1);
  expect(['Role', 'Policy'].flatMap((type) => mentioning(`AWS::IAM::${type}`, own))).toHaveLength(2);
});
