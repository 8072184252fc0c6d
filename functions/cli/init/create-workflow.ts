/** `init --ci`: writes the CI files for the repository's plans, and lists what is left to do at the host. */

import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { anyReader } from '../../../shared/advice/reader.ts';
import { problemSentences } from '../../../shared/advice/sentences.ts';
import { type Problem, usageError } from '../../../shared/errors/error.ts';
import { maxBytes, readFileUpTo } from '../../../shared/input/limits.ts';
import { createFile, replaceFile, writing } from '../../../shared/platform/write-file.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { isEarlierVersion } from '../../../shared/runtime/version.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';
import { declareState } from '../checkout/project/declare-state.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { githubPath, gitlabPath, mergePreviewVerb, readsOneSecret } from '../ci/workflow-names.ts';
import type { Context } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import { editionOf, sourceIfUnedited, withChecksum } from './ci/checksum.ts';
import { github } from './ci/github.ts';
import { gitlab } from './ci/gitlab.ts';
import { usesInputs } from './ci/gitlab-fields.ts';
import { includeIn, mainPath } from './ci/gitlab-include.ts';
import type { Host } from './ci/host.ts';
import { limitNotes } from './ci/limit-notes.ts';
import { keptNote, remainingSteps, withStatePair } from './ci/next-steps.ts';
import { pipelineOf } from './ci/pipeline.ts';
import { type Drafts, hasListedPlan, policyForCi, projectHostOf, readProject } from './ci/project.ts';
import { ownSource, parseSource, placeholderSource, type Source } from './ci/source.ts';
import { placeholderNotes, sourceNotes, sourceSteps } from './ci/source-advice.ts';
import { createPlanFile } from './create-files.ts';

type WorkflowInput = Input<'ci', 'ciSource' | 'adopt' | 'dryRun'>;

const pluginsNote = 'Set LOCKKEEPER_PLUGINS for every job, and install the plugins’ packages before Lockkeeper runs.';

const olderSourceNote =
  'The jobs keep the Lockkeeper that they pin. If it is older than this one, it may refuse `plan_on_pull_request: ci` in every job: update it with --ci-source.';

/** A new file may use commands and inputs that the pinned version lacks. */
function earlierPinNotes(earlier: string): string[] {
  const { pin, pinnedVersion, writtenBy } = editionOf(earlier);
  if (!isEarlierVersion(pinnedVersion ?? writtenBy)) return [];
  return [
    `The jobs still run ${pin}, which may lack commands that the new file uses. Before you merge it, run this again with --ci-source.`,
  ];
}

interface CiFile {
  /** From the working directory. */
  readonly path: string;
  readonly text: string;
  /** `kept`: it may have been edited, and differs from `text`. `included`: it gets an include. */
  readonly action: 'created' | 'updated' | 'included' | 'unchanged' | 'kept';
}

/** Also creates a plan file if the repository has none. Never replaces an edited file. @throws LockkeeperError USAGE */
export async function createWorkflow(
  input: WorkflowInput,
  cwd: string,
  environment?: Context['environment'],
): Promise<CommandResult> {
  if (input.adopt?.length) throw usageError('--ci cannot be combined with --adopt.', 'Run them one after the other.');
  const root = repositoryRoot(cwd);
  const existing = readExisting(root, mainPath, input.ci === 'gitlab');
  const main = input.ci === 'gitlab' ? includeIn(existing ?? '') : undefined;
  const current = readExisting(root, main ? gitlabPath : githubPath, true);
  const projectHost = await projectHostOf(root);
  const host = main ? gitlab(main.stage, usesInputs(projectHost, current ?? '')) : github;
  const pinned = sourceIfUnedited(current ?? '');
  const chosen = await chooseSource(host, input.ciSource, pinned);
  const source = chosen?.[host.sourceKey] ?? pinned ?? placeholderSource[host.sourceKey];
  const hasPlan = hasListedPlan(cwd, policyForCi(cwd)) || existsSync(resolve(cwd, input.plan));
  const starter = hasPlan ? undefined : await createPlanFile(input, cwd);
  const { text: plan, policyText: policy, warnings: planWarnings = [] } = starter?.document ?? {};
  const pipeline = pipelineOf(await readProject(cwd, input.plan, { plan, policy } as Drafts));
  if (pipeline.previews.length + pipeline.releases.length === 0)
    throw usageError('No event applies any plan, so there is nothing to run.', "Check the policy's `events`.");

  const shown = (path: string): string => relative(cwd, join(root, path)).replaceAll('\\', '/');
  const text = withChecksum(host.text(pipeline, source));
  const own: CiFile = { path: shown(host.path), text, action: actionFor(current, text, pinned ? 'updated' : 'kept') };
  const files: CiFile[] = [own];
  if (main?.text)
    files.push({ path: shown(mainPath), text: main.text, action: actionFor(existing, main.text, 'included') });
  if (!input.dryRun) for (const file of files) write(cwd, file);
  const inUse = own.action === 'kept' ? (current ?? '') : text;
  const state = input.dryRun ? { notes: [] } : await declareFor(inUse, { cwd, environment: environment ?? {} });

  const gainsMergePreview = pipeline.mergePreviews.length > 0 && current?.includes(mergePreviewVerb) === false;
  const earlierPin = own.action === 'updated' && !chosen ? earlierPinNotes(current ?? '') : [];
  const notes = [
    ...(chosen ? sourceNotes({ host, projectHost }, chosen, input.ciSource) : []),
    ...(input.ciSource === undefined ? [] : placeholderNotes(host, inUse)),
    ...(own.action === 'kept' ? [keptNote(own.path, current ?? '', text, host, pipeline)] : []),
    ...(current === undefined ? [] : (host.updateNotes?.(current, pipeline) ?? [])),
    ...earlierPin,
    ...(gainsMergePreview && input.ciSource === undefined && earlierPin.length === 0 ? [olderSourceNote] : []),
    ...(main?.notes ?? []),
    ...state.notes,
    ...pipeline.notes,
    ...limitNotes(host, pipeline),
    ...(environment?.['LOCKKEEPER_PLUGINS'] && !current?.includes('LOCKKEEPER_PLUGINS') ? [pluginsNote] : []),
  ];
  const groups = host.secretGroups(pipeline).map((group) => (readsOneSecret(inUse) ? group : withStatePair(group)));
  const sourceRows = sourceSteps({ host, projectHost }, inUse, own.action === 'kept' ? undefined : source);
  const steps = remainingSteps(host, pipeline, groups, sourceRows);
  const warnings = notes.map((message): Problem => ({ code: 'INIT_INCOMPLETE', message }));
  return {
    exit: 0,
    document: {
      ...(starter?.document ?? { created: false, path: input.plan, detected: null, added: [] }),
      warnings: [...(planWarnings as Problem[]), ...warnings],
      ...(input.dryRun && { dryRun: true }),
      ci: {
        host: input.ci,
        files: files.map(({ text, ...file }) => (input.dryRun ? { ...file, text } : file)),
        environments: groups.map(withStatePair),
        steps,
      },
    },
    text: (screen) => {
      const rows = [
        ...files.map((file) => (input.dryRun ? draftText(file) : fileRow(file, screen))).filter((row) => row !== ''),
        ...(state.isAdded ? [`${screen.paint('done', '+')} Added \`state\` to ${policyPath}.`] : []),
        ...notes.map((note) => wrapLines(`${screen.paint('open', '?')} ${plain(note, note.length)}`, screen.columns)),
        '',
        current === undefined ? 'To finish the setup:' : 'To finish the setup, do what you have not done before:',
        ...steps.map((step, index) => wrapLines(`${index + 1}. ${step}`, screen.columns)),
      ];
      return `${starter ? `${starter.text(screen)}\n` : ''}${rows.join('\n')}\n`;
    },
  };
}

/** A workflow that knows only the pair of secrets may pin a version that would refuse a policy with `state`. */
async function declareFor(
  workflow: string,
  context: Pick<Context, 'cwd' | 'environment'>,
): Promise<{ readonly isAdded?: boolean; readonly notes: readonly string[] }> {
  if (!readsOneSecret(workflow))
    return {
      notes: [`${policyPath} was not changed: the workflow may pin Lockkeeper 0.2.0, which cannot read \`state\`.`],
    };
  const declared = await declareState(context);
  const notes = declared.status === 'manual' ? [problemSentences(declared.warning, anyReader)] : [];
  return { isAdded: declared.status === 'added', notes };
}

/** Undefined if the workflow keeps its source: only --ci-source changes the code that an existing one runs. */
async function chooseSource({ sourceKey }: Host, given?: string, pinned?: string): Promise<Source | undefined> {
  if (given === undefined) return pinned && pinned !== placeholderSource[sourceKey] ? undefined : ownSource();
  const source = parseSource(given);
  if (source[sourceKey] !== undefined) return source;
  throw usageError(
    'GitHub runs an action only from a repository on GitHub.',
    'Pass --ci-source <owner>/lockkeeper@<commit>, or @action-v<version> for a release.',
  );
}

function readExisting(root: string, path: string, isWanted: boolean): string | undefined {
  if (!isWanted || !existsSync(join(root, path))) return undefined;
  try {
    return readFileUpTo(join(root, path), maxBytes.projectFile).toString('utf8');
  } catch (error) {
    throw usageError(`${path} cannot be read: ${(error as Error).message}`, 'Make it a readable file, and try again.');
  }
}

/** Git may have converted the line endings. */
const actionFor = (current: string | undefined, text: string, ifDifferent: CiFile['action']): CiFile['action'] =>
  current === undefined
    ? 'created'
    : [current, current.replaceAll('\r\n', '\n')].includes(text)
      ? 'unchanged'
      : ifDifferent;

function write(cwd: string, { path, text, action }: CiFile): void {
  const file = resolve(cwd, path);
  if (action === 'included' || action === 'updated') writing(path, () => replaceFile(file, text));
  if (action !== 'created') return;
  writing(path, () => {
    mkdirSync(dirname(file), { recursive: true });
    createFile(file, text);
  });
}

const verbs = { created: 'Created', updated: 'Updated', included: 'Added an include to' } as const;

function fileRow({ path, action }: CiFile, { paint }: Screen): string {
  if (action === 'kept') return '';
  if (action === 'unchanged') return `${paint('done', '=')} ${path} is up to date.`;
  return `${paint('done', '+')} ${verbs[action]} ${path}.`;
}

function draftText({ path, text, action }: CiFile): string {
  if (action === 'unchanged') return `${path} is up to date.`;
  if (action === 'included') return `Would add an include to ${path}.`;
  return `${action === 'created' ? `Would create ${path}` : `A new ${path} would be`}:\n\n${text}`;
}
