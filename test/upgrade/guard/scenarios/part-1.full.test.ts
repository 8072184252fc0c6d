import { testPart } from './test-part.ts';

await testPart(1);
