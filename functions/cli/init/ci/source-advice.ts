/** What `init --ci` says about where the jobs get Lockkeeper. They run that code with production's secrets. */
import { allowlistSetting } from './gitlab-install.ts';
import type { Host } from './host.ts';
import { hostOfPackage, isOnNpm, placeholderIn, type Source } from './source.ts';

export interface SourceChoice {
  readonly host: Host;
  /** Of the repository's own remote. */
  readonly projectHost: string | undefined;
}

const hostedForm = (projectHost: string | undefined, path: string, ref: string): string =>
  `git+https://${projectHost ?? '<host>'}/${path}.git#${ref}`;

/** Warnings about a source that was just chosen. @param given the text of --ci-source. */
export function sourceNotes({ host, projectHost }: SourceChoice, source: Source, given?: string): string[] {
  const { action, package: spec } = source;
  if (action === undefined) return [];
  const [path = '', ref = ''] = action.split('@');
  const sourceHost = hostOfPackage(spec);
  if (host.sourceKey === 'package' && given === action)
    return [
      `--ci-source ${given} names no host, so the jobs install https://github.com/${path}, whoever owns it. For a copy on your GitLab, run this again with --ci-source '${hostedForm(projectHost, path, ref)}'.`,
    ];
  if (host.sourceKey === 'action' && sourceHost !== 'github.com' && sourceHost !== projectHost)
    return [
      `The jobs run ${path} from the GitHub that hosts this repository, not from ${sourceHost}. Unless that is the same copy, pass another --ci-source.`,
    ];
  return [];
}

export const placeholderNotes = ({ path }: Host, workflow: string): string[] => {
  const placeholder = placeholderIn(workflow);
  return placeholder
    ? [`${path} gets Lockkeeper from ${placeholder}, which is a placeholder. Do not merge it yet.`]
    : [];
};

/** The rows of the first remaining step. @param source undefined if the workflow was edited, and may have another. */
export function sourceSteps({ host, projectHost }: SourceChoice, workflow: string, source?: string): string[] {
  const placeholder = placeholderIn(workflow);
  const isAction = host.sourceKey === 'action';
  if (placeholder) {
    const form = isAction
      ? '<owner>/lockkeeper@<commit>'
      : `'${hostedForm(projectHost, '<group>/lockkeeper', '<commit>')}'`;
    return [
      `Replace ${placeholder} in ${host.path}: push a copy of Lockkeeper to your host, and pass --ci-source ${form}. For a release, use its tag action-v<version> in place of the commit.`,
    ];
  }
  if (source === undefined) return [];
  if (isAction)
    return [
      `The jobs run ${source}. If that repository is private, share it under its Settings > Actions > General > Access.`,
    ];
  return [`The jobs install Lockkeeper from ${source}${accessTo(source, projectHost)}.`];
}

function accessTo(spec: string, projectHost: string | undefined): string {
  if (isOnNpm(spec)) return ' in the public npm registry, whoever owns that name';
  const sourceHost = hostOfPackage(spec);
  if (sourceHost === undefined) return '';
  const mayBeOwnCopy =
    spec.startsWith('git+') && sourceHost !== 'github.com' && sourceHost === (projectHost ?? sourceHost);
  return mayBeOwnCopy
    ? `. If that project is private, add this one under its ${allowlistSetting}, and give everyone who starts a job the Reporter role there`
    : ', which must need no credentials';
}
