import type { Adapter } from '../definition/adapter.ts';
import { directUrl, pooledUrl, previewLine } from '../definition/starter.ts';
import { branch } from './branch.ts';

export const neon: Adapter = {
  name: 'neon',
  title: 'Neon',
  requirements:
    'Limit the preview’s NEON_API_KEY to the application’s project. A personal or organization key lets a pull request open your other projects, also the one that holds the state.',
  ops: [
    [
      branch,
      'A database branch with one read-write endpoint and [its own password](providers.md#neon-passwords). Lines can use root, default and protected branches, which are never deleted.',
    ],
  ],
  validatedAgainst: 'its OpenAPI description',
  starter: {
    packages: /^@neondatabase\/|^neonctl$|^@netlify\/neon$/,
    files: ['.neon'],
    variables: ['NEON_API_KEY', 'NEON_PROJECT_ID', 'NEON_DATABASE_URL'],
    tooling: /^NEON_/,
    ids: ({ json }) => ({ project: json('.neon')['projectId'] }),
    isExample: true,
    wirings: [
      [/^(NEON_|NETLIFY_)?DATABASE_URL$/, 'db.connection_string', 'DATABASE_URL'],
      [directUrl, 'db.direct_connection_string'],
      [/^(NEON|NETLIFY)_DATABASE_URL_UNPOOLED$/, 'db.direct_connection_string'],
      [pooledUrl, 'db.pooled_connection_string'],
    ],
    database: {
      line: 'db',
      op: branch,
      url: 'direct_connection_string',
      parts: {
        host: { output: 'host' },
        port: { output: 'port' },
        user: { output: 'role' },
        password: { output: 'password' },
        database: { output: 'database' },
      },
    },
    order: 10,
    settings: [
      {
        key: 'project',
        placeholder: 'fill-in-the-neon-project-id',
        comment: 'project id, from Settings in the Neon console',
        hint: 'Find the project id under Settings in the Neon console.',
      },
    ],
    rows: () => [
      '  # One database branch per pull request, deleted when it closes. Local runs get one per git branch.',
      ...previewLine('db', branch),
    ],
  },
};
