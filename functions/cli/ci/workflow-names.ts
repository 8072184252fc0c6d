/** Names that the generated workflows define, and that a job's advice refers to. */

export const githubPath = '.github/workflows/lockkeeper.yml';
export const gitlabPath = '.gitlab/lockkeeper.yml';

/** The variable of GitLab's manual job. */
export const commandVariable = 'LOCKKEEPER_COMMAND';
/** That job's input, where GitLab has inputs. */
export const commandInput = 'command';
export const inputReference = (input: string): string => `\${{ job.inputs.${input} }}`;
/** Also decides who may set a manual job's variables. */
export const pipelineVariablesSetting = 'Settings > CI/CD > Variables > Minimum role to use pipeline variables';

export const mergePreviewVerb = 'merge-preview';

/** Names the secrets of an environment's merge previews, as opposed to those of its releases. */
export const reviewName = (environment: string): string => `${environment}-review`;

/** A job's id has no dots. */
export const githubJobId = (verb: string, environment: string): string => `${verb}-${environment.replaceAll('.', '_')}`;
export const gitlabJobId = (verb: string, environment: string): string => `lockkeeper:${verb}:${environment}`;

/** Whether the jobs read LOCKKEEPER_STATE. Workflows from 0.2.0 read the database URL and the key from two secrets. */
export const readsOneSecret = (workflow: string): boolean => /\bLOCKKEEPER_STATE\b/.test(workflow);
