import { memoryObjects } from '../support/ports/memory-objects.ts';
import { emulatorAt } from './aws-target.ts';
import { startBucket } from './buckets.ts';
import { objectsContract } from './objects-contract.ts';
import { s3Contract } from './s3-contract.ts';

objectsContract('memory', async () => {
  const { objects, faults } = memoryObjects();
  const loseNextPut = (effect: 'done' | 'never') => faults.loseResponse(({ op }) => op === 'put', effect);
  return { objects, loseNextPut, afterLoss: 'STORE_UNREACHABLE', stop: async () => {} };
});

s3Contract('the local emulator', async () => {
  const bucket = await startBucket();
  return { ...bucket, ...emulatorAt(bucket.url) };
});
