import { passphrase, programFiles, stackSettings } from '../../pulumi/program.ts';
import { openStack } from '../../pulumi/team.ts';
import type { Release, Row } from '../row.ts';

const programOf = ({ version, fails }: Release): string => `const app = new File('shop', { text: '${version}' });
${fails ? "new File('check', { text: 'refused' }, { dependsOn: [app] });" : ''}`;

export const pulumi: Row = {
  name: 'pulumi',
  needs: 'pulumi',
  failure: 'TOOL_FAILED',
  stories: {
    revert: 'plays',
    repair: { command: ['drift', 'reconcile', 'app'] },
    rollback: { needs: 'nothing' },
    checks: 'plays',
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { secondScope: 'is refused' },
    regress: 'plays',
    squash: { needsCommit: true },
  },
  async open({ outside }) {
    const stack = await openStack(outside);
    return {
      policy: stackSettings(stack),
      variables: { PHRASE: passphrase },
      declare: (release) => ({
        line: { adapter: 'pulumi', op: 'stack', path: 'app', stack: 'prod' },
        files: programFiles(programOf(release)),
      }),
      read: async () => Object.entries(stack.files()).map(([id, { text }]) => ({ id, version: text })),
      tamper: async (text) => stack.edit('shop', { text }),
    };
  },
};
