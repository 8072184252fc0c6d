import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { optionalText } from '../../../shared/platform/terraform-files.ts';
import { type Backend, isHcp, missingLockSetting } from '../../../shared/stacks/terraform/backend.ts';
import { initArgs, variablesOf, versionArgs, versionIn } from '../../../shared/stacks/terraform/commands.ts';
import { isConfigurationFile } from '../../../shared/stacks/terraform/declarations.ts';
import { leastVersions, versionFault } from '../../../shared/stacks/version.ts';
import type { Workplace } from '../driver.ts';
import type { ToolEnd } from '../run-tool.ts';
import { ToolFailed } from '../tool-failed.ts';
import { callFailed } from './call.ts';
import { type CallOptions, type Calls, isDone } from './calls.ts';
import { refusePassingState } from './state-place.ts';
import { lineFile, privateJson } from './variable-files.ts';
import { noWorkspace, openWorkspace, type WorkspaceStatus, workspaceOf } from './workspace.ts';

/** @throws ToolFailed `tool-missing`, `tool-too-old`, `wrong-version` */
export async function usedVersion(place: Workplace): Promise<string> {
  const { tool } = place.work;
  const end = await place.run({ program: tool, args: versionArgs, environment: variablesOf({}) });
  if (end.end === 'missing') throw new ToolFailed({ cause: 'tool-missing', message: `${tool} was not found. Install it and add it to the PATH.` });
  if (end.end !== 'exited') throw callFailed(end, 'plan-failed', `${tool} version`);
  return checkedVersion(place, versionIn(end.stdout.toString('utf8')));
}

/** @throws ToolFailed `tool-too-old`, `wrong-version` */
export function checkedVersion({ work: { tool, version: pinned } }: Workplace, found: string | undefined): string {
  const fault = versionFault(tool, found, pinned);
  if (fault === 'wrong') throw new ToolFailed({ cause: 'wrong-version', message: `The line requires ${tool} ${pinned}, but ${found} is installed.` });
  if (fault === undefined) return found ?? '';
  const there = fault === 'unknown' ? 'an unknown version' : found;
  throw new ToolFailed({ cause: 'tool-too-old', message: `${tool} ${leastVersions[tool]} or newer is required, but ${there} is installed.` });
}

export interface Prepared {
  readonly backend: Backend;
  readonly workspace: WorkspaceStatus;
}

/** Runs `init` in the job's checkout and selects the workspace. @throws ToolFailed `source-unusable`, `init-failed`, `no-backend` */
export async function prepareRoot(place: Workplace, calls: Calls): Promise<Prepared> {
  const { root, environment } = place.work;
  if (!readdirSync(place.root).some(isConfigurationFile))
    throw new ToolFailed({ cause: 'source-unusable', message: `There is no root module in ${root.path}.` });
  dropCommittedSelection(place, calls);
  const name = workspaceOf(place);
  // `init` fails on a workspace that does not exist yet, so it starts in the default one. HCP has none, and a role may be denied its state.
  const first = await init(place, calls, name === undefined ? {} : noWorkspace);
  if (!isDone(first) && (name === undefined || !isDone(await init(place, calls, {})))) throw initFailed(place, first);
  const backend = refusePassingState(place, calls.data);
  const setting = missingLockSetting(backend, environment);
  if (setting !== undefined)
    place.warn({ code: 'STATE_NOT_LOCKED', message: `The ${backend.type} backend of ${root.path} does not lock its state. Set ${setting}.` });
  const isOpen = name === undefined || !isDone(first) || isHcp(backend);
  return { backend, workspace: isOpen ? 'existing' : await openWorkspace(place, calls, name) };
}

/** A committed `.terraform` folder must not choose the state: the line does. */
function dropCommittedSelection(place: Workplace, { data }: Calls): void {
  const { root, destroys } = place.work;
  const selected = optionalText(join(data, 'environment')).trim();
  if (!['', 'default'].includes(selected) && workspaceOf(place) === undefined && !destroys)
    throw new ToolFailed({
      cause: 'source-unusable',
      message: `${root.path}/.terraform/environment is committed and selects a workspace. Remove the file, or set \`workspace\` on the line.`,
    });
  for (const name of ['environment', 'terraform.tfstate']) rmSync(join(data, name), { force: true });
}

/** Without `-upgrade`, `init` keeps the locked versions and verifies their checksums. It may add this platform's hashes, which later commands need. */
async function init(place: Workplace, { call }: Calls, options: CallOptions): Promise<ToolEnd> {
  const files = (place.work.backendConfig ?? []).map((part, index) =>
    typeof part === 'string' ? lineFile(place, part) : privateJson(place, `backend-${index}.json`, part),
  );
  const end = await call([...initArgs, ...files.map((file) => `-backend-config=${file}`)], options);
  if (end.end === 'exited') for (const text of [end.stdout.toString('utf8'), end.stderr]) place.words.say(text);
  return end;
}

function initFailed({ work: { tool }, words }: Workplace, end: ToolEnd): ToolFailed {
  const { failure } = callFailed(end, 'init-failed', `${tool} init`, [], words);
  const remedies: readonly (readonly [RegExp, string])[] = [
    [/checksums previously recorded/, `The lock file has no matching checksum: run \`${tool} providers lock -platform=linux_amd64\` and commit it.`],
    [/Failed to download module|Error accessing remote module registry/, 'If the module is private, add its credentials to `stacks.secrets` in the policy.'],
  ];
  const stderr = end.end === 'exited' ? end.stderr.replace(/\s+/g, ' ') : '';
  const found = remedies.filter(([pattern]) => pattern.test(stderr)).map(([, remedy]) => remedy);
  return new ToolFailed({ ...failure, message: [failure.message, ...found].join(' ') });
}
