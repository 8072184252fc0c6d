import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import type { Problem } from '../../../../shared/errors/error.ts';
import { orUndefined } from '../../../../shared/errors/or-undefined.ts';
import { readFileUpTo } from '../../../../shared/input/read-limited.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { maxCaFileBytes, readCaFile } from '../../../../shared/policy/ca-file.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { repositoryRoot } from './project-folder.ts';

/** Warns of each `ca_file` in the working tree that a run would refuse after the merge. */
export function caFileWarnings(cwd: string, { environments }: Policy): Problem[] {
  const entries = Object.values(environments).flatMap(({ privateHosts = [] }) => privateHosts);
  return [...new Set(entries.flatMap(({ caFile }) => caFile ?? []))].flatMap((name) => {
    const path = join(repositoryRoot(cwd), name);
    const read = readCaFile(
      orUndefined(() => (lstatSync(path).isFile() ? readFileUpTo(path, maxCaFileBytes) : 'not-a-file')),
    );
    if ('pem' in read) return [];
    const message = `the \`ca_file\` ${quoted(name)} ${read.mistake}, so no run could call its host`;
    return { code: 'POLICY_DOUBTFUL', message };
  });
}
