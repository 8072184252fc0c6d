/** The stories that every kind of line must pass. Each is judged by the target and by exit codes. */
import { expect } from 'vitest';
import { git } from '../../support/tools/git/repository.ts';
import { adviceIn, type Outcome } from './outcome.ts';
import { type Commit, type Project, plans } from './project.ts';
import { type Parts, partOf, type StoryName } from './row.ts';

/** The line, and the flags of the scope that releases it. */
interface App extends Commit {
  readonly scope: readonly string[];
}

interface Story<Part> {
  readonly title: string;
  readonly environment: 'production' | 'preview';
  readonly startsWith: 'nothing' | 'a release';
  /** @returns the app as the story leaves it, or undefined if it has removed it. */
  play(project: Project, app: App, part: Part): Promise<App | undefined>;
}

export const stories: { readonly [Name in StoryName]: Story<Parts[Name]> } = {
  revert: {
    title: 'an approved revert replaces a release that failed halfway',
    environment: 'production',
    startsWith: 'a release',
    async play(project, app) {
      await failRelease(project, { ...app, version: 'B' });
      expect(await project.versions(), 'the target after the failed release').toEqual(['B']);
      await release(project, app);
      return app;
    },
  },

  repair: {
    title: 'the same repair is applied each time that it is approved',
    environment: 'production',
    startsWith: 'a release',
    async play(project, app, { command }) {
      for (const time of ['first', 'second']) {
        await project.target.tamper('edited');
        await project.succeed(...command, ...flagsOf(app));
        expect(await project.versions(), `the target after the ${time} repair`).toEqual([app.version]);
      }
      return app;
    },
  },

  rollback: {
    title: 'a rollback returns to the earlier release if the line may, and the fix is released after it',
    environment: 'production',
    startsWith: 'a release',
    async play(project, first, { needs }) {
      await release(project, { ...first, version: 'faulty' });
      if (needs !== 'nothing') {
        expect((await project.run('rollback', ...flagsOf(first))).text).toContain('ROLLBACK_REFUSED');
        expect(await project.versions(), 'the target after a refused rollback').toEqual(['faulty']);
      }
      const app = needs === 'on_rollback' ? { ...first, keys: { on_rollback: 'run' } } : first;
      if (app !== first) for (const version of [app.version, 'faulty']) await release(project, { ...app, version });
      await project.succeed('rollback', ...(needs === '--include' ? [needs, app.id] : []), ...flagsOf(app));
      expect(await project.versions(), 'the target after the rollback').toEqual([app.version]);
      const fixed = { ...app, version: 'fixed' };
      await release(project, fixed);
      return fixed;
    },
  },

  checks: {
    title: 'a commit is released only once its check has passed, and a removal does not wait',
    environment: 'production',
    startsWith: 'a release',
    async play(project, app) {
      const ci = await project.requireCheck();
      const live = await project.target.read();
      project.commit({ ...app, version: 'checked' });
      ci.report('failure');
      expect((await project.run('apply', ...flagsOf(app))).text).toContain('CHECKS_FAILED');
      expect(await project.target.read(), 'the target after a failed check').toEqual(live);
      ci.report('in_progress');
      project.duringNextWait(async () => {
        expect(await project.target.read(), 'the target while the check is re-run').toEqual(live);
        ci.report('success');
      });
      await project.succeed('apply', ...flagsOf(app));
      expect(await project.versions(), 'the target after the check has passed').toEqual(['checked']);
      ci.report('failure');
      await close(project, app);
      return undefined;
    },
  },

  abandon: {
    title: 'what a failed first release created is removed, if nobody corrects the line',
    environment: 'preview',
    startsWith: 'nothing',
    async play(project, app) {
      await failRelease(project, app);
      return app;
    },
  },

  correct: {
    title: 'what a failed first release created is removed, after the line is corrected',
    environment: 'preview',
    startsWith: 'nothing',
    async play(project, app) {
      await failRelease(project, app);
      await release(project, app);
      return app;
    },
  },

  rename: {
    title: 'a line that is renamed and edited at once keeps its app when the advice is followed',
    environment: 'preview',
    startsWith: 'a release',
    async play(project, app) {
      const renamed = { ...app, id: 'shop', version: 'renamed' };
      await followAdvice(project, await replaceLine(project, renamed));
      return renamed;
    },
  },

  move: {
    title: 'a line that moves to another plan, with a new id and an edit, keeps its app when the advice is followed',
    environment: 'preview',
    startsWith: 'a release',
    async play(project, app) {
      const moved: App = { ...app, id: 'store', version: 'moved', plan: 'other' };
      const arrived = await replaceLine(project, moved);
      const left = await project.succeed('apply', ...flagsOf(app));
      expect(await project.versions(), 'the target after the old plan is applied').toEqual([moved.version]);
      await followAdvice(project, arrived, left);
      return moved;
    },
  },

  share: {
    title: 'closing a pull request leaves what another one uses',
    environment: 'preview',
    startsWith: 'a release',
    async play(project, app, { secondScope }) {
      const second = { ...app, scope: openPull(project, 2) };
      const shares = secondScope === 'shares';
      const { exit, text } = await project.run('apply', ...flagsOf(second));
      expect([exit, text.includes('OWNED_BY_OTHER_SCOPE')], 'the second scope').toEqual(
        shares ? [0, false] : [1, true],
      );
      const live = await project.target.read();
      await project.succeed('destroy', ...flagsOf(shares ? app : second));
      expect(await project.target.read(), 'the target while a scope uses it').toEqual(live);
      if (shares) return second;
      project.git('switch', '--quiet', '-');
      return app;
    },
  },

  regress: {
    title: 'a preview is removed although its last push failed',
    environment: 'preview',
    startsWith: 'a release',
    async play(project, app) {
      await failRelease(project, { ...app, version: 'broken' });
      return app;
    },
  },

  squash: {
    title: 'a preview is removed although its last commit is gone, at once or when the advice is followed',
    environment: 'preview',
    startsWith: 'a release',
    async play(project, app, { needsCommit }) {
      const oldClone = project.dropBranches();
      if (needsCommit) {
        const live = await project.target.read();
        const { exit, text } = await project.run('destroy', ...flagsOf(app));
        expect([exit, await project.target.read()], 'a destroy without the commit').toEqual([1, live]);
        const [, push = ''] = /`git\s+(push\s[^`]+)`/.exec(text) ?? [];
        expect(push, 'the advice for a clone that has the commit').not.toBe('');
        git(oldClone, ...push.split(/\s+/));
      }
      await close(project, app);
      return undefined;
    },
  },
};

/** Plays one story. A preview is then closed, which must leave nothing. */
export async function playStory<Name extends StoryName>(project: Project, name: Name): Promise<void> {
  const { title, environment, startsWith, play } = stories[name];
  const part = partOf(project.row, name);
  if (!part) throw new Error(`The story ${name} cannot be played here.`);
  const scope = environment === 'production' ? ['--env', 'production'] : openPull(project, 1);
  const first: App = { id: 'app', plan: 'main', version: 'A', scope };
  if (startsWith === 'a release') await release(project, first);
  project.note(title);
  const left = await play(project, first, part);
  if (left && environment === 'preview') await close(project, left);
}

const flagsOf = ({ scope, plan }: App): string[] => [...scope, '--plan', plans[plan]];

function openPull(project: Project, number: number): string[] {
  project.git('switch', '--quiet', '--create', `topic-${number}`);
  return ['--pr', String(number), '--branch', `topic-${number}`];
}

async function release(project: Project, app: App): Promise<Outcome> {
  project.commit(app);
  const outcome = await project.succeed('apply', ...flagsOf(app));
  expect(await project.versions(), `the target after the release of ${app.version}`).toEqual([app.version]);
  return outcome;
}

async function failRelease(project: Project, app: App): Promise<void> {
  project.commit({ ...app, fails: true });
  const { exit, text } = await project.run('apply', ...flagsOf(app));
  expect(exit, 'the exit code of a failed release').not.toBe(0);
  expect(text, 'the reason of a failed release').toContain(project.row.failure);
}

/** Releases the app under another line, which must not delete it and create it again. */
async function replaceLine(project: Project, app: App): Promise<Outcome> {
  const ids = async (): Promise<string[]> => (await project.target.read()).map(({ id }) => id);
  const before = await ids();
  const outcome = await release(project, app);
  expect(await ids(), 'the identity of the app under its new line').toEqual(before);
  return outcome;
}

/** Runs each clean-up that the outcomes suggest. It must work, and leave the app alone. */
async function followAdvice(project: Project, ...outcomes: Outcome[]): Promise<void> {
  const live = await project.target.read();
  for (const command of adviceIn(outcomes, 'prune', 'move', 'forget', 'destroy')) {
    await project.succeed(...command);
    expect(await project.target.read(), `the target after ${command.join(' ')}`).toEqual(live);
  }
}

async function close(project: Project, app: App): Promise<void> {
  await project.succeed('destroy', ...flagsOf(app));
  expect(await project.versions(), 'the target after the last destroy').toEqual([]);
}
