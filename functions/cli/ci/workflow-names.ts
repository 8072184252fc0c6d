/** Names that the generated workflows define, and that a job's advice refers to. */

export const githubPath = '.github/workflows/lockkeeper.yml';
export const gitlabPath = '.gitlab/lockkeeper.yml';

/** The variable of GitLab's manual job. */
export const commandVariable = 'LOCKKEEPER_COMMAND';

export const mergePreviewVerb = 'merge-preview';

/** Names the secrets of an environment's merge previews, as opposed to those of its releases. */
export const reviewName = (environment: string): string => `${environment}-review`;

/** A job's id has no dots. */
export const githubJobId = (verb: string, environment: string): string => `${verb}-${environment.replaceAll('.', '_')}`;
export const gitlabJobId = (verb: string, environment: string): string => `lockkeeper:${verb}:${environment}`;
