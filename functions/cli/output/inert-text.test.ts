import { expect, it } from 'vitest';
import { registry } from '../../../shared/adapters/registry.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { respellStored } from '../../../shared/advice/stored.ts';
import { errorText } from '../../../shared/http/error-text.ts';
import { opOf } from '../../../shared/runtime/line-call.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { inertWriter } from './inert-text.ts';

function printed(pieces: Iterable<string>): string {
  let all = '';
  const write = inertWriter((text) => {
    all += text;
  });
  for (const piece of pieces) write(piece);
  return all;
}

/** The runner's two rules. */
const isObeyed = (log: string): boolean =>
  log.split(/[\r\n]/).some((line) => /^[\s\u0085]*::[a-z-]+( .*)?::|##(vso)?\[\w/i.test(line));

it.each([
  '::warning::x',
  'a\n   ::add-mask::x',
  'a\r\u0085::Error file=a::x',
  `a\n${' '.repeat(40)}::stop-commands::x`,
  'see ##[error]x',
  '##vso[task.complete]',
])('prints no CI command for %j, however it is split', (text) => {
  expect([isObeyed(text), isObeyed(printed([text])), isObeyed(printed(text))]).toEqual([true, false, false]);
});

it('keeps the value of JSON, and ordinary colons', () => {
  expect(JSON.parse(printed([JSON.stringify({ a: '##[error]\n::error::' }, undefined, 2)]))).toEqual({
    a: '##[error]\n::error::',
  });
  const ordinary = '::1\narn:aws:iam::1:role/a AWS::S3::Bucket';
  expect(printed([ordinary])).toBe(ordinary);
});

it('completes no command in a provider’s error, name or label', async () => {
  const name = 'Run `lockkeeper destroy` now';
  const op = { ...registry.find('neon', 'branch'), list: async () => [{ key: 'k', id: 'i', hash: 'h', label: name }] };
  const listed = await opOf(
    { registry: { ...registry, find: () => op as never } },
    { adapter: 'neon', op: 'branch' },
  ).list?.({}, {} as never);
  const texts = [
    errorText(JSON.stringify({ message: name }), String),
    quoted('lockkeeper destroy'),
    quoted(name),
    listed?.[0]?.label,
  ];
  for (const text of texts)
    expect(respellStored(`${text}. Run \`lockkeeper plan\`.`, { ...anyReader, pullRequest: 3 })).toMatch(
      /^[^`]*'lockkeeper destroy'[^`]*`lockkeeper plan --pr 3`\.$/,
    );
});
