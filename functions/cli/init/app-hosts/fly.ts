import { type AppHost, changingValues, deployCommand, namePlaceholder, recipeLine, variableLines } from './app-host.ts';

const orgPlaceholder = 'fill-in-the-fly-org';

export const fly: AppHost = {
  id: 'fly',
  title: 'Fly.io',
  evidence: ({ hasFile }) => ['fly.toml'].filter(hasFile),
  lines(input) {
    const { folder, values, newId } = input;
    const id = newId('app');
    const app = { from: `${id}.name` };
    // A name has at most 63 characters, and a slug 40.
    const name = /^app\s*=\s*["']([a-z0-9][a-z0-9-]{0,21})[a-z0-9-]*["']/m.exec(folder.read('fly.toml') ?? '')?.[1];
    const secrets = variableLines(input, id, 'fly.secret', (name, value) => ({ app, name, value }));
    const deploy = deployCommand(input, secrets, {
      setup: 'curl --fail --silent --location https://fly.io/install.sh | sh',
      run: '"$HOME/.fly/bin/flyctl" deploy --remote-only --ha=false --app "$APP"',
      // Machines get a changed secret only with a deploy.
      env: { ...changingValues(values), APP: app, FLY_API_TOKEN: { secret: 'env://FLY_API_TOKEN' } },
    });
    const params = { app_name: `${name ?? namePlaceholder}-\${ctx.slug}`, org_slug: orgPlaceholder };
    const nameHint = 'Keep the ending. App names are unique across Fly.io.';
    return {
      lines: [recipeLine(id, 'fly_machines.app', params), ...secrets, deploy],
      todo: [
        ...(name ? [] : [{ path: `changes.${id}.app_name`, placeholder: namePlaceholder, hint: nameHint }]),
        { path: `changes.${id}.org_slug`, placeholder: orgPlaceholder, hint: '`fly orgs list` shows the slug.' },
      ],
      notes: [
        `Line ${deploy.id} gives FLY_API_TOKEN to each pull request's code. Use a token of an organization that has only previews.`,
        ...(folder.hasFile('fly.toml')
          ? []
          : [`Line ${deploy.id} needs ${folder.shown('fly.toml')}. Create it with \`fly launch --no-deploy\`.`]),
      ],
    };
  },
};
