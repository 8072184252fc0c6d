import type { ProjectFolder } from '../repository/project-folders.ts';
import { type AppHost, deployCommand, namePlaceholder, recipeLine, variableLines } from './app-host.ts';

/** Expo, Dokku and Scalingo read an `app.json` too. */
function isForHeroku({ hasFile, json }: ProjectFolder): boolean {
  if (!hasFile('app.json')) return false;
  const { addons, buildpacks, stack, image, environments } = json('app.json');
  return 'review' in Object(environments) || /"heroku[-/]/.test(JSON.stringify([addons, buildpacks, stack, image]));
}

/** A job's checkout has no `.git`. The helper keeps the key out of the URL and of the process list. */
const push = [
  'git init --quiet',
  'git add --all --force',
  'git -c user.name=Lockkeeper -c user.email=lockkeeper@localhost commit --quiet --message Preview',
  `git -c credential.helper= -c credential.helper='!f() { echo username=git; echo "password=$HEROKU_API_KEY"; }; f' push --force "$GIT_URL" HEAD:refs/heads/main`,
].join('\n');

export const heroku: AppHost = {
  id: 'heroku',
  title: 'Heroku',
  evidence: (folder) => [...['heroku.yml'].filter(folder.hasFile), ...(isForHeroku(folder) ? ['app.json'] : [])],
  lines(input) {
    const { folder, newId } = input;
    const id = newId('app');
    const app = { from: `${id}.name` };
    const manifest = isForHeroku(folder) ? folder.json('app.json') : {};
    const stack = folder.hasFile('heroku.yml') ? 'container' : /^[\w-]+$/.exec(String(manifest['stack'] ?? ''))?.[0];
    const variables = variableLines(input, id, 'heroku.config_var', (key, value) => ({ app, key, value }));
    const deploy = deployCommand(input, variables, {
      run: push,
      env: { GIT_URL: { from: `${id}.git_url` }, HEROKU_API_KEY: { secret: 'env://HEROKU_API_KEY' } },
    });
    const params = { app_name: `${namePlaceholder}-\${ctx.short_slug}`, ...(stack && { stack }) };
    const hint = 'Use at most 17 characters, and keep the ending. App names are unique across Heroku.';
    const unused = ['addons', 'buildpacks', 'env', 'formation', 'scripts'].filter((key) => key in manifest);
    return {
      lines: [recipeLine(id, 'heroku.app', params), ...variables, deploy],
      todo: [{ path: `changes.${id}.app_name`, placeholder: namePlaceholder, hint }],
      notes: [
        `Line ${deploy.id} gives HEROKU_API_KEY to each pull request's code. Use the key of an account that has only previews, and turn off Heroku's review apps.`,
        ...(unused.length > 0
          ? [`Line ${id} does not apply ${unused.join(', ')} of ${folder.shown('app.json')}.`]
          : []),
        ...(['Procfile', 'heroku.yml'].some(folder.hasFile)
          ? []
          : [
              `Unless its buildpack starts the app by default, add ${folder.shown('Procfile')} with a \`web\` process.`,
            ]),
      ],
    };
  },
};
