import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { builtinRecipes } from '../../../shared/plan/recipes/builtin/index.ts';
import { recordingFile, recordProvider, startRecorder } from './lifecycle.ts';

const recorder = await startRecorder();
afterAll(() => recorder.sim.stop());

describe('a built-in recipe keeps its resource keys and the traffic that was checked against the published description', () => {
  it.each([...builtinRecipes.keys()])('%s', async (provider) => {
    const { text } = await recordProvider(recorder, provider);
    expect(text, 'Check the new traffic with test/contract/recipes/verify.ts').toBe(readFileSync(recordingFile(provider), 'utf8'));
  });
});
