/**
 * Usage: node relabel-plan.fixture.ts PLAN FROM TO
 * Terraform applies only plans that name its own version. This changes that name in a saved plan, and nothing else.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { unzipSync, zipSync } from 'fflate';

const [file = '', from = '', to = ''] = process.argv.slice(2);

/** `terraform_version`, field 14 of the plan's protocol buffer. */
const field = (version: string): Buffer => Buffer.from([(14 << 3) | 2, version.length, ...Buffer.from(version)]);

const entries = unzipSync(readFileSync(file));
const plan = Buffer.from(entries['tfplan'] ?? []);
const at = plan.indexOf(field(from));
if (at >= 0) {
  const tfplan = Buffer.concat([plan.subarray(0, at), field(to), plan.subarray(at + field(from).length)]);
  writeFileSync(file, zipSync({ ...entries, tfplan }));
}
