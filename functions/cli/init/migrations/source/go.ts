import type { ProjectFolder } from '../../repository/project-folders.ts';

/** The paths of a module's own code. */
export const goSources = (folder: ProjectFolder): string[] =>
  folder.files().filter((path) => /(?<!_test|\.pb|generated|statik)\.go$/.test(path));

/** The files in which a Go project keeps its commands. */
export const taskText = ({ files, read }: ProjectFolder): string =>
  files()
    .filter((path) => /^(Makefile|[jJ]ustfile|Taskfile\.ya?ml)$|\.sh$/.test(path))
    .map((path) => read(path))
    .join('\n');

export const hasPostgresModule = ({ read }: ProjectFolder): boolean =>
  /(jackc\/pgx|lib\/pq|driver\/postgres|pgdriver|go-pg)(?!.*indirect)/.test(read('go.mod') ?? '');
