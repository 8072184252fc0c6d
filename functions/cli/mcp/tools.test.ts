import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { listTools, tools } from './tools.ts';

it.each([{ installation: 'Lockkeeper' }, {}])('with %j, marks every tool read-only except apply', (target) => {
  const listed = listTools({ sim: false, local: false, stateDir: '.lockkeeper', ...target });
  expect(listed.filter(({ annotations }) => !annotations?.readOnlyHint).map(({ name }) => name)).toEqual(['apply']);
  for (const { inputSchema } of listed)
    expect(inputSchema).toMatchObject({ type: 'object', additionalProperties: false });
});

it('ships a skill with valid front matter that covers every tool', () => {
  const [, frontMatter = '', body] = readFileSync(
    new URL('../../../docs/skills/lockkeeper/SKILL.md', import.meta.url),
    'utf8',
  ).split(/^---\n/m);
  expect(parse(frontMatter)).toEqual({ name: 'lockkeeper', description: expect.stringMatching(/^.{1,1024}$/) });
  for (const name of Object.keys(tools)) expect(body).toContain(`\`${name}\``);
});
