import { backend } from './init.fixture.ts';

type Files = Readonly<Record<string, string>>;

export const nextApp: Files = { 'package.json': '{ "dependencies": { "next": "1", "drizzle-kit": "1" } }' };

export const drizzle: Files = {
  'drizzle.config.ts': "({ dialect: 'postgresql', dbCredentials: { url: process.env.DATABASE_URL } })",
  'drizzle/0.sql': '',
};

export const roots = (...paths: string[]): Files =>
  Object.fromEntries(paths.map((path) => [`${path}/main.tf`, backend(path)]));

/** The file by which `init` finds each host at which a plan creates apps. */
export const hostFiles = {
  fly: { 'fly.toml': 'app = "shop"\n' },
  heroku: { 'app.json': '{ "addons": ["heroku-postgresql"] }', Procfile: 'web: npm start\n' },
  render: {
    'render.yaml':
      'services: [{ type: web, name: shop, runtime: node, buildCommand: npm ci, startCommand: "npm start -- -p ${PORT}" }]',
  },
} satisfies Record<string, Files>;

/** The plan and the policy. */
export const textsOf = ({ plan, policy }: { readonly plan: string; readonly policy: string }): string[] => [
  plan,
  policy,
];
