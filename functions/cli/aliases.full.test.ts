import { expect, it, onTestFinished, vi } from 'vitest';
import { spellings } from '../../events/command-spelling.ts';
import { parseInvocation } from './command-line.ts';
import { findCommandName } from './command-words.ts';
import { type NewRepository, newRepository } from './first-use.fixture.ts';

/** Each alias, its new form, arguments and the exit code, in the order of one story. RUN and DIGEST are those of the last apply. */
const story = [
  ['apply', 'apply', '--sim', 0],
  ['runs', 'run list', '--sim', 0],
  ['log', 'run log', 'RUN --sim', 0],
  ['receipt', 'run receipt', 'RUN --sim', 0],
  ['tool-output', 'run output', 'RUN env --sim', 2],
  ['words', 'run output', 'RUN env --sim', 2],
  ['unsaved-state', 'state unsaved', 'RUN env -o out --sim', 2],
  ['retry', 'run retry', 'RUN --sim', 0],
  ['simulate', 'drift simulate', 'vercel.set {"project":"shop","key":"MODE","value":"edited"}', 0],
  ['accept', 'drift accept', 'env --until 7d --reason -only --sim', 0],
  ['absorb', 'drift absorb', 'none --sim', 2],
  ['reconcile', 'drift reconcile', 'env --sim', 0],
  ['adopt', 'resource adopt', 'env --sim', 1],
  ['recreate', 'resource recreate', 'env --sim', 0],
  ['confirm', 'run confirm', 'env --sim', 2],
  ['prune', 'resource prune', '--sim', 0],
  ['recover', 'state recover', '--sim', 0],
  ['keys', 'state keys', 'status --sim', 0],
  ['move', 'resource move', 'env --to none.yaml --sim', 2],
  ['undo', 'run undo', 'RUN --sim', 0],
  ['forget', 'resource forget', '--all --sim', 0],
  ['apply', 'apply', '--env production --sim', 2],
  ['diff', 'run diff', 'DIGEST DIGEST --sim', 0],
  ['withdraw', 'run withdraw', 'DIGEST --sim', 2],
  ['hotfix', 'run hotfix', 'RUN --reason down --sim', 2],
  ['freeze', 'env freeze', 'production --until 3d --reason close --sim', 0],
  ['unfreeze', 'env unfreeze', 'production --sim', 0],
  ['cancel', 'run cancel', 'RUN --sim', 0],
  ['hold', 'env hold', 'production --reason errors --sim', 0],
  ['unhold', 'env unhold', 'production --sim', 0],
  ['clean-up', 'env clean-up', '--dry-run', 2],
  ['setup', 'aws setup', '--local', 2],
  ['secrets', 'aws secrets', '--local', 2],
  ['secrets list', 'aws secrets list', '--local', 2],
  ['secrets set', 'aws secrets set', 'preview/TOKEN --local', 2],
  ['retire', 'aws retire', 'acme/shop', 2],
  ['recipes', 'tools recipes', 'stripe', 0],
  ['schema', 'tools schema', 'policy', 0],
  ['completion', 'tools completion', 'bash', 0],
  ['dispatch', 'tools dispatch', 'plan --env preview', 2],
  ['merge-preview', 'tools merge-preview', '--env production', 2],
  ['mcp', 'tools mcp', '--installation Live --local', 2],
  ['plan --stack Live', 'plan --installation Live', '--local', 2],
] as const;

/** The two repositories differ in these. */
function withoutIdsAndTimes(key: string, value: unknown): unknown {
  if (typeof value === 'number' && (value > 1e9 || /ms$/i.test(key))) return 0;
  // Its keys are hashes, which depend on the second in which each repository made its commit.
  if (key === 'commits' && value) return Object.values(value);
  if (typeof value !== 'string') return value;
  return value.replaceAll(
    /lockkeeper-first-\w+|\b[0-9A-Z]{26}\b|[\w-]*[0-9a-f]{7,}[\w-]*|\d{4}-\d\d-\d\d[ T][\d:.]+/g,
    '*',
  );
}

function storyteller(): (line: string) => Promise<{ exit: number; json: string }> {
  const repository: NewRepository = newRepository();
  const line = { id: 'env', adapter: 'vercel', op: 'env', values: { MODE: 'classic' } };
  const plan = { version: 1, providers: { vercel: { project: 'shop' } }, changes: [line] };
  repository.write({ 'release.plan.yaml': JSON.stringify(plan) });
  repository.commit();
  const last = { RUN: '', DIGEST: '' };
  return async (typed) => {
    const words = typed.split(' ').map((word) => last[word as 'RUN'] ?? word);
    const { exit, document, problem } = await repository.lockkeeper(...words);
    if (words[0] === 'apply')
      Object.assign(last, {
        RUN: document['run'] ?? (document['receipt'] as { run: string }).run,
        DIGEST: document['digest'],
      });
    const json = JSON.stringify({ document, problem }, withoutIdsAndTimes);
    return { exit, json };
  };
}

it('each alias does what its new form does, with the same JSON', async () => {
  // A simulated build finishes after a fixed time, so both repositories must run each command at the same time.
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const [withAliases, withNewForms] = [storyteller(), storyteller()];
  for (const [alias, form, args, exit] of story) {
    vi.setSystemTime(Date.now() + 2000);
    const [old, current] = [`${alias} ${args}`, `${form} ${args}`];
    const { command, ...flags } = parseInvocation(old.split(' '), '1');
    expect(command).toBe(alias.split(' ')[0]);
    expect(findCommandName(old.split(' '))).toBe(command);
    expect(parseInvocation(current.split(' '), '1')).toEqual({
      command: command === 'words' ? 'tool-output' : command,
      ...flags,
    });
    const result = await withAliases(old);
    expect.soft(result.exit, `${old}: ${result.json.slice(0, 300)}`).toBe(exit);
    const { exit: newExit, json } = await withNewForms(current);
    expect.soft([newExit, JSON.parse(json)], current).toEqual([result.exit, JSON.parse(result.json)]);
  }
});

it('the story has every alias', () => {
  expect(story.map(([alias]) => alias)).toEqual(expect.arrayContaining([...spellings.keys()]));
});
