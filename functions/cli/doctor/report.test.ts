import { expect, it } from 'vitest';
import { failure } from './finding.ts';
import { doctorResult } from './report.ts';

it.each([
  ['setup --replace-github-app', ' --stack Staging'],
  ['secrets set preview/KEY', ' --stack Staging'],
  ['doctor --stack Other', ''],
  ['setup --help', ''],
])('suggests `%s%s` for the installation Staging', (command, added) => {
  const { document } = doctorResult('Staging', [failure('check', 'failed', `Run \`lockkeeper ${command}\`.`)]);
  expect(document['checks']).toMatchObject([{ remedy: `Run \`lockkeeper ${command}${added}\`.` }]);
});
