/** `npm run test:package`: needs the MiniStack that ministack.sh provides. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findEndpoint } from '../endpoint.ts';
import { testPackage } from './test-package.ts';

const endpoint = process.env['AWS_ENDPOINT_URL'] && (await findEndpoint(process.env));
if (!endpoint) throw new Error('No MiniStack is running. Run `test/ministack/ministack.sh npm run test:package`.');
const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-package-'));
console.log(
  `Testing the packed tarball on ${endpoint.version}. After a failure, its installation is kept in ${folder}.`,
);
await testPackage(endpoint, folder);
rmSync(folder, { recursive: true, force: true });
