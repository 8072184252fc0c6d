import { expect, it } from 'vitest';
import { failure } from './finding.ts';
import { doctorResult } from './report.ts';

it.each([
  ['aws setup --replace-github-app', ' --installation Staging'],
  ['aws secrets set preview/KEY', ' --installation Staging'],
  ['doctor --installation Other', ''],
  ['aws setup --help', ''],
])('suggests `%s%s` for the installation Staging', (command, added) => {
  const { document } = doctorResult('Staging', [failure('check', 'failed', `Run \`lockkeeper ${command}\`.`)]);
  expect(document['checks']).toMatchObject([{ remedy: `Run \`lockkeeper ${command}${added}\`.` }]);
});
