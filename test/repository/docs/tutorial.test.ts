import { userInfo } from 'node:os';
import { expect, test } from 'vitest';
import { newRepository } from '../../../functions/cli/first-use.fixture.ts';
import { wordsOf } from './fences.ts';
import { commandsOf, exampleOf, expectTranscripts } from './transcript.ts';

const page = 'docs/tutorial.md';

test('the tutorial shows the real output of its commands', async () => {
  const { write, git, lockkeeper } = newRepository();
  write({ 'release.plan.yaml': exampleOf(page, 'yaml'), 'lockkeeper.yaml': exampleOf(page, 'yaml policy') });
  const unsuccessful: string[] = [];
  let digest = '';
  async function type(shown: string): Promise<string> {
    const command = shown.replace(/(?<=approve )\w+/, digest);
    const [program, ...args] = wordsOf(command);
    if (program === 'git') {
      git(...args);
      return `$ ${command}\n`;
    }
    const { exit, text, document, problem } = await lockkeeper(...args);
    if (exit !== 0) unsuccessful.push(problem?.code ?? command);
    digest = String(document['digest']).slice(0, 12);
    return `$ ${command}\n${text.replace(`- ${userInfo().username} (`, '- ada (')}`;
  }

  const transcripts: string[] = [];
  for (const commands of commandsOf(page)) {
    let transcript = '';
    for (const command of commands) transcript += await type(command);
    transcripts.push(transcript);
  }

  expect(unsuccessful).toEqual(['ENV_NOT_APPROVED']);
  expectTranscripts(page, transcripts);
});
