import { expect, it } from 'vitest';
import { failure } from './finding.ts';
import { doctorResult } from './report.ts';

it.each([
  ['setup --replace-github-app', ' --installation Staging'],
  ['secrets set preview/KEY', ' --installation Staging'],
  ['doctor --installation Other', ''],
  ['setup --help', ''],
])('suggests `%s%s` for the installation Staging', (command, added) => {
  const { document } = doctorResult('Staging', [failure('check', 'failed', `Run \`lockkeeper ${command}\`.`)]);
  expect(document['checks']).toMatchObject([{ remedy: `Run \`lockkeeper ${command}${added}\`.` }]);
});
