import { LockkeeperError } from '../../../shared/errors/error.ts';
import { decodeText } from '../../../shared/input/decode.ts';
import { policyPath } from '../../../shared/policy/policy-file.ts';
import { readPolicy } from '../../../shared/policy/read.ts';
import { fileAt, git } from './git.ts';
import { policyInWorkingTree } from './listed-plans.ts';

/**
 * Returns the `stack` set in lockkeeper.yaml in the working tree, at HEAD, or on the last fetched default branch. Any of them counts, because
 * two ledgers must never manage the same resources.
 */
export async function configuredInstallation(folder: string): Promise<string | undefined> {
  const root = await git(folder, 'rev-parse', '--show-toplevel');
  const top = root.ok ? root.text.trim() : folder;
  const committed = ['HEAD', 'refs/remotes/origin/HEAD'].map((commit) => fileAt(top, commit, policyPath));
  const texts = [policyInWorkingTree(top), ...(await Promise.all(committed))];
  return texts
    .flatMap((text) => (text === undefined ? [] : [installationIn(text)]))
    .find((installation) => installation !== undefined);
}

/** Finds `stack` even if the rest of the policy is invalid. */
function installationIn(bytes: Buffer): string | undefined {
  const { policy } = readPolicy(bytes, policyPath, { anyScheme: true });
  return policy
    ? policy.installation
    : /^stack:\s*["']?([A-Za-z][A-Za-z0-9-]*)/m.exec(decodeText(bytes) ?? bytes.toString('latin1'))?.[1];
}

export function wrongTargetError(configured: string, wanted: string | undefined): LockkeeperError {
  const assigned = `lockkeeper.yaml assigns this repository to installation ${configured}`;
  const message = wanted === undefined ? `${assigned}.` : `${assigned}, not ${wanted}.`;
  const bypass = `Add \`--stack ${configured}\`. To run on this machine anyway, add \`--local\`; the receipt records the bypass.`;
  const hint = wanted === undefined ? bypass : `Use --stack ${configured}.`;
  return new LockkeeperError({ code: 'STACK_EXISTS', message, hint, details: { stack: configured } });
}
