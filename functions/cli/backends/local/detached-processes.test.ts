/** What a report says about the processes that a line leaves running. */
import { expect, it, onTestFinished } from 'vitest';
import { openTeam } from '../../state-copy/team.fixture.ts';

const secret = 'canary-token-of-the-tunnel';
/** The secret is in the process's arguments, and its beginning is in its name. */
const detach =
  'cp /bin/sleep tunnel; ln -s tunnel "$TOKEN"; setsid "./$TOKEN" 600 >/dev/null 2>&1 & until grep -q token-of /proc/$!/comm; do sleep 0.01; done';

function project(...lines: object[]) {
  const changes = lines.map((line) => ({
    adapter: 'command',
    op: 'run',
    env: { TOKEN: { secret: 'env://TOKEN' } },
    ...line,
  }));
  const team = openTeam(
    {
      'release.plan.yaml': JSON.stringify({ version: 1, changes }),
      'lockkeeper.yaml': '{ version: 1, environments: { preview: { commands: {}, secrets: ["env://TOKEN"] } } }',
    },
    { PATH: process.env['PATH'], TOKEN: secret },
  );
  onTestFinished(team.remove);
  return async (command: string) => {
    const { exit, report, document } = await team.run(`${command} --pr 1`);
    expect(JSON.stringify(document)).not.toContain('canary');
    return [exit, report?.warnings.map(({ message }) => message).filter((one) => one.includes('detached'))];
  };
}

const warned = [
  expect.stringMatching(/^Line serve: The job ended a detached process that was still running: tunnel\./),
];
const onLinux = it.skipIf(process.platform !== 'linux');

onLinux.each([
  [
    'a later line fails',
    [
      { id: 'serve', run: detach },
      { id: 'use', run: 'false', depends_on: ['serve'] },
    ],
  ],
  ['the line fails', [{ id: 'serve', run: `${detach}; false` }]],
])('a detached process is named on its line if %s', async (_when, lines) => {
  expect(await project(...lines)('apply')).toEqual([1, warned]);
});

onLinux.each([
  [0, detach],
  [1, `${detach}; false`],
])(
  'one of a `destroy` command that exits with %i is named, but no background process that ends with its step',
  async (exit, destroy) => {
    const run = project({ id: 'serve', run: 'sleep 600 >/dev/null 2>&1 &', destroy });
    expect([await run('apply'), await run('destroy')]).toEqual([
      [0, []],
      [exit, warned],
    ]);
  },
);
