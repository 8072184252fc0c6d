/** Lockkeeper against `pulumi up` by hand, commit by commit, each on a backend of its own. */
import { describe, it } from 'vitest';
import { hasPulumi } from '../../support/installed-tools.ts';
import { scratchFolder } from '../../support/tools/git/repository.ts';
import { type Commit, openStack, openTeam } from './team.ts';

/** `shows`: what the request must say. Without it, the commit must change nothing. */
type Step = Commit & { readonly shows?: readonly (string | RegExp)[] };

const one = (options: string, props = "text: 'one'"): string => `new File('a', { ${props} }, { ${options} });`;
const two = (options: string, text = "'two'"): string =>
  `const a = new File('a', { text: 'one' }); new File('b', { text: ${text} }, { ${options} });`;
const group = "const group = new pulumi.ComponentResource('shop:index:Group', 'group');";
const secret = (value: string): string => `pulumi.secret('CANARY-${value}')`;
const provider = (name: string, zone: string): string =>
  `const p = new pulumi.ProviderResource('pulumi-nodejs', '${name}', { zone: '${zone}' });`;

const histories: Readonly<Record<string, readonly Step[]>> = {
  'protect and retainOnDelete': [
    { program: one(''), shows: ['Resource::a'] },
    { program: `// Only the source positions move.\n${one('')}` },
    { program: one('protect: true'), shows: ['resourceOptions.protect: "false" → "true"'] },
    {
      program: one('retainOnDelete: true', "text: 'two'"),
      shows: ['resourceOptions.protect: "true" → "false"', 'resourceOptions.retainOnDelete: "false" → "true"', 'text'],
    },
    { program: '', shows: [/forget|not destroyed/] },
  ],
  'the other options': [
    { program: two(''), shows: ['Resource::b'] },
    { program: two('dependsOn: [a]'), shows: ['resourceOptions.dependencies'] },
    { program: two('', "a.text.apply(() => 'two')"), shows: ['resourceOptions.propertyDependencies'] },
    {
      program: two(
        "deletedWith: a, customTimeouts: { delete: '5m' }, ignoreChanges: ['mode'], replaceOnChanges: ['name']",
      ),
      shows: ['deletedWith', 'customTimeouts', 'ignoreChanges', 'replaceOnChanges'].map(
        (name) => `resourceOptions.${name}`,
      ),
    },
    {
      program: `const hook = new pulumi.ResourceHook('h', async () => {}); ${two('hooks: { afterUpdate: [hook] }')}`,
      shows: ['resourceOptions.resourceHooks'],
    },
  ],
  'aliases and parents': [
    { program: two('dependsOn: [a]'), shows: ['Resource::b'] },
    { program: two("dependsOn: [a], aliases: [{ name: 'never-used' }]") },
    {
      program: `const a = new File('c', { name: 'a', text: 'one' }, { aliases: [{ name: 'a' }] });
        new File('b', { text: 'two' }, { dependsOn: [a] });`,
      shows: [/Resource::c \(was \S+Resource::a\)/],
    },
    {
      program: `${group} const a = new File('c', { name: 'a', text: 'one' });
        new File('b', { text: 'two' }, { dependsOn: [a], parent: group, aliases: [{ parent: pulumi.rootStackResource }] });`,
      shows: [/Group\$\S+::b \(was /, 'resourceOptions.parent'],
    },
  ],
  providers: [
    { program: one("version: '1.0.0'"), shows: ['Resource::a'] },
    { program: one("version: '1.1.0'"), shows: [/default_1_1_0 \(was \S+default_1_0_0\)/] },
    { program: one("version: '1.1.0'"), config: { 'pulumi-nodejs:zone': 'north' }, shows: ['default_1_1_0'] },
    { program: provider('own', 'north') + one('provider: p'), shows: ['resourceOptions.provider'] },
    { program: provider('own', 'south') + one('provider: p'), shows: ['pulumi-nodejs::own', 'zone'] },
  ],
  secrets: [
    { program: `${one('', "text: 'one', note: 'public'")} exports.key = ${secret('1')};`, shows: ['output.key'] },
    { program: `${one('', `text: 'one', note: ${secret('2')}`)} exports.key = ${secret('1')};`, shows: ['note'] },
    { program: `${one('', `text: 'one', note: ${secret('3')}`)} exports.key = ${secret('1')};`, shows: ['note'] },
    { program: `${one('', `text: 'one', note: ${secret('3')}`)} exports.key = ${secret('4')};`, shows: ['output.key'] },
    { program: one("additionalSecretOutputs: ['mode']", `text: ${secret('5')}`), shows: ['additionalSecretOutputs'] },
    {
      program: one("additionalSecretOutputs: ['mode']", `text: ${secret('6')}`),
      shows: [/text: changed \(sensitive\)/],
    },
  ],
  'a resource that is only read from now on': [
    { program: one(''), shows: ['Resource::a'] },
    { program: one("id: 'a'"), shows: [/forget|not destroyed/] },
    { program: '', shows: [/forget|not destroyed/] },
  ],
  'an option that crashes Pulumi’s document': [
    { program: one(`replacementTrigger: ${secret('1')}`), shows: ['Pulumi crashed while it listed'] },
    { program: one(`replacementTrigger: ${secret('1')}, protect: true`), shows: ['resourceOptions.protect'] },
  ],
};

describe.skipIf(!hasPulumi())('Lockkeeper writes what `pulumi up` writes, after an approval', () => {
  it.for(Object.entries(histories))('%s', async ([, steps], context) => {
    const { expect } = context;
    const [team, alone] = [await openTeam(context), await openStack(scratchFolder(context.onTestFinished))];
    for (const step of steps) {
      const before = await team.stack.state();
      await alone.up(step);
      team.commit(step);
      const request = await team.run(step.shows ? 2 : 0, 'apply');
      expect(await team.stack.state(), 'the state before an approval').toEqual(before);
      for (const text of step.shows ?? ['Nothing to change']) expect(request.text).toMatch(text);
      if (step.shows) {
        const { text } = await team.approve(request);
        expect(text).not.toMatch(/unchanged|Nothing to change/);
        expect(request.text + text).not.toContain('CANARY');
        expect((await team.run(0, 'plan')).text).toContain('Nothing to change');
      }
      expect(await team.stack.state(), step.program).toEqual(await alone.state());
      expect(team.stack.files()).toEqual(alone.files());
    }
  });
});
