import { expect, it } from 'vitest';
import type { Step } from '../../../shared/errors/advice.ts';
import { installationReader } from '../backends/remote/remedies.ts';
import { doctorResult, failure } from './report.ts';

it.each<[string, Step]>([
  ['aws setup --replace-slack --installation Staging', { verb: 'setup', flags: { 'replace-slack': true } }],
  ['aws secrets set preview/KEY --installation Staging', { verb: 'set-secret', name: 'preview/KEY' }],
  ['aws setup --help', { verb: 'help', name: 'setup' }],
])('suggests `%s` for the installation Staging', (command, step) => {
  const { document } = doctorResult(installationReader('Staging'), [failure('check', 'failed', step)]);
  expect(document['checks']).toMatchObject([{ remedy: `Run \`lockkeeper ${command}\`.` }]);
});
