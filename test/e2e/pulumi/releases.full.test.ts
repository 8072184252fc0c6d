import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { hasPulumi } from '../../support/installed-tools.ts';
import { openTeam } from './team.ts';

const files = (a: string, b = 'one', options = ''): { program: string } => ({
  program: `new File('a', { text: '${a}' }, { ${options} }); new File('b', { text: '${b}' });`,
});
const urn = (name: string): string => `urn:pulumi:prod::shop::pulumi-nodejs:dynamic:Resource::${name}`;

describe.skipIf(!hasPulumi())('with the real Pulumi', () => {
  it('a resource is not deleted once its protection is released', async (context) => {
    const { stack, commit, release, run } = await openTeam(context);
    await stack.up(files('one'));
    await release(files('one', 'one', 'protect: true'));
    commit({ program: '' });
    context.expect((await run(1, 'apply')).text).toContain('Protected resource');
    context.expect(Object.keys(stack.files())).toEqual(['a', 'b']);
  });

  it('a stack that reads another is applied, unless what it uses changed after the request', async (context) => {
    const { expect } = context;
    const { stack, commit, run, approve } = await openTeam(context);
    const base = (zone: string, unused: number) =>
      stack.up({ program: `exports.zone = '${zone}'; exports.unused = ${unused};` }, 'base');
    await stack.byHand('stack', 'init', 'base');
    await base('north', 1);
    commit({
      program: "new File('a', { text: new pulumi.StackReference('organization/shop/base').getOutput('zone') });",
    });
    const first = await run(2, 'apply');
    await base('north', 2);
    await approve(first);
    expect(stack.files()['a']?.text).toBe('north');
    expect((await run(0, 'apply')).text).toContain('Nothing to change');

    await base('south', 2);
    const second = await run(2, 'apply');
    await base('west', 2);
    const third = await approve(second, 2);
    expect(stack.files()['a']?.text).toBe('north');
    await approve(third);
    expect(stack.files()['a']?.text).toBe('west');
    await approve(await run(2, 'destroy'));
    expect(await stack.state()).toEqual({});
  });

  it('a release leaves drift, and a reconcile reverts it', async (context) => {
    const { expect } = context;
    const { stack, release, run, approve } = await openTeam(context);
    await release(files('one'));
    const released = stack.files();
    stack.edit('a', { text: 'edited' });
    rmSync(join(stack.live, 'b'));
    const state = await stack.state();
    expect((await run(0, 'apply')).text).toContain('Nothing to change');
    expect((await run(1, 'drift', '--fail-on-drift')).text).toContain('plan --reconcile');

    const request = await run(2, 'drift', 'reconcile', 'app');
    expect(request.text).toContain('Overwrites 2 changes');
    expect(await stack.state()).toEqual(state);
    await approve(request);
    expect(stack.files()).toEqual(released);
    await run(0, 'drift', '--fail-on-drift');
    expect((await run(0, 'apply', '--reconcile')).text).toContain('Nothing to change');
  });

  it('a recheck asks again for each edit of a resource that the plan changes', async (context) => {
    const { expect } = context;
    const { stack, commit, release, run, approve } = await openTeam(context, { recheck: true });
    await release(files('one'));
    commit(files('two'));
    const first = await run(2, 'apply');
    stack.edit('a', { mode: 'locked' });
    const second = await approve(first, 2);
    expect(second.text).toMatch(/was edited outside Lockkeeper, and the update can overwrite the edit: `?mode/);
    stack.edit('a', { mode: 'hidden' });
    const third = await approve(second, 2);
    expect(stack.files()['a']).toEqual({ text: 'one', mode: 'hidden' });

    stack.edit('b', { text: 'edited' });
    await approve(third);
    expect(stack.files()).toEqual({ a: { text: 'two', mode: 'plain' }, b: { text: 'edited', mode: 'plain' } });
  });

  it('a recheck accepts an edit that the request showed from a scan', async (context) => {
    const { stack, commit, release, run, approve } = await openTeam(context, { recheck: true });
    await release(files('one'));
    stack.edit('a', { text: 'edited' });
    await run(0, 'drift');
    commit(files('two'));
    const request = await run(2, 'apply');
    context.expect(request.text).toContain('Found by the scan');
    await approve(request);
    context.expect(stack.files()['a']?.text).toBe('two');
  });

  it('a target leaves the options of other resources for the next release', async (context) => {
    const { expect } = context;
    const { stack, commit, release, run, approve } = await openTeam(context);
    await release(files('one'));
    commit(files('one', 'two', 'protect: true'));
    const request = await run(2, 'apply', '--only', 'app', '--target', urn('b'));
    expect(request.text).not.toContain('protect:');
    await approve(request);
    expect([stack.files()['b']?.text, (await stack.state())['a']?.['protect']]).toEqual(['two', undefined]);
    await approve(await run(2, 'apply'));
    expect((await stack.state())['a']).toMatchObject({ protect: true });
  });

  it('a failed update reports an option that it recorded before the failure', async (context) => {
    const { expect } = context;
    const { stack, commit, release, run, approve } = await openTeam(context);
    const program = (options: string, text: string): string =>
      `const a = new File('a', { text: 'one' }, { ${options} }); new File('b', { text: '${text}' }, { dependsOn: [a] });`;
    await release({ program: program('', 'one') });
    commit({ program: program('protect: true', 'refused') });
    const { text } = await approve(await run(2, 'apply'), 1);
    expect((await stack.state())['a']).toMatchObject({ protect: true });
    expect(text).toContain(`failed done: ${urn('a')} not done: ${urn('b')}`);
  });

  it('a replacement that fails after its delete is reported, and scanned, as missing', async (context) => {
    const { expect } = context;
    const { stack, commit, release, run, approve } = await openTeam(context);
    const replaced = (text: string) => files(text, 'one', `replacementTrigger: '${text}', deleteBeforeReplace: true`);
    await release(replaced('one'));
    commit(replaced('refused'));
    const { text } = await approve(await run(2, 'apply'), 1);
    expect(Object.keys(stack.files())).toEqual(['b']);
    expect(text).toMatch(/not created again:\s+`urn:\S+::a`/);
    expect((await run(1, 'drift', '--fail-on-drift', '--text')).text).toMatch(/::a +missing/);
    await release(replaced('one'));
    await run(0, 'drift', '--fail-on-drift');
  });

  it('a rename without an alias fails if its delete takes the new resource', async (context) => {
    const { expect } = context;
    const { stack, commit, release, run, approve } = await openTeam(context);
    await release({ program: "new File('a', { text: 'one' });" });
    commit({ program: "new File('c', { name: 'a', text: 'one' });" });
    const { text } = await approve(await run(2, 'apply'), 1);
    expect(stack.files()).toEqual({});
    expect(text).toContain(`not done: ${urn('c')}`);
    await approve(await run(2, 'apply'));
    expect(Object.keys(stack.files())).toEqual(['a']);
  });

  it('a resource that the preview cannot show is created by the next release', async (context) => {
    const { expect } = context;
    const { stack, commit, run, approve } = await openTeam(context);
    commit({ program: "new File('a', { text: 'one' }).id.apply((text) => { new File('b', { text }); });" });
    expect((await approve(await run(2, 'apply'), 1)).text).toContain('Apply again to plan the rest');
    expect(Object.keys(stack.files())).toEqual(['a']);
    await approve(await run(2, 'apply'));
    expect(Object.keys(stack.files())).toEqual(['a', 'b']);
  });

  it('a project that always refreshes names the edits that it overwrites', async (context) => {
    const { expect } = context;
    const { stack, commit, release, run, approve } = await openTeam(context);
    await release(files('one'));
    stack.edit('b', { text: 'edited' });
    commit({ ...files('two'), settings: 'options: { refresh: always }' });
    const request = await run(2, 'apply');
    expect(request.text).toMatch(/overwrites\s+outside\s+edits\s+of\s+`urn:\S+::b`\./);
    await approve(request);
    expect([stack.files()['a']?.text, stack.files()['b']?.text]).toEqual(['two', 'one']);
  });
});
